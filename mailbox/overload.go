package mailbox

import (
	"runtime"
	"runtime/metrics"
	"time"
)

// The monitor cannot distinguish a CPU-bound actor from a blocked one. Spare workers for CPU-bound actors
// only lengthen Go's run queue, which also delays the goroutines that read heartbeats: by seconds, with 300
// spares on two processors. No spare is therefore started while spares appear to fill that queue.

const (
	// queuedPerProc is how many goroutines per processor may be runnable above the baseline.
	queuedPerProc = 4
	// overloadTimePerGoroutine bounds how long an overload holds back spares: this long for each runnable
	// goroutine per processor. It equals ten of Go's time slices.
	overloadTimePerGoroutine = 100 * time.Millisecond
)

// overload detects that spares fill Go's run queue.
type overload struct {
	baseline int       // runnable goroutines that are assumed not to be spares
	since    time.Time // when the overload began, or zero if there is none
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

// overloaded reports whether the monitor must not start spares. An overload begins only if the monitor's
// timer fires late, which never happens in a testing/synctest bubble.
func (p *Pool) overloaded() bool {
	if p.blocked <= queuedPerProc { // the common case avoids GOMAXPROCS, which takes the scheduler's lock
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
