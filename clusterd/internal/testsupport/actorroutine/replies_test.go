package actorroutine

import (
	"errors"
	"time"

	"github.com/pando-go/pando/actor"
)

type failedAsk struct {
	caller, shop string
	request      request
	err          error
}

func (a *audit) newRequest(how method, takes time.Duration, numeric bool) request {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.number++
	return request{a.number, how, takes, numeric}
}

func (a *audit) handle(in instance, m request) {
	a.checkRunning(in)
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.handled[m] != nil {
		a.fail("duplicate requests", "%s %v: %v", clock(time.Now()), in, m)
	}
	a.handled[m] = in.sys
}

func (a *audit) dropCallback(m request) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.dropped[m] = true
}

func (a *audit) delegate(m request, address string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.delegated[m] = address
}

func (a *audit) askFailed(f failedAsk) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.failedAsks = append(a.failedAsks, f)
}

func (a *audit) checkAsks() {
	a.mu.Lock()
	defer a.mu.Unlock()
	for _, f := range a.failedAsks {
		if !a.mayFail(f) {
			a.fail("failed asks", "%s to %s, request %v, handled: %t, callback dropped: %t: %v",
				f.caller, f.shop, f.request, a.handled[f.request] != nil, a.dropped[f.request], f.err)
		}
	}
}

// mayFail reports whether an ask was allowed to end with its error. It requires a.mu.
func (a *audit) mayFail(f failedAsk) bool {
	switch {
	case a.exempt.crash && a.exempt.affects(f.caller) && !isClient(f.caller):
		return true // a real caller would be gone
	case a.handled[f.request] != nil && promisesSafeRetry(f.err):
		return false
	case a.exempt.affects(f.caller), a.exempt.affects(f.shop) && !a.exempt.crash:
		return true
	case a.exempt.affects(f.shop):
		// The node's removal must end the ask, unless the caller sent it to another node.
		return !errors.Is(f.err, actor.ErrTimeout) || a.exempt.mayFollowIntoCrash(f.shop, a.handled[f.request])
	case a.exempt.ranOutOfTime(stream{from: f.caller, to: f.shop}):
		return true
	case a.dropped[f.request]:
		return errors.Is(f.err, actor.ErrAnswerLost)
	case a.exempt.hasLeft(a.delegated[f.request]): // a plain actor ends with its node
		return errors.Is(f.err, actor.ErrNodeRemoved)
	default:
		failure, ok := errors.AsType[*actor.Failure](f.err)
		return ok && failure.Code == errRequested.Code && f.request.Method == byFailing
	}
}

func promisesSafeRetry(err error) bool {
	return errors.Is(err, actor.ErrStopped) || errors.Is(err, actor.ErrNoActor) || errors.Is(err, actor.ErrMailboxFull)
}
