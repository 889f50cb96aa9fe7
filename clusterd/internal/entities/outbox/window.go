package outbox

import (
	"sync"
	"time"
)

const (
	windowBytes  = 2 << 20
	windowPeriod = 2 * time.Second
)

// window is a class of attempts. Each has its own limit, so that silent receivers do not delay others.
type window int

const (
	firstAttempts window = iota
	retries
	probes // of receivers that have no primary, or have taken nothing after many attempts
	windowCount
)

// Windows is the flow control for the sends of one node. It is safe for concurrent use.
//
// A shard may have a million receivers. If it sent to all of them together, other messages would queue
// behind these sends, and then behind their repetitions. The shards therefore share a limit on
// unanswered packets, of which each may always use an equal part. Silent receivers must not close a
// window forever, so it opens again in each period.
type Windows struct {
	start      time.Time // of the first period
	equalShare int

	mu   sync.Mutex
	used usages
}

// NewWindows returns the windows for a node of a cluster with this many shards.
func NewWindows(shards int, now time.Time) *Windows {
	return &Windows{start: now, equalShare: windowBytes / shards}
}

func (w *Windows) period(now time.Time) int64 { return int64(now.Sub(w.start) / windowPeriod) }

func (w *Windows) nextPeriod(now time.Time) time.Time {
	return w.start.Add(time.Duration(w.period(now)+1) * windowPeriod)
}

// share is one shard's use of its node's windows.
type share struct {
	node *Windows
	used usages
}

// isOpen reports whether the shard may transmit another packet.
func (s *share) isOpen(w window, now time.Time) bool {
	period := s.node.period(now)
	if s.used[w].in(period) < s.node.equalShare {
		return true
	}
	s.node.mu.Lock()
	defer s.node.mu.Unlock()
	return s.node.used[w].in(period) < windowBytes
}

// use counts bytes for a receiver, the shard and the node.
func (s *share) use(receiver *usages, w window, bytes int, now time.Time) {
	s.add(receiver, w, s.node.period(now), bytes)
}

// release frees everything that a receiver uses.
func (s *share) release(receiver *usages) {
	for w := range windowCount {
		if u := receiver[w]; u.bytes > 0 {
			s.add(receiver, w, u.period, -u.bytes)
		}
	}
}

func (s *share) add(receiver *usages, w window, period int64, bytes int) {
	receiver[w].add(period, bytes)
	s.used[w].add(period, bytes)
	s.node.mu.Lock()
	defer s.node.mu.Unlock()
	s.node.used[w].add(period, bytes)
}

type usages [windowCount]usage

// usage is what a node, a shard or a receiver uses of one window.
type usage struct {
	period int64
	bytes  int
}

// in returns the bytes that count in a period.
func (u *usage) in(period int64) int {
	if u.period < period {
		return 0
	}
	return u.bytes
}

// add ignores the bytes of a past period.
func (u *usage) add(period int64, bytes int) {
	if period >= u.period {
		*u = usage{period, u.in(period) + bytes}
	}
}
