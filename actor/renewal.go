package actor

import (
	"cmp"
	"reflect"
	"slices"
	"time"

	"github.com/pando-go/pando/actor/internal/actorpb"
)

// An entity's Started runs after each move and restart, and may set timers that were restored too. Each timer that it
// sets therefore replaces at most one restored timer. The doc of sharding.Mover has the rules.

// marker marks the only timer of one type that Started sets, or the handler of a marked timer and its callbacks. The
// next Started recognizes that timer even if it computes other numbers or times for the message.
type marker struct {
	typ  reflect.Type
	last *timer
}

func (m *marker) mark(t *timer) {
	t.marked = m.last == nil || m.last.marked && m.last.isStopped()
	if m.last != nil {
		m.last.marked = false
	}
	m.last = t
}

// recordOrigin notes who sets a new timer of an entity.
func (c *core) recordOrigin(t *timer, inStarted bool) {
	s, typ := t.owner, reflect.TypeOf(t.msg)
	m := s.marker
	if t.origin = actorpb.Timer_HANDLER; inStarted {
		if s.started == nil {
			s.started = map[reflect.Type]*marker{}
		}
		if s.started[typ] == nil {
			s.started[typ] = &marker{typ: typ}
		}
		t.origin, m = actorpb.Timer_STARTED, s.started[typ]
	}
	if m != nil && m.typ == typ && c.isMarkable(typ) {
		m.mark(t)
	}
}

// isMarkable reports whether a type says what a message means. Predeclared types, []byte and the type of all of the
// actor's messages do not.
func (c *core) isMarkable(t reflect.Type) bool {
	isBasic := t == nil || t.PkgPath() == "" && t.Name() != "" || t == reflect.TypeFor[[]byte]()
	return !isBasic && t != c.h.(typedHandler).messageType()
}

// currentMarker returns nil unless the actor is handling a marked timer, or a callback of its handler.
func (c *core) currentMarker() *marker {
	if c.x == nil || c.x.timers == nil {
		return nil
	}
	return c.x.timers.marker
}

// withMarker runs a handler whose timers m marks. m may be nil.
func (c *core) withMarker(m *marker, handler func()) {
	if s := c.x.timers; m != nil && s != nil {
		s.marker = m
		defer func() { s.marker = nil }()
	}
	handler()
}

// renewal is a timer that Started has set. Its clock does not run yet.
type renewal struct {
	t       *timer
	msg     any
	message messageKey
}

// replaceRenewed stops the restored timers that Started has set again. It starts the new timers, except those that
// have taken over a due time, which wait for ResumeTimers.
func (c *core) replaceRenewed(restored []*restoredTimer) {
	s := c.timers()
	renewals := s.renewals
	s.restoring, s.renewals = false, nil
	for i, n := range renewals {
		n.t.renewing, renewals[i].message = false, c.keyOf(n.msg)
	}
	renewals = slices.DeleteFunc(renewals, func(n renewal) bool { return n.t.isStopped() })
	slices.SortStableFunc(restored, func(a, b *restoredTimer) int { return cmp.Compare(a.rank(), b.rank()) })

	renewals = replace(restored, renewals, func(_ any, key messageKey) messageKey { return key })
	marked := slices.DeleteFunc(slices.Clone(restored), func(r *restoredTimer) bool { return !r.t.marked })
	renewals = replace(marked, renewals, c.keyWithoutNumbers)
	marked = slices.DeleteFunc(marked, func(r *restoredTimer) bool { return r.decoded })
	renewals = replace(marked, renewals, c.keyOfType)

	for _, n := range renewals {
		n.t.resumeOrFire()
	}
}

// The ranks order the restored timers that a new one could replace.
const (
	rankStopped   = iota // Started has stopped it
	rankStarted          // the previous Started has set it
	rankOther            // a handler has set it, or its origin is unknown
	rankRepeating        // an unrelated handler's Every or Idle, which a single message cannot stand for
)

func (r *restoredTimer) rank() int {
	switch {
	case r.t.isStopped():
		return rankStopped
	case r.t.origin == actorpb.Timer_STARTED:
		return rankStarted
	case r.t.interval == 0 || r.t.marked || r.t.origin == actorpb.Timer_UNKNOWN:
		return rankOther
	}
	return rankRepeating
}

// replace pairs restored timers with the renewals whose messages have the same identity, first those with the same
// timing. It returns the renewals that are left.
func replace(restored []*restoredTimer, renewals []renewal, identity func(any, messageKey) messageKey) []renewal {
	if len(restored) == 0 || len(renewals) == 0 {
		return renewals
	}
	type key struct {
		message messageKey
		timing  timing
	}
	for _, byTiming := range [...]bool{true, false} {
		keyOf := func(t *timer, msg any, message messageKey) key {
			if byTiming {
				return key{identity(msg, message), t.timing}
			}
			return key{message: identity(msg, message)}
		}
		candidates := map[key][]*restoredTimer{}
		for _, r := range restored {
			if !r.replaced {
				k := keyOf(r.t, r.msg, r.message)
				candidates[k] = append(candidates[k], r)
			}
		}
		renewals = slices.DeleteFunc(renewals, func(n renewal) bool {
			k := keyOf(n.t, n.msg, n.message)
			list := candidates[k]
			if len(list) == 0 || n.t.interval == 0 && list[0].rank() == rankRepeating {
				return false
			}
			list[0].replaced, candidates[k] = true, list[1:]
			if list[0].t.isStopped() || !n.inheritTime(list[0]) {
				n.t.resumeOrFire()
			}
			list[0].t.yieldTo(n.t)
			return true
		})
	}
	return renewals
}

// inheritTime gives the new timer the due time of the one that it replaces, and reports whether the rules say so.
func (n renewal) inheritTime(old *restoredTimer) bool {
	t, due, now := n.t, old.t.due, time.Now()
	t.mu.Lock()
	defer t.mu.Unlock()
	isUnknown := old.t.origin == actorpb.Timer_UNKNOWN
	sameTiming := t.timing == old.t.timing && (!isUnknown || t.interval > 0)
	switch {
	case t.stopped:
		return false
	case !due.After(now) && (old.decoded || old.t.marked): // without its message, only the mark says that it is the same
		if old.decoded && old.message != n.message {
			t.msg, t.laterMsg, t.marked = old.msg, t.msg, true
		}
		if t.repeats() && !sameTiming {
			due = now // the new period applies from now
		}
	case sameTiming, isUnknown && old.message == n.message && due.Before(t.due):
	default:
		return false
	}
	t.due = due
	return true
}

// yieldTo stops the timer, and makes its handles stop the successor, unless they have been used already.
func (t *timer) yieldTo(successor *timer) {
	t.mu.Lock()
	if !t.stopped {
		t.successor = successor
	}
	t.mu.Unlock()
	t.stop()
}
