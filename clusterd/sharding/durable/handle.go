package durable

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"runtime/debug"
	"slices"
	"sort"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/sharding/durable/internal/durablepb"
)

// This file is what a home does with one message.

// handle lets an entity handle a message. It returns false if it has done only a part of the work,
// such as an overdue timer that precedes the message, and must be called again. Starts and timers
// always finish.
func (h *home) handle(m *call) (finished bool) {
	if h.interrupted() {
		h.holdForNextRun(m)
		return true
	}
	// The lease is checked by the real clock: this node may have been stopped for a while.
	if h.run == 0 || !h.MayAct() {
		h.returnToRouter(m)
		return true
	}
	if m.timerLimit == 0 {
		m.timerLimit = h.lastTimerSeq + 1
	}
	if d, ok := m.msg.(*durablepb.Delivery); ok {
		return h.handleDelivery(m, d) // before Started, which a repeated message must not call
	}
	e := h.entity(m)
	if e.fault == nil && !h.ensureStarted(e, m) {
		return h.handle(m)
	}
	if e.fault != nil {
		h.reject(m, e.fault)
		h.retryTimersLater()
		h.expireAtFaulty(e, m.msg)
		h.passivate(e)
		return true
	}
	switch msg := m.msg.(type) {
	case startEntity:
	case timerFired:
		if !h.isArmed(e, msg.timer) { // Started has cancelled it
			return true
		}
	default:
		if t := h.overdueTimer(e, m); t != nil {
			h.invoke(e, m.derive(timerFired{t}))
			return false
		}
	}
	h.invoke(e, m)
	return true
}

// derive returns an internal call to the same entity, which is made on behalf of m.
func (m *call) derive(msg any) *call {
	return &call{kind: m.kind, id: m.id, msg: msg, when: m.when, timerLimit: m.timerLimit}
}

// interrupted reports whether the run has ended, and the home has yet to read of that.
func (h *home) interrupted() bool { return h.run != 0 && h.ctx.Err() != nil }

// holdForNextRun holds a message like one whose command the log never accepts. So endRun returns
// it to the router, behind the earlier ones.
func (h *home) holdForNextRun(m *call) {
	h.order++
	h.held[Async] = append(h.held[Async], held{seq: math.MaxUint64, order: h.order, call: m})
}

// invoke calls the behavior, proposes its change and holds its outputs.
func (h *home) invoke(e *entity, m *call) {
	_, starts := m.msg.(startEntity)
	if starts && e.started {
		return
	}
	c := &Context{home: h, entity: e, from: m.from, level: m.kind.level, parts: e.parts, diskFull: h.svc.shell.isFull(h.shard)}
	defer h.updateLRU(e)
	ch, err := h.observe(c, m)
	if h.interrupted() { // it may have given up, even without an error
		err = h.ctx.Err()
	}
	own := uint64(0)
	if err == nil && ch != nil && !h.hasRoom(c, ch) {
		err = ErrDiskFull
	}
	if err == nil && ch != nil {
		c.maskNotDone()
		h.startWriteSpan(c, m)
		err = h.propose(e, c.level, ch)
		own = h.seq
	}
	if err != nil {
		h.undo(c, m, err)
		return
	}
	e.parts, e.started = c.parts, true
	if c.frame != nil {
		h.draft.framed, h.draft.frame = ch, c.frame
	}
	if ch.GetFirst() && !slices.Contains(h.snapshotting, e) {
		h.snapshotting = append(h.snapshotting, e)
	}
	if starts {
		e.noteOwnSends(c.sends)
	}
	e.markTaken(c.taken)
	h.hold(e, c.level, m, own, c.out)
	switch {
	case c.deleted && starts && !ch.GetDelete(): // the next start would do the same
		h.newBehavior(e)
		e.started = e.fault == nil
	case c.deleted:
		h.newBehavior(e)
		h.queueStart(e)
	}
}

// reject fails a message that no behavior has seen. Its asker gets the error; without one it is a
// dead letter.
func (h *home) reject(m *call, err error) {
	h.calls.release(m)
	switch m.msg.(type) {
	case startEntity, timerFired, incomingSend: // it comes again
	default:
		if m.from == nil {
			h.svc.sys.DeadLetter(key{m.kind.name, m.id}.pid(h.svc.sys), nil, m.msg, err)
		}
		h.svc.refuse(m.from, err)
	}
}

// hasRoom tells whether the disks of the shard take a change.
func (h *home) hasRoom(c *Context, ch *durablepb.Change) bool {
	switch disks, rec := &h.svc.shell.disks[h.shard], c.entity.rec; {
	case disks.unwritable.Load():
		return false
	case c.askedForRoom || !disks.full.Load():
		return true
	case disks.critical.Load() && rec != nil && len(ch.GetState()) > (len(rec.state)+rec.bytes)/2:
		return false // the log stores the whole new state, which would use up the room for deletions
	default:
		return !rec.grows(ch)
	}
}

