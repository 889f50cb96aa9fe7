package durable

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"google.golang.org/protobuf/proto"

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
// If the handler fails, the error is logged, its changes are undone, and the timer is removed
// unless the kind has RetryTimers. A timer that is due when a message for its entity arrives gets
// one attempt before that message.
//
// An entity has one timer of each name: a new one replaces the old one. Delete removes them all.
// In [Starter.Started], At does not replace a timer that is due. That timer fires first, and the new
// one then takes its place; if the new one is due as well, only the old one fires. To discard a
// due timer, call [Context.Cancel] first.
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
	c.removeSuccessor(name)
	switch e := c.entity; {
	case e.started: // the other cases are in Started
	case c.hasDueTimer(name):
		if !t.After(time.Now()) {
			return nil
		}
		name += successorSuffix
	case e.backoff != nil:
		t = e.backoff.due(name, t)
	}
	c.home.lastTimerSeq++
	c.setTimer(&durablepb.Timer{
		Name: name, Due: nanos(t), Run: c.home.run, Seq: c.home.lastTimerSeq,
		Type: string(msg.ProtoReflect().Descriptor().FullName()), Data: data,
	})
	return nil
}

// successorSuffix marks the name of a timer that Started has set while one of that name was due. Both
// are stored, so a crash loses neither. The commit that removes the due timer gives its name to the
// successor. A successor is otherwise an ordinary timer, which earlier releases read and fire.
const successorSuffix = "\x00next"

func isSuccessor(name string) bool { return strings.HasSuffix(name, successorSuffix) }

// publicName returns the name that the behavior has given to the timer.
func (t *timer) publicName() string { return strings.TrimSuffix(t.name, successorSuffix) }

// hasDueTimer reports whether a stored timer is due, and this message has not changed it.
func (c *Context) hasDueTimer(name string) bool {
	t, ok := c.entity.rec.timer(name)
	return ok && t.due <= time.Now().UnixNano() &&
		!slices.ContainsFunc(c.timers, func(o *durablepb.Timer) bool { return o.GetName() == name })
}

// endTimer returns the changes that remove a timer after it has fired, and promote its successor.
func (r *record) endTimer(name string) []*durablepb.Timer {
	next, ok := r.timer(name + successorSuffix)
	if !ok {
		return []*durablepb.Timer{{Name: name}}
	}
	promoted := next.message()
	promoted.Name = name
	return []*durablepb.Timer{promoted, {Name: next.name}}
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
	if n := rec.timerCount() + c.timerDelta; n >= maxTimers && !c.hasTimer(name) && n-rec.successorCount() >= maxTimers {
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
func (c *Context) Cancel(name string) {
	c.setTimer(&durablepb.Timer{Name: name})
	c.removeSuccessor(name)
}

// removeSuccessor cancels a timer's successor. Outside Started only a stored one can exist.
func (c *Context) removeSuccessor(name string) {
	if _, stored := c.entity.rec.timer(name + successorSuffix); stored || !c.entity.started {
		c.setTimer(&durablepb.Timer{Name: name + successorSuffix})
	}
}

// setTimer records that this message sets or cancels a timer. The last call for a name counts.
func (c *Context) setTimer(t *durablepb.Timer) {
	counts := !isSuccessor(t.GetName())
	if counts && c.hasTimer(t.GetName()) {
		c.timerDelta--
	}
	if counts && t.GetSeq() != 0 {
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

// successorCount returns how many of them are successors, which do not count toward maxTimers.
func (r *record) successorCount() (n int) {
	for i := range r.timerCount() {
		if isSuccessor(r.timers[i].name) {
			n++
		}
	}
	return n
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
