package entities

import (
	"cmp"
	"errors"
	"fmt"
	"runtime/debug"
	"slices"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
)

// This file is what a shard actor does with one message.

// handle lets an entity handle a message. It returns false if it has done only a part of the work,
// such as an overdue timer that precedes the message, and must be called again. Starts and timers
// always finish.
func (sa *shardActor) handle(m *call) (finished bool) {
	if sa.interrupted() {
		sa.holdForNextRun(m)
		return true
	}
	// The lease is checked by the real clock: this node may have been stopped for a while.
	if sa.run == 0 || !sa.MayAct() {
		sa.returnToRouter(m)
		return true
	}
	if m.timerLimit == 0 {
		m.timerLimit = sa.lastTimerSeq.Load() + 1
	}
	if d, ok := m.msg.(*durablepb.Delivery); ok {
		return sa.handleDelivery(m, d) // before Started, which a repeated message must not call
	}
	e := sa.entity(m)
	if e.fault == nil && !sa.ensureStarted(e, m) {
		return sa.handle(m)
	}
	if e.fault != nil {
		sa.reject(m, e.fault)
		sa.retryTimersLater()
		sa.expireAtFaulty(e, m.msg)
		sa.passivate(e)
		return true
	}
	switch msg := m.msg.(type) {
	case startEntity:
	case timerFired:
		if !sa.isArmed(e, msg.Timer) { // Started has cancelled it
			return true
		}
	default:
		if t := sa.overdueTimer(e, m); t != nil {
			sa.invoke(e, m.derive(timerFired{t}))
			return false
		}
	}
	sa.invoke(e, m)
	return true
}

// derive returns an internal call to the same entity, which is made on behalf of m.
func (m *call) derive(msg any) *call {
	return &call{kind: m.kind, id: m.id, msg: msg, when: m.when, timerLimit: m.timerLimit}
}

// interrupted reports whether the run has ended, and the shard actor has yet to read of that.
func (sa *shardActor) interrupted() bool { return sa.run != 0 && sa.ctx.Err() != nil }

// invoke calls the behavior, proposes its change and holds its outputs.
func (sa *shardActor) invoke(e *entity, m *call) {
	_, starts := m.msg.(startEntity)
	if starts && e.started || sa.answerFromKey(e, m) {
		return
	}
	c := &Context{actor: sa, entity: e, from: m.from, level: m.kind.Level, parts: e.parts, full: sa.capacity().growthError() != nil}
	defer sa.updateLRU(e)
	ch, err := sa.observe(c, m)
	if sa.interrupted() { // it may have given up, even without an error
		err = sa.ctx.Err()
	}
	own := uint64(0)
	if err == nil {
		own, err = sa.store(c, m, ch)
	}
	if err != nil {
		sa.undo(c, m, err)
		return
	}
	e.parts, e.started = c.parts, true
	if c.frame != nil {
		sa.batch.framed, sa.batch.frame = ch, c.frame
	}
	if ch.GetFirst() && !slices.Contains(sa.snapshotting, e) {
		sa.snapshotting = append(sa.snapshotting, e)
	}
	if starts {
		e.noteOwnSends(c.sends)
	}
	e.markTaken(c.taken)
	sa.hold(e, c.level, m, own, c.out)
	switch {
	case c.deleted && starts && !ch.GetDelete(): // the next start would do the same
		sa.newBehavior(e)
		e.started = e.fault == nil
	case c.deleted:
		sa.newBehavior(e)
		sa.queueStart(e)
	}
}

// store proposes a message's change, which may be nil, and the receipt for its idempotency key. It
// returns the number of their command, or 0 if there is nothing to store.
func (sa *shardActor) store(c *Context, m *call, ch *durablepb.Change) (seq uint64, err error) {
	if ch != nil {
		c.maskNotDone()
	}
	r, err := sa.keyReceipt(c.entity, m, c.out)
	if r != nil {
		ch, c.level = cmp.Or(ch, c.entity.emptyChange()), stronger(c.level, Quorum)
	}
	if err != nil || ch == nil {
		return 0, err
	}
	if err := sa.checkCapacity(c, ch); err != nil {
		return 0, err
	}
	sa.startWriteSpan(c, m)
	if err := sa.proposeWith(c.entity, c.level, ch, r, 0); err != nil {
		return 0, err
	}
	return sa.seq, nil
}

