package entities

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/internal/entities/caps"
	"github.com/pando-go/pando/clusterd/internal/entities/commitlog"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/sharding/shedding"
)

// behaviorExecutor runs the behaviors of package durable during one run, one message at a time.
//
// A message is handled on the state in memory, which may be ahead of the committed one. Its change is
// proposed, and its outputs wait for the commit. Meanwhile the next messages are handled, so many
// messages share one disk write and one packet.
type behaviorExecutor struct {
	run     *run
	rt      *Runtime
	invoker invoker
	live    liveSet
	backlog *backlog
	starts  startQueue
	gate    shedding.Gate
	// snapshotting holds the entities whose snapshots are being proposed in parts.
	snapshotting []*liveEntity
}

func newBehaviorExecutor(r *run, s standIn) *behaviorExecutor {
	x := &behaviorExecutor{
		run: r, rt: r.rt, backlog: new(backlog), starts: newStartQueue(r),
		live: liveSet{log: r.log, share: &r.shard.live, byKey: map[shardstate.Key]*liveEntity{}},
	}
	x.invoker = invoker{run: r, backlog: x.backlog, standIn: s}
	return x
}

// endRun returns the waiting calls to the router.
func (x *behaviorExecutor) endRun() {
	x.live.share.set(0)
	x.backlog.drain(x.run.returnCall)
}

// stop refuses the waiting calls, because the node is stopping.
func (x *behaviorExecutor) stop() {
	x.backlog.drain(func(m *call) { x.reject(m, ErrStopped) })
}

// admit handles a message now, queues it, or refuses it.
func (x *behaviorExecutor) admit(m *call) {
	switch lane := m.kind.lane(); {
	case len(x.backlog[lane]) == 0 && !x.run.log.Busy(lane.level()):
		x.serve(m)
	case len(x.backlog[lane]) < maxBacklog:
		x.backlog[lane].push(m)
	case !x.run.log.Full(lane.level()): // the node's budget only delays messages
		x.backlog[lane].push(m)
		x.serve(x.backlog[lane].pop())
	default:
		m.kind.shed.refused.Add(1)
		x.reject(m, ErrFull)
	}
}

// drainBacklog handles waiting messages while there is room, for one time slice per lane.
func (x *behaviorExecutor) drainBacklog() {
	for lane := range lanes {
		for slice := (timeSlice{}); len(x.backlog[lane]) > 0 && !x.run.log.Busy(lane.level()); {
			if !slice.next() {
				x.run.shard.wake()
				break
			}
			x.serve(x.backlog[lane].pop())
		}
	}
}

// serve handles a call whose turn has come, unless it is too late. An unfinished call returns to the
// front of the backlog.
func (x *behaviorExecutor) serve(m *call) {
	behind := x.run.shard.calls.release(m)
	if left, ok := actor.TimeLeft(m.from); ok && !x.gate.IsOpen(left) {
		switch x.gate.Decide(x.rt.meterOf(m.kind).MethodOf(m.msg).Name, time.Now(), left, behind) {
		case shedding.Expired:
			m.kind.shed.droppedAsks.Add(1)
			return
		case shedding.TooLate:
			m.kind.shed.refused.Add(1)
			x.reject(m, ErrFull)
			return
		}
		defer func() { x.gate.Finished(time.Now()) }()
	}
	if !x.handle(m) {
		lane := m.kind.lane()
		x.backlog[lane] = slices.Insert(x.backlog[lane], 0, m)
		x.run.shard.wake()
	}
}

// handle lets an entity handle a message. It returns false if it has done only a part of the work,
// such as an overdue timer that precedes the message, and must be called again. Starts and timers
// always finish.
func (x *behaviorExecutor) handle(m *call) (finished bool) {
	if x.run.ended() {
		x.run.log.HoldForNextRun(heldCall{call: m})
		return true
	}
	// The lease is checked by the real clock: this node may have been stopped for a while.
	if !x.run.shard.MayAct() {
		x.run.returnCall(m)
		return true
	}
	x.run.timers.Mark(&m.arrival)
	if d, ok := m.msg.(*durablepb.Delivery); ok {
		return x.handleDelivery(m, d) // before Started, which a repeated message must not call
	}
	e := x.entity(m)
	if e.fault == nil && !x.ensureStarted(e, m) {
		return x.handle(m)
	}
	if e.fault != nil {
		x.reject(m, e.fault)
		x.run.timers.RetryAll(time.Now())
		x.expireAtFaulty(e, m.msg)
		x.live.passivate(e)
		return true
	}
	switch msg := m.msg.(type) {
	case startEntity:
	case timerFired:
		if !x.rt.isArmed(&e.entity, msg.Timer) { // Started has cancelled it
			return true
		}
	default:
		if t := x.run.timers.Overdue(e.rec, &m.arrival); t != nil {
			x.invoke(e, m.derive(timerFired{t}))
			return false
		}
	}
	x.invoke(e, m)
	return true
}

// derive returns an internal call to the same entity, which is made on behalf of m.
func (m *call) derive(msg any) *call {
	return &call{kind: m.kind, id: m.id, msg: msg, arrival: m.arrival, origin: m.origin}
}

// ownOrigin corrects the origin that a timer or a start has got from the message which it precedes.
func (m *call) ownOrigin() caps.Origin {
	switch m.msg.(type) {
	case timerFired:
		return caps.Origin{Source: caps.Stored}
	case startEntity:
		if m.origin.Source == caps.OwnSend { // the send depends on the start, but is not removed by it
			return caps.Origin{Source: caps.ForeignSend, Backlog: m.origin.Backlog}
		}
	}
	return m.origin
}

