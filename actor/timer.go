package actor

import (
	"sync"
	"time"
)

// Timer is a scheduled message. The zero Timer does nothing.
type Timer struct{ t *timer }

// Stop cancels the message, even if it is already queued. Any goroutine may call it. If called from
// outside the actor, the message's handling may already have begun.
func (t Timer) Stop() {
	if t.t != nil {
		t.t.stop()
	}
}

type timer struct {
	owner    *timers
	interval time.Duration // 0 = once

	mu      sync.Mutex
	post    func() // queues the message; nil once stopped, so that a Timer does not keep the message
	clock   *time.Timer
	first   time.Time // when the first tick is due
	queued  bool      // the message waits in the mailbox
	stopped bool
}

// timers holds the timers of one behavior that may still fire.
type timers struct {
	mu   sync.Mutex
	live map[*timer]struct{}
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

// newTimer makes a timer that ends with the behavior.
func (c *core) newTimer(every time.Duration) *timer {
	x := c.extra()
	if x.timers == nil {
		x.timers = &timers{live: map[*timer]struct{}{}}
	}
	t := &timer{owner: x.timers, interval: every}
	t.owner.add(t)
	return t
}

func (t *timer) start(d time.Duration) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.first = time.Now().Add(d)
	t.clock = time.AfterFunc(d, t.fire)
}

// fire runs on the time.Timer's goroutine. It skips a tick while the last one is still queued, so
// that ticks do not pile up at a slow actor.
func (t *timer) fire() {
	t.mu.Lock()
	post, due := t.post, !t.stopped && !t.queued
	t.queued = t.queued || due
	if t.interval > 0 && !t.stopped {
		t.clock.Reset(t.interval - time.Since(t.first)%t.interval)
	}
	t.mu.Unlock()
	if due {
		post()
	}
}

// stop also forgets it: an actor that sets a timer for each message, and stops
// most of them, must not keep them all.
func (t *timer) stop() {
	t.halt()
	t.owner.remove(t)
}

func (t *timer) halt() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.stopped, t.post = true, nil
	t.clock.Stop()
}

// dequeue records that the tick has left the mailbox, and reports whether to deliver it.
func (t *timer) dequeue() bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.queued = false
	return !t.stopped
}

func (c *cell[M]) schedule(d, every time.Duration, m M) Timer {
	t := c.core.newTimer(every)
	sig := &signal{gen: c.core.gen, carried: m, run: func() {
		deliver := t.dequeue()
		if every == 0 {
			t.stop()
		}
		if deliver {
			c.handleAndReplay(m)
		}
	}}
	t.post = func() { c.core.postUser(sig) }
	t.start(d)
	return Timer{t}
}
