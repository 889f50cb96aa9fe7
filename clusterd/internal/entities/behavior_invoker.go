package entities

import (
	"cmp"
	"fmt"
	"sync"
	"time"

	"github.com/pando-go/pando/clusterd/internal/entities/contain"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/sharding/meter"
	"github.com/pando-go/pando/clusterd/internal/sharding/router"
)

// invoker calls the user code of behaviors, and keeps its panics and delays from harming other entities.
type invoker struct {
	run     *run
	backlog *backlog
	standIn standIn
}

// newBehavior gives an entity a fresh behavior with the state that was proposed last.
func (in *invoker) newBehavior(e *liveEntity) {
	rt := in.run.rt
	e.started, e.snapshotAt = false, 0
	in.callOnGoroutine(&userCode{&e.entity}, func() { e.fault = e.construct(rt) }, func(reason any) { e.fault = fmt.Errorf("panic: %v", reason) })
	if e.fault != nil {
		rt.log.Error("entity cannot start", "kind", e.key.Kind, "id", e.key.ID, "error", e.fault,
			"remedy", "fix its constructor, or the decoding of its state, which is kept")
		e.fault = fmt.Errorf("%w: %w", ErrNotDone, e.fault)
	}
}

// receive passes a message to its behavior, traces and times that, and returns the change. It turns a
// panic into an error. If runtime.Goexit keeps it from returning, it calls exited instead.
func (in *invoker) receive(c *Context, m *call, exited func(error)) (ch *durablepb.Change, err error) {
	c.code.entity = &c.entity.entity
	if span := c.startHandlerSpan(m); span != nil {
		defer func() { endSpan(span, cmp.Or(err, c.failure())) }()
	}
	switch m.msg.(type) {
	case startEntity, timerFired, incomingSend: // these are handled in loops, which runtime.Goexit must not end
		return in.receiveOnGoroutine(c, m)
	}
	if router.Sampled(m.kind.handled.Add(1)) {
		began := time.Now()
		m.kind.waiting.Add(began.Sub(m.arrival.Time))
		defer func() { m.kind.handling.Add(time.Since(began)) }()
	}
	if in.run.rt.host.hosted {
		return in.receiveOnGoroutine(c, m)
	}
	in.call(&c.code, func() { ch, err = c.receive(m.msg) }, func(reason any) { // a goroutine would cost too much
		if err = c.panicked(reason); reason == contain.ErrGoexit {
			exited(err)
			in.run.shard.wake()
		}
	})
	return ch, err
}

func (in *invoker) receiveOnGoroutine(c *Context, m *call) (ch *durablepb.Change, err error) {
	in.callOnGoroutine(&c.code, func() { ch, err = c.receive(m.msg) }, func(reason any) { err = c.panicked(reason) })
	return ch, err
}

// call is like guard, and lets the watchdog evacuate the shard if f blocks.
func (in *invoker) call(code *userCode, f func(), failed func(reason any)) {
	w := &in.run.shard.watchdog
	contain.Guard(func() {
		defer w.leave(w.enter(code))
		w.loan.offer(in)
		defer w.loan.reclaim()
		meter.Run(code, f)
	}, failed)
}

// callOnGoroutine is like call, but always returns. Typed entities are served while it waits.
func (in *invoker) callOnGoroutine(code *userCode, f func(), failed func(reason any)) {
	if !in.run.rt.host.hosted {
		onGoroutine(func() { in.call(code, f, failed) })
		return
	}
	w, done := &in.run.shard.watchdog, make(chan struct{})
	defer w.leave(w.enter(code))
	go func() {
		defer close(done)
		contain.Guard(func() { meter.Run(code, f) }, failed)
	}()
	if !in.standIn.serveUntil(done) {
		w.loan.offer(in)
		defer w.loan.reclaim()
		<-done
	}
}

// evacuate releases the replies and forwards the messages of a blocked run that has ended. The message
// that blocks stays until its behavior returns, since it might block the next primary too.
func (in *invoker) evacuate() {
	r := in.run
	changes := r.shard.peek().runChanges
	if len(changes) == 0 {
		return
	}
	r.advance(changes[0].last) // the first unread change is this run's end
	r.returnHeld()
	in.backlog.drain(r.returnCall)
	r.shard.returnQueued()
}

// onGoroutine calls f on a new goroutine and waits for it, so that runtime.Goexit does not end the caller.
func onGoroutine(f func()) {
	var call sync.WaitGroup
	call.Go(f)
	call.Wait()
}
