package actor

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/actor/internal/actorpb"
)

// Ask sends the message of e and waits for the answer. It ends with exactly one of
//
//   - the answer, if it is an R;
//   - *[AnswerTypeError], if it is something else;
//   - *[Failure], if the behavior returned an error, panicked or said Fail;
//   - *[AskError], if there will be no answer: see there for what it matches.
//
// It waits until ctx ends or, if that comes first, for the time that
// [Envelope.Within] sets. Without either that may be for ever: an actor need not
// answer. Where asks serve a request, give them its context; where each wants a
// time-out of its own, Within is much cheaper than a context for each. In an actor,
// use [AskThen], which does not block it.
func Ask[R any](ctx context.Context, e Envelope) (R, error) {
	s := e.begin(ctx)
	corr, wire, err := e.pose(ctx, s.header)
	var r R
	if err == nil {
		r, err = await[R](ctx, e, corr, wire)
	}
	s.end(err)
	return r, err
}

// begin starts the span of an ask, if ctx is of a trace.
func (e Envelope) begin(ctx context.Context) step {
	if e.sys == nil || e.sys.tracer == nil {
		return step{}
	}
	return e.sys.begin(ctx, "ask", e.pid(), e.msg)
}

// send sends the message of e with headers, nil for none.
func (e Envelope) send(from question, header map[string]string) {
	if header == nil {
		e.sys.sendAs(e.cell, e.to, e.msg, from)
		return
	}
	e.sys.send(e.pid(), seal(e.msg, from.pid(), header))
}

// pose sends a question, whose answer comes through wire.
func (e Envelope) pose(ctx context.Context, header map[string]string) (corr uint64, wire chan any, err error) {
	if err := e.check(ctx); err != nil {
		return 0, nil, e.fail(err)
	}
	a := e.sys.asks
	wire, ok := a.wires.Get().(chan any)
	if !ok {
		wire = make(chan any, 1)
	}
	limit := e.limit
	if limit == 0 {
		limit = forever
	}
	corr, err = a.enter(call{to: e.to, wire: wire}, limit)
	if err != nil {
		return 0, nil, e.fail(err)
	}
	e.send(e.asker(corr), header)
	return corr, wire, nil
}

// await waits for the one answer that a question gets, or gives it up.
func await[R any](ctx context.Context, e Envelope, corr uint64, wire chan any) (none R, _ error) {
	a := e.sys.asks
	var answer any
	if done := ctx.Done(); done == nil {
		answer = <-wire
	} else {
		select {
		case answer = <-wire:
		case <-done:
			if _, mine := a.take(corr); mine {
				a.wires.Put(wire)
				return none, e.fail(contextError(ctx))
			}
			answer = <-wire // somebody is answering at this moment
		}
	}
	a.wires.Put(wire)
	return as[R](e, answer)
}

func (e Envelope) check(ctx context.Context) error {
	switch {
	case e.to == nil && e.cell == nil:
		return ErrNoActor
	case ctx.Err() != nil:
		return contextError(ctx)
	case e.limit < 0:
		return errDeadline
	}
	return nil
}

func (e Envelope) fail(err error) error { return &AskError{Ref: e.ref(), Err: err} }

// pid is whom the message is for, nil if it is for nobody.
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

// as turns what came back into what was asked for.
func as[R any](e Envelope, answer any) (R, error) {
	var none R
	switch x := answer.(type) {
	case *actorpb.Failure:
		return none, asError(e.ref(), x)
	case *pa.DeadLetterResponse:
		return none, e.fail(e.sys.absentAt(e.pid()))
	case R:
		return x, nil
	case nil:
		if reflect.TypeFor[R]().Kind() == reflect.Interface {
			return none, nil
		}
	}
	return none, &AnswerTypeError{Ref: e.ref(), Got: fmt.Sprintf("%T", answer), Want: reflect.TypeFor[R]().String()}
}

// absentAt is the reason why nobody was found at pid, if nothing better is known.
func (s *System) absentAt(pid *pa.PID) error {
	switch {
	case s.isLocal(pid):
		return s.absent(pid.Id)
	case pid.GetAddress() == EntityAddress:
		return errNoKind
	}
	return ErrNoActor
}

// errNoKind is the reason where no service looks for an entity.
var errNoKind = explain(ErrNoActor, "actor: no such actor: this node does not know its kind: add Host or Proxy of the kind to Services, in a test Kit.Host")

// AskThen asks from inside an actor without blocking it. The answer, or the error
// that Ask would have returned, is passed to then, and what then returns is handled
// like a message to this actor. then runs in the actor, so it may use its state.
// After d, or what [Envelope.Within] set if that is less, the ask ends with
// ErrTimeout. If the actor stops or restarts first, then
// is never called. [Context.None] is for when there is nothing to handle.
func AskThen[R, M any](c *Context[M], e Envelope, d time.Duration, then func(R, error) M) {
	if x := c.cell.x; x != nil && x.trace != nil {
		s := e.begin(x.trace)
		askThen(c, e, d, s.header, func(r R, err error) M { s.end(err); return then(r, err) })
		return
	}
	askThen(c, e, d, nil, then)
}

func askThen[R, M any](c *Context[M], e Envelope, d time.Duration, header map[string]string, then func(R, error) M) {
	cell := c.cell
	fail := func(err error) {
		var none R
		cell.later(func() { cell.bring(func() M { return then(none, err) }) })
	}
	if e.to == nil && e.cell == nil {
		fail(e.fail(ErrNoActor))
		return
	}
	if e.limit != 0 {
		d = min(d, e.limit)
	}
	corr, err := cell.enter(e.to, d, func(answer any) {
		r, err := as[R](e, answer)
		cell.bring(func() M { return then(r, err) })
	})
	if err != nil {
		fail(e.fail(err))
		return
	}
	e.send(e.asker(corr), header)
}

// asking is a question of an actor, and then the message in which the answer comes
// to it: one piece of memory for both.
type asking struct {
	internal
	core   *core
	gen    uint32 // of the behavior that asks
	corr   uint64
	answer any
	finish func(answer any) // runs in the actor
}

// Carried is nil: what comes of the answer is known once the actor has seen it.
func (a *asking) Carried() any { return nil }

// answered brings the answer, from any goroutine, once.
func (a *asking) answered(answer any) {
	a.answer = answer
	a.core.postUser(a)
}

// end hands the answer to the behavior, if that is still there.
func (a *asking) end() {
	if a.gen == a.core.gen {
		delete(a.core.x.calls, a.corr)
		a.finish(a.answer)
	}
}

// enter adds a question of this actor; finish runs in the actor.
func (c *core) enter(to *pa.PID, d time.Duration, finish func(answer any)) (uint64, error) {
	a := &asking{core: c, gen: c.gen, finish: finish}
	corr, err := c.sys.asks.enter(call{to: to, asking: a}, d)
	if err != nil {
		return 0, err
	}
	a.corr = corr
	x := c.extra()
	if x.calls == nil {
		x.calls = map[uint64]struct{}{}
	}
	x.calls[corr] = struct{}{}
	return corr, nil
}

// giveUp ends the questions of a behavior that is no more.
func (c *core) giveUp() {
	for corr := range c.x.calls {
		c.sys.asks.take(corr)
	}
	c.x.calls = nil
}
