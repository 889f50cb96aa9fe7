package router

import (
	"sync/atomic"
	"time"
)

// The watchdog logs slow handlers, growing queues and shed load. It compares periodic samples of all
// entities, so that handling a message need not read the clock.

const (
	// WatchInterval is the time between two samples of a queue.
	WatchInterval = 5 * time.Second
	// watchIntervalPerEntity lengthens the interval above 100,000 entities, which bounds the cost.
	watchIntervalPerEntity = 50 * time.Microsecond
	// minLoggedQueue is the length from which a queue's growth is of interest.
	minLoggedQueue = 100
)

type watchdog struct {
	nextAt    time.Time // owned by the node's goroutine
	scanning  atomic.Bool
	watchlist atomic.Pointer[watchlist]

	// Owned by the running scan.
	samples map[*entity]sample // of the entities that were busy or had a long queue
	shed    map[string]Shed    // by kind, as last logged
}

// QueueSample is the state of a queue at one scan.
type QueueSample struct {
	At     time.Time
	Calls  uint32 // the number of messages that have been handled; it may wrap around
	Queued int    // the number of messages that wait

	loggedQueued int // the length at the last warning
}

// KeepsGrowing compares a sample with the previous one, and reports whether to log the queue. A queue is
// logged whenever it has doubled, unless it takes less than a second to handle.
func (s *QueueSample) KeepsGrowing(previous QueueSample) bool {
	if previous.Queued < minLoggedQueue {
		return false
	}
	perSecond := float64(s.Calls-previous.Calls) / s.At.Sub(previous.At).Seconds()
	growing := s.Queued > max(previous.Queued, 2*previous.loggedQueued) && float64(s.Queued) > perSecond
	s.loggedQueued = previous.loggedQueued
	if growing {
		s.loggedQueued = s.Queued
	}
	return growing
}

// sample is the state of an entity at one scan.
type sample struct {
	QueueSample
	inCall     bool
	callSeenAt time.Time // the first scan that saw the running call
	loggedCall bool      // the running call has been logged
}

// follow compares a sample with the previous one and reports what to log. A call is logged once.
func (s *sample) follow(previous sample) (slow, growing bool) {
	s.loggedCall = s.inCall && previous.inCall && s.Calls == previous.Calls
	if s.loggedCall {
		s.callSeenAt = previous.callSeenAt
	}
	return s.loggedCall && !previous.loggedCall, s.KeepsGrowing(previous.QueueSample)
}

// Watch runs the watchdog if it is due, and returns when to call it again.
func (t *Tokens) Watch(now time.Time) time.Time {
	w := &t.watchdog
	if !now.Before(w.nextAt) {
		w.nextAt = now.Add(max(WatchInterval, time.Duration(t.Running.Load())*watchIntervalPerEntity))
		t.runInBackground(&w.scanning, func() {
			t.logSlowEntities(now)
			t.logShedLoad()
			t.failedStarts.count() // in case nobody asks for findings
		})
	}
	return w.nextAt
}

func (t *Tokens) logSlowEntities(now time.Time) {
	samples, queued := t.sampleEntities(now)
	for e, s := range samples { // order: it affects only the log
		previous, q := t.watchdog.samples[e], e.queue
		slow, growing := s.follow(previous)
		if slow {
			t.log.Warn("entity handler is slow", "kind", q.slot.kind, "id", q.id, "at_least", now.Sub(previous.At).Round(time.Second),
				"remedy", "give the blocking calls of handlers a timeout, or run them with actor.Go")
		}
		if growing {
			t.log.Warn("entity queue keeps growing", "kind", q.slot.kind, "id", q.id, "messages", s.Queued,
				"remedy", "spread the load over more entities, slow the senders down, or set sharding.MaxQueue")
		}
		samples[e] = s
	}
	t.watchdog.samples = samples
	t.watchdog.watchlist.Store(newWatchlist(samples, queued))
}

func (t *Tokens) sampleEntities(now time.Time) (samples map[*entity]sample, queued int) {
	if t.Running.Load() == 0 {
		return nil, 0
	}
	samples = map[*entity]sample{}
	t.filterSlots(func(sl *slot) bool {
		for _, q := range sl.queues { // order: the result is a map
			if q.state <= starting {
				continue
			}
			s := sample{At: now, Queued: q.depth(), callSeenAt: now}
			queued += s.Queued
			s.Calls, s.inCall = q.entity.activity.sample()
			if s.inCall || s.Queued >= minLoggedQueue {
				samples[q.entity] = s
			}
		}
		return false
	})
	return samples, queued
}

// logShedLoad leaves the counts out, so that the throttled log has one line per kind and minute.
func (t *Tokens) logShedLoad() {
	for _, kind := range t.Kinds() {
		if shed := t.Shed(kind); shed != t.watchdog.shed[kind] {
			t.watchdog.shed[kind] = shed
			t.log.Warn("overloaded entities drop or refuse messages", "kind", kind,
				"remedy", "find them with pandoctl hot; pandoctl status shows whether the node is near its memory limit")
		}
	}
}
