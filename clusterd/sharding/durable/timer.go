package durable

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"time"
	"unicode/utf8"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/internal/pqueue"
	"github.com/pando-go/pando/clusterd/sharding/durable/internal/durablepb"
)

// Bounds of timers.
const (
	maxTimers  = 1000 // of one entity
	maxPending = 1 << 20
	maxName    = 512 // bytes
)

// After has the entity handle msg when d has passed, as [Context.At] does.
func (c *Context) After(d time.Duration, name string, msg proto.Message) error {
	return c.At(time.Now().Add(d), name, msg)
}

// At has the entity handle msg, one of the messages of its kind, at a time by its
// primary's clock. The timer is stored with what this message changes: it outlives its
// node, and one that is due while nothing runs is handled as soon as the shard has a
// primary again. It is handled at least once, and its end is stored with what its message
// changed. What that returns as an error is logged, and undone as for other messages; the
// timer ends all the same.
//
// An entity has one timer of each name: a new one takes the place of the old one. Delete
// removes them all. If a timer starts its entity, and [Starter] sets that name for later, the
// due message still comes, unless the primary is lost just then.
//
// Errors: [ErrNotFinalized]; [ErrFull] with 1000 timers of the entity, or a million of
// its shard, and then this message is undone; one for a message that cannot be stored.
func (c *Context) At(t time.Time, name string, msg proto.Message) error {
	switch {
	case c.home.svc.shell.protocol.Load() < storesTimers:
		return ErrNotFinalized
	case len(name) > maxName || !utf8.ValidString(name):
		return fmt.Errorf("durable: the name of a timer has at most %d bytes of UTF-8", maxName)
	case msg == nil || !c.entity.accepts(msg):
		return fmt.Errorf("durable: timer: kind %s does not accept %T", c.Kind(), msg)
	}
	data, err := proto.Marshal(msg)
	if err != nil {
		return fmt.Errorf("durable: timer: %w", err)
	}
	if err := c.roomFor(name); err != nil && !c.home.svc.cfg.without.bounds {
		c.fault = err
		return err
	}
	if e := c.entity; !e.up && e.backoff != nil { // in Started
		t = e.backoff.due(name, t)
	}
	c.home.armed++
	c.arm(&durablepb.Timer{
		Name: name, Due: nanos(t), Run: c.home.run, Seq: c.home.armed,
		Type: string(msg.ProtoReflect().Descriptor().FullName()), Data: data,
	})
	return nil
}

// errTimers is the ErrFull of an entity that has all its timers. That may last for ever.
var errTimers = fmt.Errorf("%w: an entity has at most %d timers", ErrFull, maxTimers)

// roomFor tells why the entity may not have a timer of a name, beside those that this message
// leaves it; nil if it may.
func (c *Context) roomFor(name string) error {
	rec := c.entity.rec
	if _, old := rec.timer(name); !old && c.home.rep.pending() >= maxPending {
		return ErrFull
	}
	if rec.pending()+c.moreTimers >= maxTimers && !c.hasTimer(name) {
		return errTimers
	}
	return nil
}

// hasTimer tells whether this message so far leaves the entity a timer of a name.
func (c *Context) hasTimer(name string) bool {
	for _, t := range c.timers {
		if t.GetName() == name {
			return t.GetSeq() != 0
		}
	}
	_, stored := c.entity.rec.timer(name)
	return stored
}

// nanos is a time as it is stored: the nearest that can be.
func nanos(t time.Time) int64 {
	if last := time.Unix(0, math.MaxInt64); t.After(last) {
		return math.MaxInt64
	}
	if t.Before(time.Unix(0, 0)) {
		return 0
	}
	return t.UnixNano()
}

// Cancel removes the timer of a name, if there is one. Its message does not come any more.
func (c *Context) Cancel(name string) { c.arm(&durablepb.Timer{Name: name}) }

// arm notes the last word of this message on a name.
func (c *Context) arm(t *durablepb.Timer) {
	if c.hasTimer(t.GetName()) {
		c.moreTimers--
	}
	if t.GetSeq() != 0 {
		c.moreTimers++
	}
	c.timers = slices.DeleteFunc(c.timers, func(o *durablepb.Timer) bool { return o.GetName() == t.GetName() })
	if _, known := c.entity.rec.timer(t.GetName()); known || t.GetSeq() != 0 {
		c.timers = append(c.timers, t)
	}
}

