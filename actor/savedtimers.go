package actor

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"reflect"
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/actor/internal/actorpb"
)

// This file turns the timers of an entity into data, and back. The router of entities finds these methods by type
// assertion, and calls them on the actor's goroutine.
var _ interface {
	HasTimers() bool
	SaveTimers(now time.Time) (data []byte, next time.Time, complete bool)
	RestoreTimers(data []byte, stored bool) (afterStarted func() (lost, unknown []error))
	ResumeTimers()
} = (*core)(nil)

// pendingTimer is a copy of the fields of a timer that may still fire.
type pendingTimer struct {
	t       *timer
	id      uint64
	msg     any
	due     time.Time // of the queued tick, if there is one
	started bool
}

// pendingTimers returns the behavior's timers, earliest first.
func (c *core) pendingTimers() (list []pendingTimer) {
	if c.x == nil || c.x.timers == nil {
		return nil
	}
	s := c.x.timers
	s.mu.Lock()
	live := slices.Collect(maps.Keys(s.live))
	s.mu.Unlock()
	for _, t := range live {
		t.mu.Lock()
		p := pendingTimer{t, t.id, t.msg, t.due, t.clock != nil}
		if t.idle {
			p.due = c.idleDue(t)
		} else if t.queued {
			p.due = t.due.Add(-t.interval)
		}
		if !t.stopped && t != c.x.receiveTimer.timer {
			list = append(list, p)
		}
		t.mu.Unlock()
	}
	slices.SortFunc(list, func(a, b pendingTimer) int { return a.due.Compare(b.due) })
	return list
}

// HasTimers reports whether a timer may still fire.
func (c *core) HasTimers() bool { return len(c.pendingTimers()) > 0 }

// SaveTimers encodes the pending timers relative to now, or returns nil if there are none. Encode the state first,
// which gives ids to the timers that it refers to.
//
// next is when the first of them needs an instance, and complete reports whether all can continue in one.
func (c *core) SaveTimers(now time.Time) (data []byte, next time.Time, complete bool) {
	// If Started saves, the timers that it has set would be stored twice. The next Started sets them again.
	pending := slices.DeleteFunc(c.pendingTimers(), func(p pendingTimer) bool { return p.t.renewing })
	if len(pending) == 0 {
		return nil, next, true
	}
	stray, _ := strayTimers(c.timerMover())
	var list []*actorpb.Timer
	complete = true
	for _, p := range pending {
		r := &actorpb.Timer{
			Id: p.id, Remaining: int64(p.due.Sub(now)), Delay: int64(p.t.delay), Interval: int64(p.t.interval), Idle: p.t.idle,
			Origin: p.t.origin, Marked: p.t.marked,
		}
		if in, ok := stray[p.t]; ok {
			r.Obstacle = in.obstacle()
		}
		var err error
		if m, unknown := p.msg.(unknownMessage); unknown {
			r.Type, r.Message = m.typ, m.data
			if p.due.Before(now) {
				p.due = now.Add(unknownRetry)
			}
		} else if r.Type, r.Message, err = c.encodeOwn(p.msg); err != nil {
			if endsWithInstance(reflect.TypeOf(p.msg)) {
				complete = false
				continue
			}
			r.Obstacle = cmp.Or(r.Obstacle, strings.ToValidUTF8(err.Error(), "?"))
		}
		if list == nil || p.due.Before(next) {
			next = p.due
		}
		list, complete = append(list, r), complete && r.Obstacle == ""
	}
	if list != nil {
		data, _ = proto.Marshal(&actorpb.Timers{SavedAt: now.UnixNano(), Timers: list}) // its strings are valid
	}
	return data, next, complete
}

// timerMover returns the behavior of an entity that has one.
func (c *core) timerMover() timerMover { return c.h.(typedHandler).currentBehavior().(timerMover) }

// unknownMessage is the message of a stored timer that this program cannot decode. The timer does not fire, but is
// saved again for a program that can.
type unknownMessage struct {
	typ  string
	data []byte
}

// unknownRetry is how often such a timer needs an instance once it is overdue, since the program may have changed.
const unknownRetry = 10 * time.Minute

// restoredTimer is a timer between RestoreTimers and the end of Started.
type restoredTimer struct {
	t        *timer
	msg      any // nil unless decoded
	message  messageKey
	decoded  bool
	obstacle string
	unknown  bool // it has an unknownMessage, and obstacle says why
	replaced bool
}

