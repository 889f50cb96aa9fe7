package actor

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/actor/internal/actorpb"
	"github.com/pando-go/pando/mailbox"
)

// Ask sends the message in e and waits for the reply. It returns exactly one of:
//
//   - the reply, if it has type R;
//   - *[AnswerTypeError], if the reply has another type;
//   - *[Failure], if the behavior returned an error, panicked or called Fail;
//   - *[AskError], if no reply will arrive.
//
// Ask waits until ctx is done or the timeout set by [Envelope.Within] expires. With neither, it may
// wait forever, because an actor is not required to reply. When serving a request, pass the
// request's context. To limit a single ask, prefer Within, which is much cheaper than a new
// context. Inside an actor, use [AskThen], which does not block.
func Ask[R any](ctx context.Context, e Envelope) (R, error) {
	declare[R]()
	s := e.startSpan(ctx)
	corr, replyCh, err := e.startAsk(ctx, s.header)
	var r R
	if err == nil {
		r, err = await[R](ctx, &e, corr, replyCh)
	}
	endAsk(s, r, err)
	return r, err
}

// startSpan starts the span of an ask, if ctx carries a trace.
func (e *Envelope) startSpan(ctx context.Context) sendSpan {
	if e.sys == nil || e.sys.tracer == nil {
		return sendSpan{}
	}
	return e.sys.startSpan(ctx, "ask", e.pid(), e.msg)
}

// send sends the message of e with headers, nil for none.
func (e Envelope) send(from replyTarget, header map[string]string) {
	if header == nil {
		e.sys.sendAs(e.cell, e.to, e.msg, from)
		return
	}
	e.sys.send(e.pid(), wrapEnvelope(e.msg, from.pid(), header))
}

// startAsk registers an ask and sends its message. The answer arrives on replyCh.
func (e *Envelope) startAsk(ctx context.Context, header map[string]string) (corr uint64, replyCh chan any, err error) {
	if err := e.check(ctx); err != nil {
		return 0, nil, e.askError(err)
	}
	a := e.sys.asks
	replyCh, ok := a.replyChans.Get().(chan any)
	if !ok {
		replyCh = make(chan any, 1)
	}
	timeout := e.timeout
	if timeout == 0 {
		timeout = forever
	}
	corr, err = a.add(pendingAsk{to: e.to, replyCh: replyCh}, timeout)
	if err != nil {
		return 0, nil, e.askError(err)
	}
	from := e.replyTarget(corr)
	if e.carriesDeadline() {
		e.setDeadline(ctx, from.pid())
	}
	e.send(from, header)
	return corr, replyCh, nil
}

// await waits for the answer to an ask, or cancels the ask when ctx ends.
func await[R any](ctx context.Context, e *Envelope, corr uint64, replyCh chan any) (none R, _ error) {
	a := e.sys.asks
	var answer any
	if done := ctx.Done(); done == nil {
		answer = <-replyCh
	} else {
		select {
		case answer = <-replyCh:
		case <-done:
			if _, removed := a.remove(corr); removed {
				a.replyChans.Put(replyCh)
				return none, e.askError(contextError(ctx))
			}
			answer = <-replyCh // somebody is answering at this moment
		}
	}
	a.replyChans.Put(replyCh)
	return answerAs[R](*e, answer)
}

func (e *Envelope) check(ctx context.Context) error {
	switch {
	case e.to == nil && e.cell == nil:
		return ErrNoActor
	case ctx.Err() != nil:
		return contextError(ctx)
	case e.timeout < 0:
		return errDeadline
	}
	return e.checkType(e.msg, e.declared)
}

func (e Envelope) askError(err error) error { return &AskError{Ref: e.ref(), Err: err} }

// pid returns the receiver, nil for the zero Ref.
func (e Envelope) pid() *pa.PID {
	if e.to == nil && e.cell != nil {
		return e.cell.self()
	}
	return e.to
}

func (e Envelope) ref() string {
	if e.sys == nil {
		return "the zero Ref"
	}
	return e.sys.format(e.pid())
}

func contextError(ctx context.Context) error {
	if errors.Is(ctx.Err(), context.DeadlineExceeded) {
		return errDeadline
	}
	return errCancelled
}

// answerAs converts an answer to R, or to the error that it stands for.
func answerAs[R any](e Envelope, answer any) (R, error) {
	var none R
	switch x := answer.(type) {
	case *actorpb.Failure:
		return none, asError(e.ref(), x)
	case *pa.DeadLetterResponse:
		return none, e.askError(e.sys.notFoundReason(e.pid()))
	case R:
		if err := e.checkType(answer, e.relayed || isConcrete[R]()); err != nil {
			return none, e.askError(fmt.Errorf("%w: %w", ErrAnswerLost, err))
		}
		return x, nil
	case nil:
		if reflect.TypeFor[R]().Kind() == reflect.Interface {
			return none, nil
		}
	}
	return none, &AnswerTypeError{Ref: e.ref(), Got: fmt.Sprintf("%T", answer), Want: reflect.TypeFor[R]().String()}
}

