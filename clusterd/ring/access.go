package ring

import (
	"runtime"
	"sync/atomic"
	"time"
)

// access is one way to use the store: to read it, or to write it.
type access struct {
	what    string                 // a read or a write
	report  func(why string)       // logs a fault
	failing atomic.Pointer[string] // why it does not work, nil if it does
	took    atomic.Int64           // how long the last one took, in ns
}

// slow is how long a read or a write may take before this node's copies count as not answering.
// Where each takes long it is up to maxSlow: else they would never answer.
const (
	slow    = time.Second
	maxSlow = 5 * time.Second
)

func (a *access) limit() time.Duration {
	return min(max(2*time.Duration(a.took.Load()), slow), maxSlow).Round(time.Second)
}

func (a *access) fault(why string) {
	a.failing.Store(&why)
	a.report(why)
}

func (a *access) late() { a.fault(a.what + " has taken " + a.limit().String() + " and is not done") }

// done notes that the store has done something, after a time.
func (a *access) done(took time.Duration) {
	a.took.Store(int64(took))
	a.failing.Store(nil)
}

// retry has the store do something until it does. It returns false if the node ends before.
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

// writing is a write under way, on a goroutine of its own.
type writing struct {
	begun  time.Time
	failed chan struct{} // holds a token once it has to be tried again
	ended  chan struct{} // closed in the end,
	done   bool          // which is false only if the node ends before
}

// write has the store take something, and reports whether it has. Else that goes on, and there is
// no other write before.
func (d *disk) write(do func() error) bool {
	w := &writing{begun: time.Now(), failed: make(chan struct{}, 1), ended: make(chan struct{})}
	d.writing = w
	go func() {
		defer close(w.ended)
		w.done = retry(d.quit, do, func(err error) {
			d.writes.fault(err.Error())
			select {
			case w.failed <- struct{}{}:
			default:
			}
		})
	}()
	select {
	case <-w.ended:
	case <-w.failed:
	case <-time.After(d.writes.limit()):
		d.writes.late()
	}
	return d.written()
}

// written reports whether no write is under way any more.
func (d *disk) written() bool {
	if d.writing == nil {
		return true
	}
	select {
	case <-d.writing.ended:
	default:
		return false
	}
	if d.writing.done {
		d.writes.done(time.Since(d.writing.begun))
		d.writing = nil
	}
	return d.writing == nil
}

// read reads the store on the goroutine of the service, since to wake another one for each value
// takes longer than to read it. If it fails or takes long, the service leaves that goroutine, which
// ends once the store can be read.
func (d *disk) read(do func() error) {
	begun := time.Since(d.made)
	d.reading.Store(int64(begun))
	d.watch()
	done := retry(d.quit, do, func(err error) {
		d.reads.fault(err.Error())
		d.abandonRead(begun)
	})
	took := time.Since(d.made) - begun
	if d.reading.CompareAndSwap(int64(begun), 0) {
		d.reads.took.Store(int64(took))
		return
	}
	if done {
		d.reads.done(took)
	}
	d.reading.Store(0)
	runtime.Goexit()
}

// watch looks after a while whether what is read then takes long. One timer is enough for many reads.
func (d *disk) watch() {
	if d.watched.Load() || !d.watched.CompareAndSwap(false, true) {
		return
	}
	time.AfterFunc(slow/4, func() {
		d.watched.Store(false)
		switch begun := time.Duration(d.reading.Load()); {
		case begun <= 0:
		case time.Since(d.made)-begun < d.reads.limit():
			d.watch()
		case d.abandonRead(begun):
			d.reads.late()
		}
	})
}

// abandonRead has the service go on without the goroutine that reads, if that is at it still.
func (d *disk) abandonRead(begun time.Duration) bool {
	left := d.reading.CompareAndSwap(int64(begun), -1)
	if left {
		go d.goOn()
	}
	return left
}

// readable reports whether nobody reads any more.
func (d *disk) readable() bool { return d.reading.Load() == 0 }
