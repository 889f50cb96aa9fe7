package actor

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"reflect"
	"strconv"
	"sync"
	"time"

	"github.com/pando-go/pando/actor/internal/actorpb"
)

// Timer is a scheduled message. The zero Timer does nothing.
//
// A timer ends with the behavior that has set it, except in an entity that keeps its state through a move or
// restart. There it continues, and a Timer inside the State of a sharding.Movable still stops it. The doc of
// sharding.Mover has the rules. It cannot be in a message to another node, or stored outside a saved entity's State.
type Timer struct{ t *timer }

// Stop cancels the message, even if it is already queued. Any goroutine may call it. If called from
// outside the actor, the message's handling may already have begun.
func (t Timer) Stop() {
	for next := t.t; next != nil; {
		next = next.stop()
	}
}

// MarshalJSON writes an opaque string that identifies the timer within its entity, or null for the zero Timer.
func (t Timer) MarshalJSON() ([]byte, error) {
	if t.t == nil {
		return []byte("null"), nil
	}
	return strconv.AppendQuote(nil, strconv.FormatUint(t.t.current().identify(), 36)), nil
}

// UnmarshalJSON reverses MarshalJSON. The result stops a timer only if it is part of the state with which an
// entity starts.
func (t *Timer) UnmarshalJSON(data []byte) error {
	var text *string
	if err := json.Unmarshal(data, &text); err != nil || text == nil {
		*t = Timer{}
		return err
	}
	id, err := strconv.ParseUint(*text, 36, 64)
	if err != nil {
		return fmt.Errorf("actor: invalid timer: %w", err)
	}
	t.t = &timer{id: id}
	return nil
}

// timing is what a timer was set with.
type timing struct {
	delay    time.Duration // of After; 0 if it repeats
	interval time.Duration // 0 = once
	idle     bool          // see [Context.Idle]
}

type timer struct {
	owner *timers // nil if it was decoded from a state, and only leads to its successor
	timing

	// These are set only in entities, and are owned by the actor.
	origin   actorpb.Timer_Origin
	marked   bool // see [marker]
	mustMove bool // the next Started is not expected to set it again
	renewing bool // it is in timers.renewals

	mu        sync.Mutex
	msg       any         // nil once stopped, so that a Timer does not keep the message
	laterMsg  any         // if set, replaces msg after the next tick
	post      func()      // queues the message; nil once stopped
	clock     *time.Timer // nil until it is started
	due       time.Time   // of the next tick
	id        uint64      // 0 until a state with its Timer is encoded
	successor *timer      // has taken its place after a move or restart
	queued    bool        // the message waits in the mailbox
	stopped   bool
}

// timers holds the timers of one behavior that may still fire.
type timers struct {
	mu   sync.Mutex
	live map[*timer]struct{}

	// These are owned by the actor. All but muted are for entities.
	muted         bool                     // see [core.skipsTicks]
	restoring     bool                     // Started is running, and there are restored timers
	renewals      []renewal                // the timers that it has set meanwhile
	started       map[reflect.Type]*marker // by the types of the messages that Started has scheduled
	marker        *marker                  // of the running handler; may be nil
	unchecked     timerMover               // the entity, if the running handler has set a timer that must move
	skippedChecks int                      // see [stepsPerCheck]
}

func (s *timers) add(t *timer) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.live[t] = struct{}{}
}

func (s *timers) remove(t *timer) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.live, t)
}

// stop stops all timers when the behavior ends.
func (s *timers) stop() {
	if s == nil {
		return
	}
	s.mu.Lock()
	all := s.live
	s.live = nil
	s.mu.Unlock()
	for t := range all { // order: each is stopped alike
		t.halt()
	}
}

// timers returns the timers of the current behavior.
func (c *core) timers() *timers {
	x := c.extra()
	if x.timers == nil {
		x.timers = &timers{live: map[*timer]struct{}{}}
	}
	return x.timers
}

// newTimer makes a timer that ends with the behavior.
func (c *core) newTimer(every time.Duration, msg any) *timer {
	t := &timer{owner: c.timers(), timing: timing{interval: every}, msg: msg}
	t.owner.add(t)
	return t
}

// newTick makes the timer of After or Every.
func (c *core) newTick(every time.Duration, msg any) *timer {
	t := c.newTimer(every, msg)
	sig := &signal{gen: c.gen, carried: msg, run: func() {
		msg, deliver := t.dequeue()
		if every == 0 {
			t.stop()
		}
		if deliver {
			c.h.(typedHandler).handleAndReplay(t, msg)
		}
	}}
	t.post = func() { c.postUser(sig) }
	return t
}

func (t *timer) start(d time.Duration) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.due = time.Now().Add(d)
	t.clock = time.AfterFunc(d, t.fire)
}

// fire runs on the time.Timer's goroutine. It skips a tick while the last one is still queued, so
// that ticks do not pile up at a slow actor.
func (t *timer) fire() {
	t.mu.Lock()
	post, due := t.post, !t.stopped && !t.queued
	t.queued = t.queued || due
	if t.repeats() && !t.stopped {
		now := time.Now()
		left := t.interval - now.Sub(t.due)%t.interval
		t.due = now.Add(left)
		t.clock.Reset(left)
	}
	t.mu.Unlock()
	if due {
		post()
	}
}

// repeats reports whether the timer is one of Every.
func (t *timer) repeats() bool { return t.interval > 0 && !t.idle }

// stop also forgets it: an actor that sets a timer for each message, and stops
// most of them, must not keep them all.
func (t *timer) stop() (successor *timer) {
	successor = t.halt()
	if t.owner != nil {
		t.owner.remove(t)
	}
	return successor
}

func (t *timer) halt() (successor *timer) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.stopped, t.msg, t.laterMsg, t.post = true, nil, nil, nil
	if t.clock != nil {
		t.clock.Stop()
	}
	return t.successor
}

// dequeue records that the tick has left the mailbox, and reports whether to deliver its message.
func (t *timer) dequeue() (msg any, deliver bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.queued, msg = false, t.msg
	if t.laterMsg != nil {
		t.msg, t.laterMsg = t.laterMsg, nil
	}
	return msg, !t.stopped
}

// current returns the timer, or the one that has taken its place.
func (t *timer) current() *timer {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.successor != nil {
		return t.successor.current()
	}
	return t
}

// identify returns the timer's id. Ids are random, because a state may keep that of a timer that ended in an earlier
// instance.
func (t *timer) identify() uint64 {
	t.mu.Lock()
	defer t.mu.Unlock()
	for t.id == 0 {
		t.id = rand.Uint64()
	}
	return t.id
}

// schedule makes a new timer of the behavior due after d.
func (c *core) schedule(behavior any, t *timer, d time.Duration) Timer {
	if t.interval == 0 {
		t.delay = d
	}
	if entity, ok := behavior.(timerMover); ok {
		c.admitTimer(entity, t)
	}
	if s := t.owner; s.restoring {
		t.due, t.renewing = time.Now().Add(d), true
		s.renewals = append(s.renewals, renewal{t: t, msg: t.msg})
	} else {
		t.start(d)
	}
	return Timer{t}
}
