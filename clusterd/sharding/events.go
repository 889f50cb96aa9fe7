package sharding

import (
	"context"
	"iter"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/internal/sharding/placement"
)

// Progress reports on a node's incoming and outgoing moves of one kind under the newest plan.
type Progress struct {
	Kind  string
	Plan  uint32        // number of the plan within its view
	Total int           // incoming and outgoing slots seen so far under this plan
	Left  int           // slots that have not moved yet; 0 when done
	Bytes uint64        // bytes of state that this node has handed off since Began
	Began time.Time     // when the first move was seen
	Took  time.Duration // time elapsed since Began
	ETA   time.Duration // estimated time remaining; 0 if unknown or done
}

// Events yields the progress of slot moves to and from a node, for the kinds that the node hosts.
// It starts with the latest state of each kind, and continues until ctx is done or the node stops.
// A slow reader may miss intermediate states, but never the last one. The sequence is empty if
// sharding is not installed on the node.
func Events(ctx context.Context, n *clusterd.Node) iter.Seq[Progress] {
	return eventsOf(ctx, wrapNode(n))
}

func eventsOf(ctx context.Context, n node) iter.Seq[Progress] {
	return func(yield func(Progress) bool) {
		s, ok := n.Attachment(serviceName).(*service)
		if !ok {
			return
		}
		for seen := 0; ; {
			list, last, next := s.progress.since(seen)
			for _, p := range list {
				if !yield(p) {
					return
				}
			}
			if next == nil {
				return
			}
			seen = last
			select {
			case <-next:
			case <-ctx.Done():
				return
			}
		}
	}
}

// progressTracker keeps the latest Progress of each kind, with the version at which it last
// changed.
type progressTracker struct {
	mu       sync.Mutex
	latest   map[string]Progress
	versions map[string]int
	version  int           // counts the updates
	changed  chan struct{} // closed at the next update or by close; nil = nobody waits
	closed   bool
}

// update records the progress of a kind. A rebalance begins with the first update that has slots
// left.
func (p *progressTracker) update(a placement.Progress, now time.Time) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.latest == nil {
		p.latest, p.versions = map[string]Progress{}, map[string]int{}
	}
	at := p.latest[a.Kind]
	if at.Left == 0 && a.Left > 0 { // the plans of one rebalancing go together
		at = Progress{Kind: a.Kind, Began: now}
	}
	at.Plan, at.Left, at.Total = a.Plan, a.Left, max(at.Total, a.Left)
	at.Took, at.ETA = now.Sub(at.Began), 0
	if done := at.Total - at.Left; done > 0 {
		at.ETA = time.Duration(float64(at.Took) / float64(done) * float64(at.Left))
	}
	p.version++
	p.latest[a.Kind], p.versions[a.Kind] = at, p.version
	p.notify()
}

// abortMoves ends the moves that are under way: a node that was removed has none.
func (p *progressTracker) abortMoves(now time.Time) {
	list, _, _ := p.since(0)
	for _, at := range list {
		if at.Left > 0 {
			p.update(placement.Progress{Kind: at.Kind, Plan: at.Plan}, now)
		}
	}
}

// addBytes counts the state that is handed off.
func (p *progressTracker) addBytes(in placement.Stopped) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if at, ok := p.latest[in.Kind]; ok {
		for _, c := range in.States {
			at.Bytes += uint64(len(c.Data))
		}
		p.latest[in.Kind] = at
	}
}

// since returns the states newer than version seen, the current version, and a channel that the
// next update closes. The channel is nil if no update will follow.
func (p *progressTracker) since(seen int) (list []Progress, last int, next <-chan struct{}) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, kind := range slices.Sorted(maps.Keys(p.latest)) {
		if p.versions[kind] > seen {
			list = append(list, p.latest[kind])
		}
	}
	if p.changed == nil && !p.closed {
		p.changed = make(chan struct{})
	}
	return list, p.version, p.changed
}

// close lets every reader finish after what waits for it.
func (p *progressTracker) close() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.closed = true
	p.notify()
}

// notify tells all readers that there is news. Callers hold the lock.
func (p *progressTracker) notify() {
	if p.changed != nil {
		close(p.changed)
		p.changed = nil
	}
}
