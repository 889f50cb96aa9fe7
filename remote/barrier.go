package remote

import (
	"context"
	"slices"
	"strings"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/remote/internal/wire"
)

// marker is the state of an empty batch that a barrier has queued behind other messages. The peer
// acknowledges such a batch immediately.
type marker struct {
	queuedAt time.Time
	sent     uint64        // the number of messages that the lane had accepted by then
	ended    chan struct{} // closed when there is no more reason to wait
	acked    bool          // valid once ended is closed
}

// barrierProcess offers the barrier to clusterd/internal/barrier, which finds it under barrierID.
type barrierProcess struct {
	pa.Process // makes dead letters
	succession *succession
}

const barrierID = "$transport"

var _ interface {
	AwaitDelivery(context.Context, time.Duration, bool) bool
} = barrierProcess{}

// AwaitDelivery waits until the tells, asks and publications queued so far are acknowledged, or ctx ends,
// and reports whether all were. It skips the lanes on which a marker has been waiting for timeout.
// If replies is set, it also waits for the lane of calls and replies.
func (b barrierProcess) AwaitDelivery(ctx context.Context, timeout time.Duration, replies bool) bool {
	var markers []*marker
	complete := true
	for _, p := range b.succession.current.Load().allPeers() {
		for _, q := range p.users {
			if q.joinsBarrier() || replies && q.l.index == callLane {
				pending, ok := q.mark(timeout)
				markers, complete = append(markers, pending...), complete && ok
			}
		}
	}
	for _, m := range markers {
		select {
		case <-m.ended:
			complete = complete && m.acked
		case <-ctx.Done():
			return false
		}
	}
	return complete
}

// joinsBarrier reports whether a sender that changes its route could overtake the messages of q. It
// cannot overtake publications to a client, which all pass through that client's gateway.
func (q *userQueue) joinsBarrier() bool {
	return q.l.index < maxActorLanes || q.l.index == topicLane && !actor.IsTunnelAddress(q.l.p.address)
}

// mark returns markers that together follow all queued messages. It returns false instead if waiting
// is pointless, so that a peer that is dead or overloaded does not delay every barrier.
func (q *userQueue) mark(timeout time.Duration) (pending []*marker, ok bool) {
	wake := false
	defer func() { q.wakeLaneIf(wake) }()
	q.mu.Lock()
	defer q.mu.Unlock()
	if !q.hasOwnMessages() {
		return nil, true
	}
	n := len(q.markers)
	if q.refuseErr != nil || q.l.down.Load() || n > 0 && time.Since(q.markers[0].queuedAt) >= timeout {
		return nil, false
	}
	if n == 0 || q.markers[n-1].sent != q.stats.sent.Load() {
		q.open = append(q.open, q.newMarkerBatch())
		q.opened++
		for _, f := range q.flows.roundRobin {
			f.items = append(f.items, flowItem{b: q.newMarkerBatch()})
		}
		wake = q.clearIdle()
	}
	return slices.Clone(q.markers), true
}

// hasOwnMessages reports whether an unacknowledged message may come from a sender on this node. q.mu is held.
func (q *userQueue) hasOwnMessages() bool {
	isOwn := func(b *batch) bool { return b.count > b.forwarded }
	return len(q.flows.byReceiver) > 0 || slices.ContainsFunc(q.open, isOwn) || slices.ContainsFunc(q.window.frames, isOwn)
}

// isForwarded reports whether id addresses an entity with a hop count above one. The old home of an
// entity passes on the messages of other nodes that way.
func isForwarded(id string) bool {
	hops, ok := strings.CutPrefix(id, "$entity/")
	return ok && !strings.HasPrefix(hops, "1/")
}

// newMarkerBatch adds a marker, and returns its batch. q.mu is held.
func (q *userQueue) newMarkerBatch() *batch {
	m := &marker{queuedAt: time.Now(), sent: q.stats.sent.Load(), ended: make(chan struct{})}
	q.markers = append(q.markers, m)
	return &batch{buf: wire.BeginBatch(nil), marker: m}
}

// markerAcked ends the wait for a marker, unless it was abandoned. q.mu is held.
func (q *userQueue) markerAcked(m *marker) {
	if i := slices.Index(q.markers, m); i >= 0 {
		q.markers = slices.Delete(q.markers, i, i+1)
		m.acked = true
		close(m.ended)
	}
}

// abandonMarkers ends the wait for all markers. q.mu is held.
func (q *userQueue) abandonMarkers() {
	for _, m := range q.markers {
		close(m.ended)
	}
	q.markers = nil
}
