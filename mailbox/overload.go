package mailbox

import (
	"runtime"
	"runtime/metrics"
	"time"
)

// The monitor cannot tell an actor that computes from one that is blocked. Spares for
// those that compute only lengthen Go's run queue, in which the goroutines that read
// heartbeats wait too: 300 of them on two processors make those seconds late. So no
// spare is started while spares seem to fill that queue.

const (
	// queuedPerProc is how many goroutines may wait for each processor, beside those of others.
	queuedPerProc = 4
	// patience is how long a goroutine that waits may hold spares back, on one processor:
	// ten of Go's time slices.
	patience = 100 * time.Millisecond
)

// overload judges Go's run queue.
type overload struct {
	others int       // goroutines in it that are not taken for spares
	since  time.Time // from when it has been too long; zero = it is not
}

// holds tells whether spares have to wait. A queue that does not shrink without further
// spares is one of other goroutines, or of actors that never return. It counts as usual
// from then on, so that nobody starves.
func (o *overload) holds(now time.Time, queued, procs int) bool {
	o.others = min(o.others, queued)
	switch {
	case queued-o.others <= queuedPerProc*procs:
		o.since = time.Time{}
	case o.since.IsZero():
		o.since = now
	case now.Sub(o.since) > patience*time.Duration(queued)/time.Duration(procs):
		o.others, o.since = queued, time.Time{}
	}
	return !o.since.IsZero()
}

// overloaded tells the monitor to start no spare. No overload begins while its timer is
// on time, which it always is in a testing/synctest bubble.
func (p *Pool) overloaded() bool {
	if p.stuck <= queuedPerProc { // as nearly always: GOMAXPROCS takes the scheduler's lock
		return false
	}
	now, procs := time.Now(), runtime.GOMAXPROCS(0)
	if p.stuck <= queuedPerProc*procs || p.overload.since.IsZero() && now.Sub(p.armedAt) < 2*stuckAfter {
		return false
	}
	queued := []metrics.Sample{{Name: "/sched/goroutines/runnable:goroutines"}}
	metrics.Read(queued)
	return p.overload.holds(now, int(queued[0].Value.Uint64()), procs)
}
