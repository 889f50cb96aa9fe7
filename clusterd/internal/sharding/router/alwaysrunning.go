package router

import (
	"time"

	"github.com/pando-go/pando/clusterd/slots"
)

// Some entities start as soon as their slot arrives, without a message. If one stops, it is restarted:
// immediately if a message is waiting, and otherwise after a backoff.

const (
	maxBackoff        = 10 * time.Second // the longest delay before a restart without a message
	backoffResetAfter = time.Minute      // running this long resets the backoff
)

// alwaysRunning is the restart state of an entity that always runs here.
type alwaysRunning struct {
	startedAt time.Time // when it was started last
	backoff   time.Duration
	restartAt time.Time // when to start it without a message
}

// bySlot groups ids by their slots.
func bySlot(ids []string) map[uint16][]string {
	by := map[uint16][]string{}
	for _, id := range ids {
		by[slots.Of(id)] = append(by[slots.Of(id)], id)
	}
	return by
}

// markAlwaysRunning creates the queues of a slot's entities that always run. Callers hold the lock.
func (t *Tokens) markAlwaysRunning(s *slot) {
	for _, id := range s.host.always[s.slot] {
		q := s.queue(id)
		q.alwaysRuns = new(alwaysRunning)
		t.updateQueue(q)
	}
}

// unmarkAlwaysRunning ends the restarts of those entities. Callers hold the lock.
func (s *slot) unmarkAlwaysRunning() {
	if s.host == nil {
		return
	}
	for _, id := range s.host.always[s.slot] {
		if q := s.queues[id]; q != nil {
			q.alwaysRuns = nil
		}
	}
}

// restartDue reports whether an entity must be started although it has no messages. Callers hold the lock.
func (q *queue) restartDue() bool {
	return q.alwaysRuns != nil && !time.Now().Before(q.alwaysRuns.restartAt)
}

// scheduleRestart plans the next start of an entity that always runs and has ended. Callers hold
// the lock.
func (t *Tokens) scheduleRestart(q *queue) {
	s, now := q.alwaysRuns, time.Now()
	if s == nil {
		return
	}
	s.backoff = min(max(2*s.backoff, minBackoff), maxBackoff)
	if now.Sub(s.startedAt) >= backoffResetAfter {
		s.backoff = minBackoff
	}
	s.restartAt = now.Add(s.backoff)
	t.drainAfter(q, s.backoff)
}
