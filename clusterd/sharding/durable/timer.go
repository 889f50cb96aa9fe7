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
// primary again. It is handled at least once, and its removal is stored with its message's changes.
// If the handler returns an error, the error is logged and the changes are undone, but the timer is
// still removed.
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
	if err := c.checkTimerLimits(name); err != nil && !c.home.svc.cfg.without.bounds {
		c.fault = err
		return err
	}
	if e := c.entity; !e.started && e.backoff != nil { // in Started
		t = e.backoff.due(name, t)
	}
	c.home.lastTimerSeq++
	c.setTimer(&durablepb.Timer{
		Name: name, Due: nanos(t), Run: c.home.run, Seq: c.home.lastTimerSeq,
		Type: string(msg.ProtoReflect().Descriptor().FullName()), Data: data,
	})
	return nil
}

// errTimers is the ErrFull of an entity that has all its timers. That may last for ever.
var errTimers = fmt.Errorf("%w: an entity has at most %d timers", ErrFull, maxTimers)

// checkTimerLimits returns an error if setting this timer would exceed the limit of the entity or of its
// shard.
func (c *Context) checkTimerLimits(name string) error {
	rec := c.entity.rec
	if _, old := rec.timer(name); !old && c.home.rep.timerCount() >= maxPending {
		return ErrFull
	}
	if rec.timerCount()+c.timerDelta >= maxTimers && !c.hasTimer(name) {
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
func (c *Context) Cancel(name string) { c.setTimer(&durablepb.Timer{Name: name}) }

// setTimer records that this message sets or cancels a timer. The last call for a name counts.
func (c *Context) setTimer(t *durablepb.Timer) {
	if c.hasTimer(t.GetName()) {
		c.timerDelta--
	}
	if t.GetSeq() != 0 {
		c.timerDelta++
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

// timer is a stored timer. Only its Place changes. It is in its replica's heap, except while it is
// firing.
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

// timerCount returns how many timers an entity has.
func (r *record) timerCount() int {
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

// applyTimers applies the timers that a change sets and cancels.
func (r *record) applyTimers(k key, list []*durablepb.Timer) {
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

// updateTimers updates the heap after a change of an entity. Callers hold the lock.
func (r *replica) updateTimers(before, after *record, names []*durablepb.Timer) {
	if after == nil {
		if before != nil {
			for _, t := range before.timers {
				r.removeTimer(t)
			}
		}
		return
	}
	for _, n := range names {
		if old, ok := before.timer(n.GetName()); ok {
			r.removeTimer(old)
		}
		if t, ok := after.timer(n.GetName()); ok {
			r.timers.Set(t)
		}
	}
}

func (r *replica) removeTimer(t *timer) {
	r.timers.Remove(t)
	delete(r.firing, t)
}

// timerCount returns how many timers the shard has.
func (r *replica) timerCount() int {
	r.mu.RLock()
	defer r.mu.RUnlock()
	return r.timers.Len() + len(r.firing)
}

// popDueTimer takes the first timer out of the heap if it is due. Else it returns when one will be due,
// zero for never.
func (r *replica) popDueTimer(now time.Time) (*timer, time.Time) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.timers.Len() == 0 {
		return nil, time.Time{}
	}
	t := r.timers.First()
	if next := time.Unix(0, t.due); next.After(now) {
		return nil, next
	}
	r.timers.Remove(t)
	r.firing[t] = struct{}{}
	return t, time.Time{}
}

func (r *replica) hasTimerBefore(t time.Time) bool {
	r.mu.RLock()
	defer r.mu.RUnlock()
	return r.timers.Len() > 0 && r.timers.First().due < t.UnixNano()
}

// requeueFiring puts back the timers that have fired and whose removal is not yet applied.
func (r *replica) requeueFiring() {
	r.mu.Lock()
	defer r.mu.Unlock()
	for t := range r.firing { // order: the heap has its own
		r.timers.Set(t)
	}
	clear(r.firing)
}

// timerFired is the message of a timer that is due.
type timerFired struct{ *timer }

const (
	timerBatch        = 100                    // in a row, before other messages have their turn
	retryDelay        = time.Second            // after a timer's message could not be handled
	leasePollInterval = 100 * time.Millisecond // while there is no lease
	maxAlarmDelay     = time.Minute            // somebody may set the clock, or the machine sleep
)

// fireDueTimers fires due timers while there is room, and sets the alarm for the next one.
func (h *home) fireDueTimers(c *actor.Context[any]) {
	if h.run == 0 {
		return
	}
	now := time.Now()
	for n := 0; !h.busy(defaultLane); n++ { // else the shell wakes the home when there is room
		if n == timerBatch {
			h.notify(func(*updates) {}) // go on behind what is in the mailbox
			return
		}
		if !h.MayAct() {
			h.wakeAt(c, now.Add(leasePollInterval))
			return
		}
		if h.timerRetryDue(now) {
			owed := h.unstoredRetries
			h.timerRetryAt, h.parked, h.unstoredRetries = time.Time{}, nil, nil
			h.cannotStart = nil
			h.rep.requeueFiring()
			for _, t := range owed {
				h.fire(t, now)
			}
			continue
		}
		if len(h.parked) > 0 && !h.busy(allLane) {
			t := h.parked[0]
			h.parked = h.parked[1:]
			h.fire(t, now)
			continue
		}
		t, next := h.rep.popDueTimer(now)
		if t == nil {
			h.wakeAt(c, next)
			h.wakeAt(c, h.timerRetryAt)
			return
		}
		h.fire(t, now)
	}
}

// timerRetryDue reports whether to try the failed timers again. Those that were due before the retry go
// first: the failed ones return to the front of the heap, and may take all the time until the next retry.
func (h *home) timerRetryDue(now time.Time) bool {
	return !h.timerRetryAt.IsZero() && !now.Before(h.timerRetryAt) && !h.rep.hasTimerBefore(h.timerRetryAt)
}

// wakeAt sets the alarm, unless it is set for an earlier time.
func (h *home) wakeAt(c *actor.Context[any], at time.Time) {
	if at.IsZero() || !h.alarmAt.IsZero() && !at.Before(h.alarmAt) {
		return
	}
	h.alarmTimer.Stop()
	h.alarmAt, h.alarmTimer = at, c.After(min(max(0, time.Until(at)), maxAlarmDelay), alarm{})
}

// fire handles a timer's message, unless that timer was cancelled or set anew since.
func (h *home) fire(t *timer, now time.Time) {
	k := h.svc.kinds[t.key.kind]
	if k == nil {
		h.svc.log.Warn("message of a timer failed", "kind", t.key.kind, "id", t.key.id, "timer", t.name, "error", errNoKind(t.key.kind))
		return // a program that hosts it comes with another primary
	}
	m := &call{k, t.key.id, timerFired{t}, nil, now, nil}
	if h.busy(k.lane()) {
		if t.renewed {
			h.retryTimerLater(m.msg) // it is not in the heap, and a retry drops what is parked
		} else {
			h.parked = append(h.parked, t)
		}
		return
	}
	if h.cannotStart[t.key] {
		h.retryTimerLater(m.msg)
		return
	}
	e := h.entity(m)
	set, ok := e.rec.timer(t.name)
	if ok = ok && set.run == t.run && set.seq == t.seq; ok && e.fault == nil {
		h.ensureStarted(e, m)
		set, ok = e.rec.timer(t.name) // Started may have cancelled it
		if ok && (t.renewed || set.due > max(t.due, time.Now().UnixNano())) {
			m.msg = timerFired{&timer{key: t.key, name: t.name, due: t.due, run: set.run, seq: set.seq, msg: t.msg, renewed: true}}
		}
	}
	if ok || h.svc.cfg.without.arming {
		h.handle(m)
	}
	if ok && e.fault != nil {
		if h.cannotStart == nil {
			h.cannotStart = map[key]bool{}
		}
		h.cannotStart[t.key] = true
	}
}

// unwrap decodes the message of a timer or a send. It also removes that timer, or marks that send as
// taken, as part of this message's change.
func (c *Context) unwrap(msg any) (any, error) {
	var stored event
	switch m := msg.(type) {
	case timerFired:
		if !m.renewed {
			c.Cancel(m.name)
		}
		stored = m.msg
	case incomingSend:
		c.taken = m.taken
		stored = event{m.GetType(), m.GetData()}
	default:
		return msg, nil
	}
	opened, err := decode(stored)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", errUnreadable, err)
	}
	return opened, nil
}

// retryTimerLater schedules a retry of the timers that could not be handled. It keeps an earlier
// schedule, or a series of failures would put the retry off for ever.
func (h *home) retryTimerLater(msg any) {
	if t, ok := msg.(timerFired); ok && t.renewed {
		h.unstoredRetries = append(h.unstoredRetries, t.timer)
	}
	if h.timerRetryAt.IsZero() {
		h.timerRetryAt = time.Now().Add(retryDelay)
	}
}

// timerFailed ends a timer whose message the behavior has refused. One whose change could not be stored,
// or whose type is unknown, is retried.
func (h *home) timerFailed(c *Context, t timerFired, err error) {
	c.entity.ensureBackoff().timerFailed(t.name, time.Now())
	end := &durablepb.Change{Kind: t.key.kind, Id: t.key.id, Timers: []*durablepb.Timer{{Name: t.name}}}
	if transient(err) || errors.Is(err, errUnreadable) || !t.renewed && h.propose(c.entity, c.level, end) != nil {
		h.retryTimerLater(t)
	}
	h.svc.log.Warn("message of a timer failed", "kind", t.key.kind, "id", t.key.id, "timer", t.name, "error", err)
}

// errUnreadable: this program does not know the type of a stored message.
var errUnreadable = errors.New("durable: a stored message cannot be read")