// reject fails a message that no behavior has seen. Its caller gets the error; without one it is a
// dead letter.
func (sa *shardActor) reject(m *call, err error) {
	sa.calls.release(m)
	switch m.msg.(type) {
	case startEntity, timerFired, incomingSend: // it comes again
	default:
		if m.from == nil {
			sa.rt.sys.DeadLetter(receiverPID(shardstate.Key{Kind: m.kind.Name, ID: m.id}, sa.rt.sys), nil, m.msg, err)
		}
		sa.rt.refuse(m.from, err)
	}
}

// checkCapacity returns an error if the shard's disks or memory cannot take a change.
func (sa *shardActor) checkCapacity(c *Context, ch *durablepb.Change) error {
	switch capacity, rec := sa.capacity(), c.entity.rec; {
	case capacity.Unwritable:
		return ErrDiskFull
	case c.askedForRoom:
		return nil
	case capacity.Critical && rec != nil && len(ch.GetState()) > (len(rec.State)+rec.EventBytes)/2:
		return ErrDiskFull // the log stores the whole new state, which would use up the room for deletions
	case rec.Grows(ch):
		return capacity.growthError()
	default:
		return nil
	}
}

// receive calls the behavior, turns a panic into an error, and returns the change. It is for
// messages from outside, for which a goroutine would cost too much.
func (sa *shardActor) receive(c *Context, m *call) (ch *durablepb.Change, err error) {
	if sa.rt.host.hosted {
		return sa.receiveOnGoroutine(c, m)
	}
	sa.guard(c, func() { ch, err = c.receive(m.msg) }, func(reason any) {
		if err = sa.panicked(c, reason); reason == errGoexit { // the callers do not go on
			sa.undo(c, m, err)
			sa.self.Tell(wake{})
		}
	})
	return ch, err
}

// receiveOnGoroutine is receive for starts, timers and sends. The shard actor handles these in loops, which
// runtime.Goexit must not end.
func (sa *shardActor) receiveOnGoroutine(c *Context, m *call) (ch *durablepb.Change, err error) {
	sa.guardOnGoroutine(c, func() { ch, err = c.receive(m.msg) }, func(reason any) { err = sa.panicked(c, reason) })
	return ch, err
}

func (sa *shardActor) panicked(c *Context, reason any) error {
	sa.rt.log.Error("durable entity panicked", "kind", c.Kind(), "id", c.ID(), "panic", fmt.Sprint(reason), "stack", string(debug.Stack()))
	return &actor.Failure{Code: "panic", Text: fmt.Sprint(reason)}
}

func (c *Context) receive(msg any) (ch *durablepb.Change, err error) {
	if msg, err = c.unwrap(msg); err != nil {
		c.refused = true
		return nil, err
	}
	call := c.entity.Receive
	if _, starts := msg.(startEntity); starts {
		call = func(c *Context, _ any) error { return c.entity.OnStart(c) }
	}
	if err := cmp.Or(c.measure(call, msg), c.fault); err != nil {
		c.refused = true
		return nil, probeError(err)
	}
	if answer, wanted := actor.Acknowledgement(c.from); wanted {
		c.Reply(answer)
	}
	c.copyAnswers()
	ch, err = c.change()
	return ch, probeError(err)
}

// undo answers a message that failed, and starts the entity again from the state
// before it. Where nobody would hear of that, the message is a dead letter.
func (sa *shardActor) undo(c *Context, m *call, err error) {
	if sa.interrupted() { // no refusal; the entity is dropped with the run
		sa.holdForNextRun(m)
		return
	}
	sa.rollBack(c)
	sa.rt.meterOf(c.entity.kind).Restarts.Add(1)
	switch msg := m.msg.(type) {
	case startEntity: // its caller tries again, after a pause
		c.entity.fault = fmt.Errorf("%w: it cannot start: %w", ErrNotDone, err)
		sa.rt.log.Warn("durable entity cannot start", "kind", c.Kind(), "id", c.ID(), "error", err)
	case timerFired:
		sa.queueStart(c.entity)
		sa.timerFailed(c, msg, err)
	case incomingSend:
		sa.queueStartAfterSend(c.entity, msg.taken)
		sa.sendFailed(c, msg, err)
	default:
		sa.queueStart(c.entity)
		if m.from == nil || errors.As(err, new(WrongTypeError)) {
			sa.rt.sys.DeadLetter(receiverPID(c.entity.key, sa.rt.sys), m.from, m.msg, err)
			return
		}
	}
	if m.from != nil {
		own := uint64(0)
		if c.out = []output{{to: m.from, fail: err}}; c.refused && !errors.Is(err, errUnreadable) {
			if own, err = sa.store(c, m, nil); err != nil { // an idempotency key keeps a rejection too
				c.out = []output{{to: m.from, fail: err}}
			}
		}
		sa.hold(c.entity, c.level, m, own, c.out)
	}
}
