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

// barrierProcess offers the barrier to clusterd/internal/node/barrier, which finds it under barrierID.
type barrierProcess struct {
	pa.Process // makes dead letters
	succession *succession
}

const barrierID = "$transport"

var _ interface {
	AwaitDelivery(context.Context, time.Duration, bool) bool
	AwaitPeer(context.Context, time.Duration, string) bool
	Probe(context.Context, time.Duration, string) bool
	Stalled(time.Duration, string) bool
} = barrierProcess{}

// AwaitDelivery waits until the messages of local senders that are queued for actors and topics have been
// acknowledged, and reports whether all were. If all is set, it also waits for calls and forwarded messages.
// It gives up when ctx ends, and on a peer that has acknowledged nothing on a lane for timeout.
func (b barrierProcess) AwaitDelivery(ctx context.Context, timeout time.Duration, all bool) bool {
	return awaitMarkers(ctx, timeout, b.succession.current.Load().allPeers(), func(q *userQueue) bool {
		return (q.joinsBarrier() || all && q.l.index == callLane) && q.hasUnacked(all)
	})
}

// AwaitPeer is like AwaitDelivery for one peer, and includes forwarded messages. For a client, it includes all lanes.
func (b barrierProcess) AwaitPeer(ctx context.Context, timeout time.Duration, address string) bool {
	return awaitMarkers(ctx, timeout, b.peersAt(address), func(q *userQueue) bool {
		return (q.joinsBarrier() || actor.IsTunnelAddress(address)) && q.hasUnacked(true)
	})
}

// Probe waits for a round trip on a peer's lane for services. It gives up like AwaitDelivery, and also if
// another lane cannot connect, because the peer may need its messages to make progress.
func (b barrierProcess) Probe(ctx context.Context, timeout time.Duration, address string) bool {
	return !b.Stalled(timeout, address) &&
		awaitMarkers(ctx, timeout, b.peersAt(address), func(q *userQueue) bool { return q.l.index == serviceLane })
}

// Stalled reports whether a wait for a peer would give up immediately.
func (b barrierProcess) Stalled(timeout time.Duration, address string) bool {
	return slices.ContainsFunc(b.peersAt(address), func(p *peer) bool {
		return p.silence() >= timeout || slices.ContainsFunc(p.users, func(q *userQueue) bool { return q.l.down.Load() })
	})
}

func (b barrierProcess) peersAt(address string) []*peer {
	return b.succession.current.Load().peersAt(address)
}

// awaitMarkers queues markers on the selected lanes, and reports whether all were acknowledged.
func awaitMarkers(ctx context.Context, timeout time.Duration, peers []*peer, selects func(*userQueue) bool) bool {
	markers, complete := make([][]*marker, len(peers)), true
	for i, p := range peers {
		for _, q := range p.users {
			if !selects(q) {
				continue
			}
			if p.silence() >= timeout { // further markers would pile up
				complete = false
				break
			}
			pending, ok := q.mark()
			markers[i], complete = append(markers[i], pending...), complete && ok
		}
	}
	for i, p := range peers {
		for _, m := range markers[i] {
			complete = p.awaitMarker(ctx, timeout, m) && complete
		}
	}
	return complete
}

// awaitMarker reports whether m is acknowledged before ctx ends, or the peer has been silent for timeout.
func (p *peer) awaitMarker(ctx context.Context, timeout time.Duration, m *marker) bool {
	for {
		select {
		case <-m.ended:
			return m.acked
		default:
		}
		left := timeout - p.silence()
		if left <= 0 || ctx.Err() != nil {
			return false
		}
		select {
		case <-m.ended:
		case <-time.After(left):
		case <-ctx.Done():
		}
	}
}

// silence returns the longest time for which a lane with a marker has had no acknowledgement. Markers outlast
// the waits that give up on them, so a silent peer delays only the first wait.
func (p *peer) silence() (longest time.Duration) {
	for _, q := range p.users {
		q.mu.Lock()
		if len(q.markers) > 0 {
			longest = max(longest, min(time.Since(q.markers[0].queuedAt), time.Since(q.window.ackedAt)))
		}
		q.mu.Unlock()
	}
	return longest
}

// joinsBarrier reports whether a sender that changes its route could overtake the messages of q. It
// cannot overtake publications to a client, which all pass through that client's gateway.
func (q *userQueue) joinsBarrier() bool {
	return q.l.index < maxActorLanes || q.l.index == topicLane && !actor.IsTunnelAddress(q.l.p.address)
}

// mark returns markers that together follow all queued messages. It returns false instead if the peer
// is removed or cannot be dialed.
func (q *userQueue) mark() (pending []*marker, ok bool) {
	wake := false
	defer func() { q.wakeLaneIf(wake) }()
	q.mu.Lock()
	defer q.mu.Unlock()
	n := len(q.markers)
	if q.refuseErr != nil || q.l.down.Load() {
		return nil, false
	}
	if n == 0 || q.markers[n-1].sent != q.stats.sent.Load() {
		q.open = append(q.open, q.newMarkerBatch())
		q.opened++
		for _, f := range q.flows.all() {
			f.items = append(f.items, flowItem{b: q.newMarkerBatch()})
		}
		wake = q.clearIdle()
	}
	return slices.Clone(q.markers), true
}

// hasUnacked reports whether a message is unacknowledged. Those of other nodes count only if forwarded is set.
func (q *userQueue) hasUnacked(forwarded bool) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	counts := func(b *batch) bool { return b.count > b.forwarded || forwarded && b.count > 0 }
	return len(q.flows.byReceiver) > 0 || slices.ContainsFunc(q.open, counts) || slices.ContainsFunc(q.window.frames, counts)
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
