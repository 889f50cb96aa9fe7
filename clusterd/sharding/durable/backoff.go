package durable

import (
	"maps"
	"time"
)

// A message that fails starts its entity again, and Started may cause that message anew: by a
// timer that is due at once, or by a send. Without a pause the two would take turns for ever,
// each time with a write.

// backoff has the recent failures of an entity.
type backoff struct {
	send   time.Time            // when one for it failed last
	timers map[string]time.Time // by name: when they did
}

func (e *entity) failures() *backoff {
	if e.backoff == nil {
		e.backoff = &backoff{timers: map[string]time.Time{}}
	}
	return e.backoff
}

// timerFailed notes that, and forgets failures whose pause is over.
func (b *backoff) timerFailed(name string, now time.Time) {
	maps.DeleteFunc(b.timers, func(_ string, at time.Time) bool { return now.Sub(at) >= ringAgain })
	b.timers[name] = now
}

// due returns when a timer is due that Started sets for t. Only one that has just failed, and would
// come at once, is put off. To put off the start would not do: any other timer starts the entity too.
func (b *backoff) due(name string, t time.Time) time.Time {
	if now, end := time.Now(), b.timers[name].Add(ringAgain); !t.After(now) && end.After(now) {
		return end
	}
	return t
}

// reviveAfterSend is revive, after a pause if another send has just failed.
func (h *home) reviveAfterSend(e *entity) {
	b, now := e.failures(), time.Now()
	again := now.Sub(b.send) < ringAgain
	if b.send = now; !again || !e.stands() {
		h.revive(e)
		return
	}
	h.renew(e)
	w := &h.waker
	if w.again = append(w.again, e.key); w.next.IsZero() {
		w.next = now.Add(ringAgain)
		h.self.Tell(wake{})
	}
}