// entity returns the entity that a message is for, and creates its behavior if necessary.
func (x *behaviorExecutor) entity(m *call) *liveEntity {
	key, now := m.key(), time.Now()
	e := x.live.use(key, now)
	if e == nil {
		e = &liveEntity{key: key, kind: m.kind, rec: x.run.state.Get(key).Clone(), usedAt: now}
		x.live.add(e)
		x.invoker.newBehavior(e)
		x.live.passivateExcess()
	}
	return e
}

// invoke calls the behavior, proposes its change and holds its outputs.
func (x *behaviorExecutor) invoke(e *liveEntity, m *call) {
	_, starts := m.msg.(startEntity)
	if starts && e.started || answerFromKey(x.run, &e.entity, m) {
		return
	}
	c := &Context{run: x.run, entity: e, from: m.from, level: m.kind.Level, parts: e.parts, full: x.run.shard.capacity().growthError() != nil}
	c.origin, c.uncommitted = m.ownOrigin(), x.run.uncommitted.Sum()
	defer x.live.updateLRU(e)
	ch, err := x.invoker.receive(c, m, func(err error) { x.undo(c, m, err) })
	if x.run.ended() { // it may have given up, even without an error
		err = x.run.ctx.Err()
	}
	own := uint64(0)
	if err == nil {
		own, err = x.store(c, m, ch)
	}
	if err != nil {
		x.undo(c, m, err)
		return
	}
	e.parts, e.started = c.parts, true
	if ch.GetFirst() && !slices.Contains(x.snapshotting, e) {
		x.snapshotting = append(x.snapshotting, e)
	}
	if starts {
		e.noteOwnSends(c.sends)
	}
	x.run.hold(&e.entity, c.level, m, own, c.out)
	switch {
	case c.deleted && starts && !ch.GetDelete(): // the next start would do the same
		x.invoker.newBehavior(e)
		e.started = e.fault == nil
	case c.deleted:
		x.invoker.newBehavior(e)
		x.queueStart(e)
	}
}

// store proposes a message's change, which may be nil, and the receipt for its idempotency key. It
// returns the number of their command, or 0 if there is nothing to store.
func (x *behaviorExecutor) store(c *Context, m *call, ch *durablepb.Change) (seq uint64, err error) {
	if ch != nil {
		c.maskNotDone()
	}
	r, err := keyReceipt(x.run, &c.entity.entity, m, c.out)
	if r != nil {
		ch, c.level = cmp.Or(ch, c.entity.emptyChange()), commitlog.Stronger(c.level, Quorum)
	}
	if err != nil || ch == nil {
		return 0, err
	}
	if err := x.run.shard.capacity().check(c.entity.rec, ch, c.askedForRoom); err != nil {
		return 0, err
	}
	c.startWriteSpan(m)
	if err := x.run.propose(&c.entity.entity, commitlog.Write{Level: c.level, Change: ch, Receipt: r, Frame: c.frame}); err != nil {
		return 0, err
	}
	return x.run.log.Seq(), nil
}

// reject fails a message that no behavior has seen. Its caller gets the error; without one it is a
// dead letter.
func (x *behaviorExecutor) reject(m *call, err error) {
	x.run.shard.calls.release(m)
	switch msg := m.msg.(type) {
	case startEntity: // it comes again, as do timers and sends
	case timerFired:
		x.run.noteFailedTimer(msg.Timer, err.Error(), 0)
	case incomingSend:
		x.run.noteFailedSend(m.key(), msg.taken.Shard, msg.Send, err.Error())
	default:
		if m.from == nil {
			x.rt.sys.ServiceHandle().DeadLetter(receiverPID(m.key(), x.rt.sys), nil, m.msg, err)
		}
		x.rt.refuse(m.from, err)
	}
}

// undo answers a message that failed, and starts the entity again from the state
// before it. Where nobody would hear of that, the message is a dead letter.
func (x *behaviorExecutor) undo(c *Context, m *call, err error) {
	if x.run.ended() { // no refusal; the entity is dropped with the run
		x.run.log.HoldForNextRun(heldCall{call: m})
		return
	}
	x.rollBack(c)
	x.rt.meterOf(c.entity.kind).Restarts.Add(1)
	switch msg := m.msg.(type) {
	case startEntity: // its caller tries again, after a pause
		c.entity.fault = fmt.Errorf("%w: it cannot start: %w", ErrNotDone, err)
		x.rt.log.Warn("durable entity cannot start", "kind", c.Kind(), "id", c.ID(), "error", err)
	case timerFired:
		x.queueStart(c.entity)
		x.timerFailed(c, msg, err)
	case incomingSend:
		x.queueStartAfterSend(c.entity, msg.taken)
		x.sendFailed(c, msg, err)
	default:
		x.queueStart(c.entity)
		if m.from == nil || errors.As(err, new(WrongTypeError)) {
			x.rt.sys.ServiceHandle().DeadLetter(receiverPID(c.entity.key, x.rt.sys), m.from, m.msg, err)
			return
		}
	}
	if m.from != nil {
		own := uint64(0)
		c.out = []output{{to: m.from, fail: err}}
		if c.refused && !errors.Is(err, errUnreadable) {
			if own, err = x.store(c, m, nil); err != nil { // an idempotency key keeps a rejection too
				c.out = []output{{to: m.from, fail: err}}
			}
		}
		x.run.hold(&c.entity.entity, c.level, m, own, c.out)
	}
}

// rollBack returns an entity to its state before a failed message. It has to start again.
func (x *behaviorExecutor) rollBack(c *Context) {
	e := c.entity
	_, stateful := e.Behavior.(Stateful)
	_, sourced := e.Behavior.(Sourced)
	if e.kind.SkipReplayOnRefusal && sourced && !stateful && c.refused && !c.persisted {
		e.started = false
		return
	}
	x.invoker.newBehavior(e)
}
