package actor

import (
	"reflect"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"
)

// An entity's Started runs after each move and restart, and may set timers that were restored too. Each timer that it
// sets therefore replaces at most one restored timer.

// messageKey is equal for equal messages. Values would not be, since refs and times change when they travel.
type messageKey struct{ typ, content string }

func (c *core) keyOf(msg any) messageKey {
	typ, content, _ := c.encodeOwn(msg) // the type alone identifies a message that cannot travel
	if m, ok := msg.(proto.Message); ok {
		content, _ = proto.MarshalOptions{Deterministic: true}.Marshal(m)
	}
	return messageKey{typ, string(content)}
}

// likeness is a way to recognize the restored timer that a new one renews. Their messages always have one type.
type likeness struct {
	content  bool // the messages are equal
	stopped  bool // Started has stopped the restored timer
	interval bool // the timers repeat alike
}

// likenesses are in the order of preference.
var likenesses = [...]likeness{
	{content: true, stopped: true}, {content: true, interval: true}, {content: true},
	{stopped: true}, {interval: true}, {},
}

type timerKey struct {
	message  messageKey
	interval time.Duration
	idle     bool
}

func (l likeness) key(t *timer, message messageKey) timerKey {
	key := timerKey{message: messageKey{typ: message.typ}}
	if l.content {
		key.message = message
	}
	if l.interval {
		key.interval, key.idle = t.interval, t.idle
	}
	return key
}

// renewal is a timer that Started has set.
type renewal struct {
	t       *timer
	message messageKey
	byType  bool // the type of its message is enough to recognize it
}

// replaceRenewed stops the restored timers that Started has set again.
func (c *core) replaceRenewed(restored []*restoredTimer) {
	var renewals []renewal
	for _, p := range c.pendingTimers() {
		if p.started {
			typ := reflect.TypeOf(p.msg)
			renewals = append(renewals, renewal{p.t, c.keyOf(p.msg), !isBasic(typ) && typ != c.h.(typedHandler).messageType()})
		}
	}
	for _, l := range likenesses {
		if len(renewals) > 0 {
			renewals = l.replace(restored, renewals)
		}
	}
}

// replace pairs restored timers with renewals, and returns the renewals that are left.
func (l likeness) replace(restored []*restoredTimer, renewals []renewal) []renewal {
	candidates := map[timerKey][]*restoredTimer{}
	for _, r := range restored {
		if key := l.key(r.t, r.message); !r.replaced && (!l.stopped || r.t.isStopped()) {
			candidates[key] = append(candidates[key], r)
		}
	}
	return slices.DeleteFunc(renewals, func(n renewal) bool {
		key := l.key(n.t, n.message)
		list := candidates[key]
		if len(list) == 0 || !l.content && !n.byType {
			return false
		}
		old := list[0]
		old.replaced, candidates[key] = true, list[1:]
		if old.keepsDue && !old.t.isStopped() && (l.content || l.interval && n.t.interval > 0) {
			n.t.advance(old.t.due)
		}
		old.t.yieldTo(n.t)
		return true
	})
}

// advance makes a running timer due earlier. Like a restored one, it then waits for ResumeTimers.
func (t *timer) advance(due time.Time) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if due.Before(t.due) && !t.queued && t.clock.Stop() {
		t.due, t.clock = due, nil
	}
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

// isBasic reports whether t is a predeclared type or []byte, whose name says nothing about a message's meaning.
func isBasic(t reflect.Type) bool {
	return t == nil || t.PkgPath() == "" && t.Name() != "" || t == reflect.TypeFor[[]byte]()
}