// RestoreTimers makes the timers that SaveTimers has encoded, and connects the handles in the restored state to
// them. It precedes Started. The caller then calls afterStarted, which returns an error for each timer that is
// neither restored nor renewed. The timers do not fire before ResumeTimers.
//
// The time since the save counts, but a clock that is behind that of the other node delays no timer.
//
// stored is set for an entity that stores its timers. It keeps those with an unknown message.
func (c *core) RestoreTimers(data []byte, stored bool) (afterStarted func() (lost, unknown []error)) {
	var saved actorpb.Timers
	if err := proto.Unmarshal(data, &saved); err != nil {
		return func() (lost, unknown []error) { return []error{err}, nil }
	}
	now := time.Now()
	savedAt := now.Add(-max(0, now.Sub(time.Unix(0, saved.GetSavedAt()))))
	var list []*restoredTimer
	byID := map[uint64]*timer{}
	for _, r := range saved.GetTimers() {
		restored := c.restoreTimer(r, stored)
		restored.t.id, restored.t.due = r.GetId(), savedAt.Add(time.Duration(r.GetRemaining()))
		list, byID[r.GetId()] = append(list, restored), restored.t
	}
	if list == nil {
		return func() (lost, unknown []error) { return nil, nil }
	}
	owner, _ := c.timerMover().Behaviors()
	findTimers(owner, inState, func(handle *timer, _ fieldName) {
		if handle.owner == nil {
			handle.successor = byID[handle.id]
		}
	})
	c.timers().restoring = true
	return func() (lost, unknown []error) {
		c.replaceRenewed(list)
		return discardObstructed(list)
	}
}

func (c *core) restoreTimer(r *actorpb.Timer, stored bool) *restoredTimer {
	restored := &restoredTimer{message: messageKey{r.GetType(), string(r.GetMessage())}, obstacle: r.GetObstacle()}
	msg, err := c.decodeOwn(r.GetType(), r.GetMessage())
	if err == nil {
		restored.msg, restored.decoded = msg, true
		restored.message = c.keyOf(msg) // as this version of the program encodes it
	} else if restored.obstacle == "" {
		restored.obstacle, restored.unknown = err.Error(), stored
		if stored {
			msg = unknownMessage{r.GetType(), r.GetMessage()}
		}
	}
	if interval := time.Duration(r.GetInterval()); r.GetIdle() {
		restored.t = c.newIdleTick(interval, msg)
	} else {
		restored.t = c.newTick(interval, msg)
	}
	t := restored.t
	t.delay, t.origin = time.Duration(r.GetDelay()), r.GetOrigin()
	t.marked = r.GetMarked() || t.origin == actorpb.Timer_UNKNOWN && (!restored.decoded || c.isMarkable(reflect.TypeOf(msg)))
	return restored
}

// discardObstructed stops the timers that cannot continue, and describes those that would have fired.
func discardObstructed(list []*restoredTimer) (lost, unknown []error) {
	for _, r := range list {
		if r.obstacle == "" || r.t.isStopped() {
			continue
		}
		if err := fmt.Errorf("message of type %s: %s", r.message.typ, r.obstacle); r.unknown {
			unknown = append(unknown, err)
		} else {
			r.t.stop()
			lost = append(lost, err)
		}
	}
	return lost, unknown
}

// ResumeTimers starts the restored timers. An overdue one fires once, and keeps its phase if it repeats.
func (c *core) ResumeTimers() {
	for _, p := range c.pendingTimers() {
		if _, unknown := p.msg.(unknownMessage); !unknown && !p.started {
			p.t.resumeOrFire()
		}
	}
}

// resumeOrFire fires an overdue timer on this goroutine, so that several keep their order.
func (t *timer) resumeOrFire() {
	if t.resume() {
		t.fire()
	}
}

// resume starts the clock of a timer that has only its due time, and reports whether the caller must fire it.
func (t *timer) resume() (overdue bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	left := time.Until(t.due)
	t.clock = time.AfterFunc(math.MaxInt64, t.fire)
	if left > 0 && !t.stopped {
		t.clock.Reset(left)
	} else {
		t.clock.Stop()
	}
	return left <= 0
}

func (t *timer) isStopped() bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.stopped
}
