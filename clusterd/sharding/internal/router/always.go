package router

import (
	"time"

	"github.com/pando-go/pando/clusterd/slots"
)

// Some entities run without a message, from the moment at which their slot is here. One
// that ends is started again: at once if a message waits, else after a pause that grows.

const (
	mostPause = 10 * time.Second // between two starts that nobody asked for
	steady    = time.Minute      // after a run of so long the pauses begin anew
)

// standing is what a queue knows of an entity that always runs here.
type standing struct {
	began time.Time // when it was started last
	pause time.Duration
	next  time.Time // when to start it without a message
}

// bySlot sorts ids by their slots.
func bySlot(ids []string) map[uint16][]string {
	by := map[uint16][]string{}
	for _, id := range ids {
		by[slots.Of(id)] = append(by[slots.Of(id)], id)
	}
	return by
}

// stand begins to keep the entities of a slot that always run. Callers hold the lock.
func (t *Tokens) stand(s *slot) {
	for _, id := range s.host.always[s.slot] {
		q := s.queue(id)
		q.standing = new(standing)
		t.tidy(q)
	}
}

// dismiss ends that. Callers hold the lock.
func (s *slot) dismiss() {
	if s.host == nil {
		return
	}
	for _, id := range s.host.always[s.slot] {
		if q := s.queues[id]; q != nil {
			q.standing = nil
		}
	}
}

// due tells whether an entity is to run though nothing waits for it. Callers hold the lock.
func (q *queue) due() bool { return q.standing != nil && !time.Now().Before(q.standing.next) }

// restart plans the next start of an entity that always runs and has ended. Callers hold
// the lock.
func (t *Tokens) restart(q *queue) {
	s, now := q.standing, time.Now()
	if s == nil {
		return
	}
	if s.pause = min(max(2*s.pause, firstPause), mostPause); now.Sub(s.began) >= steady {
		s.pause = firstPause
	}
	s.next = now.Add(s.pause)
	t.pumpAfter(q, s.pause)
}