// ErrNotFinalized: the cluster may still go back to a release that could not read what
// this would store: see clusterd.Node.FinalizeUpgrade. Matches ErrNotDone.
var ErrNotFinalized = fmt.Errorf("%w: timers and messages to others need clusterd.Config.FinalizeUpgrades, or pandoctl finalize once", ErrNotDone)

// storesTimers is the version of the protocol that stores timers.
const storesTimers = 2

// timer is a stored one. But for its place it never changes. It is in the clock of its
// replica, but while its message is being handled.
type timer struct {
	pqueue.Place
	key      key
	name     string
	due      int64
	run, seq uint64 // tell it from others of this name
	msg      event

	// renewed marks one that is not stored: its message was due when Started set its name for later.
	// It has the run and seq of that later timer, which does not end with this message.
	renewed bool
}

func newTimer(k key, t *durablepb.Timer) *timer {
	return &timer{key: k, name: t.GetName(), due: t.GetDue(), run: t.GetRun(), seq: t.GetSeq(), msg: event{t.GetType(), t.GetData()}}
}

func (t *timer) message() *durablepb.Timer {
	return &durablepb.Timer{Name: t.name, Due: t.due, Run: t.run, Seq: t.seq, Type: t.msg.kind, Data: t.msg.data}
}

func (t *timer) size() int { return len(t.name) + len(t.msg.kind) + len(t.msg.data) + timerCost }

const timerCost = 128 // of a timer beside its texts

// pending returns how many timers an entity has.
func (r *record) pending() int {
	if r == nil {
		return 0
	}
	return len(r.timers)
}

// timer returns the one of a name.
func (r *record) timer(name string) (*timer, bool) {
	if r == nil {
		return nil, false
	}
	i, ok := slices.BinarySearchFunc(r.timers, name, func(t *timer, name string) int { return cmp.Compare(t.name, name) })
	if !ok {
		return nil, false
	}
	return r.timers[i], true
}

// arm takes over what a change says of timers.
func (r *record) arm(k key, list []*durablepb.Timer) {
	r.timers = slices.Clone(r.timers)
	for _, t := range list {
		i, known := slices.BinarySearchFunc(r.timers, t.GetName(), func(t *timer, name string) int { return cmp.Compare(t.name, name) })
		switch {
		case t.GetSeq() == 0 && known:
			r.timers = slices.Delete(r.timers, i, i+1)
		case t.GetSeq() == 0:
		case known:
			r.timers[i] = newTimer(k, t)
		default:
			r.timers = slices.Insert(r.timers, i, newTimer(k, t))
		}
	}
}

// Before is the order in which timers are due: those of one moment as they were set.
func (t *timer) Before(o *timer) bool {
	return cmp.Or(cmp.Compare(t.due, o.due), cmp.Compare(t.run, o.run), cmp.Compare(t.seq, o.seq)) < 0
}

// wind follows the change of an entity's timers. Callers hold the lock.
func (r *replica) wind(before, after *record, names []*durablepb.Timer) {
	if after == nil {
		if before != nil {
			for _, t := range before.timers {
				r.unwind(t)
			}
		}
		return
	}
	for _, n := range names {
		if old, ok := before.timer(n.GetName()); ok {
			r.unwind(old)
		}
		if t, ok := after.timer(n.GetName()); ok {
			r.clock.Set(t)
		}
	}
}

func (r *replica) unwind(t *timer) {
	r.clock.Remove(t)
	delete(r.rung, t)
}

// pending returns how many timers the shard has.
func (r *replica) pending() int {
	r.mu.RLock()
	defer r.mu.RUnlock()
	return r.clock.Len() + len(r.rung)
}

// ring takes the next timer out of the clock if it is due; else it returns when one will
// be, zero for never.
func (r *replica) ring(now time.Time) (*timer, time.Time) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.clock.Len() == 0 {
		return nil, time.Time{}
	}
	t := r.clock.First()
	if next := time.Unix(0, t.due); next.After(now) {
		return nil, next
	}
	r.clock.Remove(t)
	r.rung[t] = struct{}{}
	return t, time.Time{}
}

// rewind puts back the timers that rang and whose end is not in the shard's state.
func (r *replica) rewind() {
	r.mu.Lock()
	defer r.mu.Unlock()
	for t := range r.rung { // order: the clock has its own
		r.clock.Set(t)
	}
	clear(r.rung)
}

// fire is the message of a timer that is due.
type fire struct{ *timer }

const (
	ringAgain = time.Second            // after a timer's message could not be handled
	ringSoon  = 100 * time.Millisecond // while there is no lease
	lookAgain = time.Minute            // at what is due later: somebody may set the clock, or the machine sleep
)

