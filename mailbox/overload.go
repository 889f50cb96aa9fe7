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
	// overloadTimePerGoroutine is how long each runnable goroutine may delay spares, on one
	// processor: ten of Go's time slices.
	overloadTimePerGoroutine = 100 * time.Millisecond
)

// overload detects that spares fill Go's run queue.
type overload struct {
	baseline int       // runnable goroutines that are assumed not to be spares
	since    time.Time // from when it has been too long; zero = it is not
}

// observe takes a sample and reports whether spares have to wait. A queue that does not shrink
// without further spares holds other goroutines, or actors that never return. It then becomes the
// baseline, so that no actor starves.
func (o *overload) observe(now time.Time, queued, procs int) bool {
	o.baseline = min(o.baseline, queued)
	switch {
	case queued-o.baseline <= queuedPerProc*procs:
		o.since = time.Time{}
	case o.since.IsZero():
		o.since = now
	case now.Sub(o.since) > overloadTimePerGoroutine*time.Duration(queued)/time.Duration(procs):
		o.baseline, o.since = queued, time.Time{}
	}
	return !o.since.IsZero()
}

// overloaded tells the monitor to start no spare. No overload begins while its timer is
// on time, which it always is in a testing/synctest bubble.
func (p *Pool) overloaded() bool {
	if p.blocked <= queuedPerProc { // as nearly always: GOMAXPROCS takes the scheduler's lock
		return false
	}
	now, procs := time.Now(), runtime.GOMAXPROCS(0)
	if p.blocked <= queuedPerProc*procs || p.overload.since.IsZero() && now.Sub(p.armedAt) < 2*blockedAfter {
		return false
	}
	queued := []metrics.Sample{{Name: "/sched/goroutines/runnable:goroutines"}}
	metrics.Read(queued)
	return p.overload.observe(now, int(queued[0].Value.Uint64()), procs)
}
