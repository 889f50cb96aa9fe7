package gossipstore

import (
	"slices"
	"time"

	"github.com/pando-go/pando/seedjoin/member"
)

// This file implements flow control for pushes. The broadcast tree does not know message sizes. It would
// consider a batch lost while it is queued on a slow link, and its retransmissions would saturate that
// link.

const (
	maxBacklog   = 4 << 20              // bytes; a quarter of the transport's queue
	slowByte     = 4 * time.Microsecond // the time allowed per byte, across all relays
	maxAwaited   = 42                   // the most pushes awaited from one peer, unless most peers lag
	busyInflight = 128                  // takes the place of maxInflight while most links lag
)

// backlog holds the pushes that a peer has not acknowledged, in the order of sending.
type backlog struct {
	pushes []sentPush
	bytes  int
	lostAt time.Time // when they count as lost, unless the link shows progress
}

type sentPush struct {
	ticket uint64
	size   int
}

func sizeOf(entries []*Entry) (size int) {
	for _, e := range entries {
		size += e.Size()
	}
	return size
}

// backlogTo returns a peer's backlog, emptied if it is overdue.
func (m *Machine) backlogTo(peer member.Node) *backlog {
	b := m.push.backlogs[peer]
	if b == nil {
		b = &backlog{}
		m.push.backlogs[peer] = b
	} else if !m.now.Before(b.lostAt) {
		*b = backlog{}
	}
	return b
}

// add records a push, or returns false if the backlog is full. The push is then dropped: one slow member
// must not hold up the others, and it catches up by pulling.
func (b *backlog) add(now time.Time, p sentPush) bool {
	if b.bytes >= maxBacklog {
		return false
	}
	if len(b.pushes) == 0 {
		b.allow(now, p.size)
	}
	b.pushes, b.bytes = append(b.pushes, p), b.bytes+p.size
	return true
}

// allow extends lostAt, so that the link has time to carry size bytes from now.
func (b *backlog) allow(now time.Time, size int) {
	if at := now.Add(hop + time.Duration(size)*slowByte); at.After(b.lostAt) {
		b.lostAt = at
	}
}

func (b *backlog) lags() bool { return len(b.pushes) > maxAwaited/2 }

func (b *backlog) indexOf(ticket uint64) int {
	return slices.IndexFunc(b.pushes, func(p sentPush) bool { return p.ticket == ticket })
}

// answered removes an acknowledged push and all earlier ones, which cannot be in transit anymore.
func (b *backlog) answered(now time.Time, ticket uint64) {
	n := b.indexOf(ticket) + 1
	for _, p := range b.pushes[:n] {
		b.bytes -= p.size
	}
	b.pushes = b.pushes[n:]
	if n > 0 && len(b.pushes) > 0 {
		b.allow(now, b.pushes[0].size)
	}
}

// inTransitUntil implements gossip.TreeConfig.InTransitUntil. Each awaited push keeps a batch in flight,
// so one slow or dead member must not have so many that no new batch can begin.
func (m *Machine) inTransitUntil(peer member.Node, ticket uint64) time.Time {
	b := m.backlogTo(peer)
	if i := b.indexOf(ticket); i < 0 || i >= maxAwaited && !m.mostBacklogs((*backlog).lags) {
		return time.Time{}
	}
	return b.lostAt
}

// congested reports whether new batches must wait: most backlogs are full, or most lag while many
// batches are in flight.
func (m *Machine) congested() bool {
	return m.mostBacklogs(func(b *backlog) bool { return b.bytes >= maxBacklog }) ||
		m.push.tree.Len() >= busyInflight && m.mostBacklogs((*backlog).lags)
}

func (m *Machine) mostBacklogs(match func(*backlog) bool) bool {
	n := 0
	for peer := range m.push.backlogs { // order: they are only counted
		n += boolInt(match(m.backlogTo(peer)))
	}
	return 2*n > len(m.push.backlogs)
}
