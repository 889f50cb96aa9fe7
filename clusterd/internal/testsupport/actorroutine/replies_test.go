package actorroutine

import (
	"errors"

	"github.com/pando-go/pando/actor"
)

type failedAsk struct {
	caller, shop string
	request      request
	err          error
}

func (a *audit) newRequest(how method, numeric bool) request {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.number++
	return request{a.number, how, numeric}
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
			a.fail("failed asks", "%s, request %v, callback dropped: %t: %v", f.caller, f.request, a.dropped[f.request], f.err)
		}
	}
}

// mayFail reports whether an ask was allowed to end with its error. It requires a.mu.
func (a *audit) mayFail(f failedAsk) bool {
	switch {
	case a.exempt.affects(f.caller), a.exempt.affects(f.shop):
		return true
	case a.dropped[f.request]:
		return errors.Is(f.err, actor.ErrAnswerLost) && !promisesSafeRetry(f.err)
	case a.exempt.hasLeft(a.delegated[f.request]): // a plain actor ends with its node
		return !promisesSafeRetry(f.err)
	default:
		failure, ok := errors.AsType[*actor.Failure](f.err)
		return ok && failure.Code == errRequested.Code && f.request.Method == byFailing
	}
}

func promisesSafeRetry(err error) bool {
	return errors.Is(err, actor.ErrStopped) || errors.Is(err, actor.ErrNoActor) || errors.Is(err, actor.ErrMailboxFull)
}
