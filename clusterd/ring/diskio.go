package ring

import (
	"runtime"
	"sync/atomic"
	"time"
)

// ioMonitor tracks the latency and faults of either the reads or the writes of a store.
type ioMonitor struct {
	kind        string                 // a read or a write
	report      func(why string)       // logs a fault
	failing     atomic.Pointer[string] // why it does not work, nil if it does
	lastLatency atomic.Int64           // how long the last one took, in ns
}

// minIOTimeout is how long a read or write may take before this node's copies count as not answering.
// On a slow disk the timeout grows up to maxIOTimeout, or they would never answer.
const (
	minIOTimeout = time.Second
	maxIOTimeout = 5 * time.Second
)

func (a *ioMonitor) timeout() time.Duration {
	return min(max(2*time.Duration(a.lastLatency.Load()), minIOTimeout), maxIOTimeout).Round(time.Second)
}

func (a *ioMonitor) recordFault(why string) {
	a.failing.Store(&why)
	a.report(why)
}

func (a *ioMonitor) recordTimeout() {
	a.recordFault(a.kind + " has taken " + a.timeout().String() + " and is not done")
}

func (a *ioMonitor) recordSuccess(took time.Duration) {
	a.lastLatency.Store(int64(took))
	a.failing.Store(nil)
}

// retry calls do with backoff until it succeeds. It returns false if the node stops first.
func retry(quit chan struct{}, do func() error, failed func(error)) bool {
	for pause := 50 * time.Millisecond; ; pause = min(2*pause, 2*time.Second) {
		err := do()
		if err == nil {
			return true
		}
		failed(err)
		select {
		case <-quit:
			return false
		case <-time.After(pause):
		}
	}
}

// inflightWrite is a write under way, on a goroutine of its own.
type inflightWrite struct {
	startedAt time.Time
	failed    chan struct{} // holds a token once it has to be tried again
	ended     chan struct{} // closed when the goroutine returns
	succeeded bool          // valid after ended; false only if the node stopped first
}

// write runs a write and reports whether it finished in time. If not, it continues in the background,
// and no other write starts until it has finished.
func (d *disk) write(do func() error) bool {
	w := &inflightWrite{startedAt: time.Now(), failed: make(chan struct{}, 1), ended: make(chan struct{})}
	d.writing, d.measuredAt = w, time.Time{}
	go func() {
		defer close(w.ended)
		w.succeeded = retry(d.quit, do, func(err error) {
			d.writes.recordFault(err.Error())
			select {
			case w.failed <- struct{}{}:
			default:
			}
		})
	}()
	select {
	case <-w.ended:
	case <-w.failed:
	case <-time.After(d.writes.timeout()):
		d.writes.recordTimeout()
	}
	return d.pollWrite()
}

// pollWrite collects a finished write, and reports whether none is in flight.
func (d *disk) pollWrite() bool {
	if d.writing == nil {
		return true
	}
	select {
	case <-d.writing.ended:
	default:
		return false
	}
	if d.writing.succeeded {
		d.writes.recordSuccess(time.Since(d.writing.startedAt))
		d.writing = nil
	}
	return d.writing == nil
}

// read runs a read on the service's goroutine, since waking another one costs more than the read. If
// the read fails or times out, the service continues on a new goroutine. The old one exits once the
// read returns.
func (d *disk) read(do func() error) {
	begun := time.Since(d.epoch)
	d.readStartedAt.Store(int64(begun))
	d.armWatchdog()
	done := retry(d.quit, do, func(err error) {
		d.reads.recordFault(err.Error())
		d.abandonRead(begun)
	})
	took := time.Since(d.epoch) - begun
	if d.readStartedAt.CompareAndSwap(int64(begun), 0) {
		d.reads.lastLatency.Store(int64(took))
		return
	}
	if done {
		d.reads.recordSuccess(took)
	}
	d.readStartedAt.Store(0)
	runtime.Goexit()
}

// armWatchdog starts a timer that abandons a read that has timed out. One timer covers many reads.
func (d *disk) armWatchdog() {
	if d.watchdogArmed.Load() || !d.watchdogArmed.CompareAndSwap(false, true) {
		return
	}
	time.AfterFunc(minIOTimeout/4, func() {
		d.watchdogArmed.Store(false)
		switch begun := time.Duration(d.readStartedAt.Load()); {
		case begun <= 0:
		case time.Since(d.epoch)-begun < d.reads.timeout():
			d.armWatchdog()
		case d.abandonRead(begun):
			d.reads.recordTimeout()
		}
	})
}

// abandonRead restarts the service's loop on a new goroutine if the read is still in flight.
func (d *disk) abandonRead(begun time.Duration) bool {
	left := d.readStartedAt.CompareAndSwap(int64(begun), -1)
	if left {
		go d.restartLoop()
	}
	return left
}

// readable reports whether no read is in flight, abandoned or not.
func (d *disk) readable() bool { return d.readStartedAt.Load() == 0 }
