package contain

import (
	"fmt"
	"sync"
	"sync/atomic"
)

// maxAbandoned is the usual bound on the abandoned calls of one handler on a node.
const maxAbandoned = 10_000

// fate decides whether one call of user code returns in time or is abandoned. The zero value is running.
type fate struct {
	decided   atomic.Bool
	abandoned atomic.Bool
	handler   string // set if it is abandoned
}

// abandonedCalls counts the goroutines that have ignored their deadline. Go cannot stop them, so the
// runtime stops waiting for them, and bounds their number. It is safe for concurrent use.
type abandonedCalls struct {
	total atomic.Int64

	mu        sync.Mutex
	byHandler map[string]int
}

// abandon gives up a call of the named handler, unless it has returned. If the result is true, the caller
// frees what the call holds.
func (a *abandonedCalls) abandon(f *fate, handler string) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	if f.decided.Swap(true) {
		return false
	}
	if a.byHandler == nil {
		a.byHandler = map[string]int{}
	}
	f.handler = handler
	f.abandoned.Store(true)
	a.byHandler[handler]++
	a.total.Add(1)
	return true
}

// returned must be called once when a call returns. The result is false if it was abandoned.
func (a *abandonedCalls) returned(f *fate) (inTime bool) {
	if !f.decided.Swap(true) {
		return true
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	a.total.Add(-1)
	a.byHandler[f.handler]--
	if a.byHandler[f.handler] == 0 {
		delete(a.byHandler, f.handler)
	}
	return false
}

// check returns an error if a handler must not be called, because limit of its calls are abandoned.
func (a *abandonedCalls) check(h Handler, limit int) error {
	if a.total.Load() < int64(limit) {
		return nil
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	if n := a.byHandler[h.HandlerName()]; n >= limit {
		return fmt.Errorf("%d earlier calls of %s %w", n, h.HandlerName(), ErrHung)
	}
	return nil
}