// watchClock handles what is due, as far as there is room, and sees to it that this home
// is woken for the next.
func (h *home) watchClock(c *actor.Context[any]) {
	if h.run == 0 {
		return
	}
	now := time.Now()
	for !h.busy(ordinary) { // else there is news when there is room
		if !h.MayAct() {
			h.wakeAt(c, now.Add(ringSoon))
			return
		}
		if !h.again.IsZero() && !now.Before(h.again) {
			owed := h.owed
			h.again, h.parked, h.owed = time.Time{}, nil, nil
			h.rep.rewind()
			for _, t := range owed {
				h.fire(t, now)
			}
			continue
		}
		if len(h.parked) > 0 && !h.busy(strict) {
			t := h.parked[0]
			h.parked = h.parked[1:]
			h.fire(t, now)
			continue
		}
		t, next := h.rep.ring(now)
		if t == nil {
			h.wakeAt(c, next)
			h.wakeAt(c, h.again)
			return
		}
		h.fire(t, now)
	}
}

// wakeAt has an alarm come at a time or before, unless an earlier one does.
func (h *home) wakeAt(c *actor.Context[any], at time.Time) {
	if at.IsZero() || !h.alarm.IsZero() && !at.Before(h.alarm) {
		return
	}
	h.bell.Stop()
	h.alarm, h.bell = at, c.After(min(max(0, time.Until(at)), lookAgain), alarm{})
}

// fire handles a timer's message, unless that timer was cancelled or set anew since.
func (h *home) fire(t *timer, now time.Time) {
	k := h.svc.kinds[t.key.kind]
	if k == nil {
		h.svc.log.Warn("message of a timer failed", "kind", t.key.kind, "id", t.key.id, "timer", t.name, "error", errNoKind(t.key.kind))
		return // a program that hosts it comes with another primary
	}
	m := &call{k, t.key.id, fire{t}, nil, now, nil}
	if h.busy(k.lane()) {
		if t.renewed {
			h.ringLater(m.msg) // what is parked is forgotten when the clock is rewound
		} else {
			h.parked = append(h.parked, t)
		}
		return
	}
	e := h.entity(m)
	set, ok := e.rec.timer(t.name)
	if ok = ok && set.run == t.run && set.seq == t.seq; ok && e.fault == nil {
		h.prepare(e, m)
		set, ok = e.rec.timer(t.name) // Started may have cancelled it
		if ok && (t.renewed || set.due > max(t.due, time.Now().UnixNano())) {
			m.msg = fire{&timer{key: t.key, name: t.name, due: t.due, run: set.run, seq: set.seq, msg: t.msg, renewed: true}}
		}
	}
	if ok || h.svc.cfg.without.arming {
		h.handle(m)
	}
}

// open returns the behavior's message in one that a shard's state has brought, and has the
// context end what brought it.
func (c *Context) open(msg any) (any, error) {
	var stored event
	switch m := msg.(type) {
	case fire:
		if !m.renewed {
			c.Cancel(m.name)
		}
		stored = m.msg
	case parcel:
		c.taken = m.taken
		stored = event{m.GetType(), m.GetData()}
	default:
		return msg, nil
	}
	opened, err := decode(stored)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", errUnread, err)
	}
	return opened, nil
}

// ringLater has the timers tried again whose messages could not be handled, as msg could not. A
// time that is set stays, or failures in a row would put it off for ever.
func (h *home) ringLater(msg any) {
	if t, ok := msg.(fire); ok && t.renewed {
		h.owed = append(h.owed, t.timer)
	}
	if h.again.IsZero() {
		h.again = time.Now().Add(ringAgain)
	}
}

// missed is called when a timer's message has failed. What the behavior refused is over;
// what could not be stored, or not be read yet, comes again.
func (h *home) missed(c *Context, t fire, err error) {
	c.entity.failures().timerFailed(t.name, time.Now())
	end := &durablepb.Change{Kind: t.key.kind, Id: t.key.id, Timers: []*durablepb.Timer{{Name: t.name}}}
	if transient(err) || errors.Is(err, errUnread) || !t.renewed && h.propose(c.entity, c.level, end) != nil {
		h.ringLater(t)
	}
	h.svc.log.Warn("message of a timer failed", "kind", t.key.kind, "id", t.key.id, "timer", t.name, "error", err)
}

// errUnread: this program does not know the type of a stored message.
var errUnread = errors.New("durable: a stored message cannot be read")