// notFoundReason returns the default error for a pid that resolves to no process.
func (s *System) notFoundReason(pid *pa.PID) error {
	switch {
	case s.isLocal(pid):
		return s.localNotFoundReason(pid.Id)
	case pid.GetAddress() == EntityAddress:
		return errNoKind
	}
	return ErrNoActor
}

// errNoKind is the reason when no service resolves an entity's ref.
var errNoKind = withText(ErrNoActor, "actor: no such actor: this node does not know its kind; add Host or Proxy for the kind to Services, or call Kit.Host in a test")

// AskThen sends an ask from inside an actor without blocking the actor. When the ask completes, the
// function then is called with the values that [Ask] would return, and the actor handles its result
// as a message. Return [Context.None] if there is nothing to handle.
//
// The callback runs in the actor, so it may access the actor's state. It is never called if the
// actor stops or restarts first. The ask fails with ErrTimeout after d, or earlier if
// [Envelope.Within] set a shorter timeout. The reply stays behind the messages that the receiver has
// sent to this actor before it.
//
// If a stop, restart or move drops the callback, the ask whose handler called AskThen fails with
// [ErrAnswerLost], as described for [Go].
func AskThen[R, M any](c *Context[M], e Envelope, d time.Duration, then func(R, error) M) {
	if x := c.cell.core.x; x != nil && x.trace != nil {
		AskThenIn(x.trace, c, e, d, then)
		return
	}
	askThen(c, e, d, nil, then)
}

// AskThenIn is like [AskThen], but continues the trace of ctx instead of the current message's. Use
// it for work that the actor has deferred. The deadline and cancellation of ctx have no effect.
func AskThenIn[R, M any](ctx context.Context, c *Context[M], e Envelope, d time.Duration, then func(R, error) M) {
	s := e.startSpan(ctx)
	if s.span == nil {
		askThen(c, e, d, nil, then)
		return
	}
	x := c.cell.core.extra()
	if x.askSpans == nil {
		x.askSpans = map[*sendSpan]struct{}{}
	}
	open := new(s)
	x.askSpans[open] = struct{}{}
	askThen(c, e, d, s.header, func(r R, err error) M {
		delete(x.askSpans, open)
		endAsk(*open, r, err)
		return then(r, err)
	})
}

func askThen[R, M any](c *Context[M], e Envelope, d time.Duration, header map[string]string, then func(R, error) M) {
	cell, w, marker := c.cell, c.cell.core.expectCallback(), c.cell.core.currentMarker()
	fail := func(err error) {
		var none R
		cell.core.postFunc(func() { cell.handleResult(w, marker, func() M { return then(none, err) }) })
	}
	if e.to == nil && e.cell == nil {
		fail(e.askError(ErrNoActor))
		return
	}
	if err := e.checkType(e.msg, e.declared); err != nil {
		fail(e.askError(err))
		return
	}
	declare[R]()
	if e.timeout != 0 {
		d = min(d, e.timeout)
	}
	corr, err := cell.core.addAsk(e.to, d, func(answer any) {
		r, err := answerAs[R](e, answer)
		cell.handleResult(w, marker, func() M { return then(r, err) })
	})
	if err != nil {
		fail(e.askError(err))
		return
	}
	from := e.replyTarget(corr)
	if e.carriesDeadline() && d != forever {
		SetTimeLeft(from.pid(), d)
	}
	e.send(from, header)
}

// askContinuation is a pending ask of an actor. It is also the message that brings the answer to
// the actor, which saves an allocation.
type askContinuation struct {
	internalMessage
	core     *core
	gen      uint32 // of the behavior that asks
	corr     uint64 // only its high bits until the ask is registered
	answer   any
	callback func(answer any) // runs in the actor
}

var _ mailbox.Carrier = (*askContinuation)(nil)

// Carried returns nil: the resulting message is not known until the callback has run.
func (a *askContinuation) Carried() any { return nil }

// post queues the answer for the actor. It is called once, from any goroutine.
func (a *askContinuation) post(answer any) {
	a.answer = answer
	a.core.postUser(a)
}

// run calls the callback, unless the behavior has stopped or restarted since it asked.
func (a *askContinuation) run() {
	if a.gen == a.core.gen {
		delete(a.core.x.asks, a.corr)
		a.callback(a.answer)
	}
}

// addAsk registers an ask of this actor. The callback runs in the actor.
func (c *core) addAsk(to *pa.PID, d time.Duration, callback func(answer any)) (uint64, error) {
	a := &askContinuation{core: c, gen: c.gen, corr: c.askTag(), callback: callback}
	corr, err := c.sys.asks.add(pendingAsk{to: to, continuation: a}, d)
	if err != nil {
		return 0, err
	}
	a.corr = corr
	x := c.extra()
	if x.asks == nil {
		x.asks = map[uint64]struct{}{}
	}
	x.asks[corr] = struct{}{}
	return corr, nil
}

// cancelAsks removes the pending asks of a behavior that has ended.
func (c *core) cancelAsks() {
	for corr := range c.x.asks {
		c.sys.asks.remove(corr)
	}
	for s := range c.x.askSpans { // order: spans are independent
		s.end(errCancelled)
	}
	c.x.asks, c.x.askSpans = nil, nil
}