// receive calls the behavior, turns a panic into an error, and returns the change. It is for
// messages from outside, for which a goroutine would cost too much.
func (h *home) receive(c *Context, m *call) (ch *durablepb.Change, err error) {
	h.guard(c, func() { ch, err = c.receive(m.msg) }, func(reason any) {
		if err = h.panicked(c, reason); reason == errGoexit { // the callers do not go on
			h.undo(c, m, err)
			h.self.Tell(wake{})
		}
	})
	return ch, err
}

// receiveOnGoroutine is receive for starts, timers and sends. The home handles these in loops, which
// runtime.Goexit must not end.
func (h *home) receiveOnGoroutine(c *Context, m *call) (ch *durablepb.Change, err error) {
	h.guardOnGoroutine(c, func() { ch, err = c.receive(m.msg) }, func(reason any) { err = h.panicked(c, reason) })
	return ch, err
}

func (h *home) panicked(c *Context, reason any) error {
	h.svc.log.Error("durable entity panicked", "kind", c.Kind(), "id", c.ID(), "panic", fmt.Sprint(reason), "stack", string(debug.Stack()))
	return &actor.Failure{Code: "panic", Text: fmt.Sprint(reason)}
}

func (c *Context) receive(msg any) (ch *durablepb.Change, err error) {
	if msg, err = c.unwrap(msg); err != nil {
		c.refused = true
		return nil, err
	}
	call := c.entity.receive
	if _, starts := msg.(startEntity); starts {
		call = func(c *Context, _ any) error { return c.entity.behavior.(Starter).Started(c) }
	}
	if err := cmp.Or(call(c, msg), c.fault); err != nil {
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
func (h *home) undo(c *Context, m *call, err error) {
	if h.interrupted() { // no refusal; the entity is dropped with the run
		h.holdForNextRun(m)
		return
	}
	h.rollBack(c)
	switch msg := m.msg.(type) {
	case startEntity: // its caller tries again, after a pause
		c.entity.fault = fmt.Errorf("%w: it cannot start: %w", ErrNotDone, err)
		h.svc.log.Warn("durable entity cannot start", "kind", c.Kind(), "id", c.ID(), "error", err)
	case timerFired:
		h.queueStart(c.entity)
		h.timerFailed(c, msg, err)
	case incomingSend:
		h.queueStartAfterSend(c.entity, msg.taken)
		h.sendFailed(c, msg, err)
	default:
		h.queueStart(c.entity)
		if m.from == nil || errors.As(err, new(*wrongType)) {
			h.svc.sys.DeadLetter(c.entity.key.pid(h.svc.sys), m.from, m.msg, err)
			return
		}
	}
	if m.from != nil {
		h.hold(c.entity, c.level, m, 0, []output{{to: m.from, fail: err}})
	}
}

// hold emits a message's outputs, in order, once their level is reached. own is the message's
// command, 0 if it has none.
func (h *home) hold(e *entity, level Level, m *call, own uint64, out []output) {
	seq := e.lastSeq
	if e.holdSeq > h.reached[e.holdLevel] { // earlier ones still wait
		level, seq = stronger(level, e.holdLevel), max(seq, e.holdSeq)
	}
	if level != Async && seq > h.reached[level] && seq > h.asked[level] {
		h.reserve(level, 0) // nobody has asked yet when it reaches this level
		seq = h.seq
	}
	if seq <= h.reached[level] {
		h.emit(out)
		return
	}
	e.holdSeq, e.holdLevel = seq, level
	h.order++
	queue := h.held[level] // a read may wait for an earlier command than others that came before it
	at := sort.Search(len(queue), func(i int) bool { return queue[i].seq > seq })
	h.held[level] = slices.Insert(queue, at, held{seq, own, h.order, m, out})
	h.waiting++
}

func stronger(a, b Level) Level {
	switch {
	case a == All || b == All:
		return All
	case a == Quorum || b == Quorum:
		return Quorum
	}
	return Async
}

func (h *home) emit(out []output) {
	for _, o := range out {
		switch {
		case o.writeSpan != nil:
			o.endTrace(nil)
		case o.then != nil:
			h.runCallback(&Context{entity: o.by}, o.then)
		case o.fail != nil:
			h.svc.refuse(o.to, o.fail)
		default:
			h.svc.answer(o.to, o.answer)
		}
	}
}

// runCallback calls what a behavior gave to Context.Then.
func (h *home) runCallback(c *Context, f func()) {
	h.guardOnGoroutine(c, f, func(reason any) {
		h.svc.log.Error("callback of a durable entity panicked", "kind", c.Kind(), "id", c.ID(), "panic", fmt.Sprint(reason), "stack", string(debug.Stack()))
	})
}
