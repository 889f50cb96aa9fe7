package sharding

import (
	"context"
	"iter"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/sharding/internal/homes"
)

// Progress is how far a node is with the moves of one kind that the newest plan
// asks of it, to it and from it.
type Progress struct {
	Kind  string
	Plan  uint32        // number of the plan within its view
	Total int           // slots that come to this node or go from it by the plan, as far as was seen
	Left  int           // slots of these that have yet to come or to go; 0 = done
	Bytes uint64        // of state that this node has handed over since Began
	Began time.Time     // when the first of them was seen
	Took  time.Duration // since then
	ETA   time.Duration // until the end, if it goes on as it did; 0 = unknown, or done
}

// Events returns what moves to and from a node, for range. The loop begins with
// the latest state of each kind and ends with ctx, or with the node. Whoever reads
// slowly misses states in between and never the last one. Nothing is said of
// kinds that the node does not host. On a node without a service of this
// package it ends at once.
func Events(ctx context.Context, n *clusterd.Node) iter.Seq[Progress] { return eventsOf(ctx, n) }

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

// progress keeps the latest state of each kind, and the number of the step that led to it.
type progress struct {
	mu    sync.Mutex
	now   map[string]Progress
	step  map[string]int
	last  int           // step
	next  chan struct{} // closed with the next step, or the end; nil = nobody waits
	ended bool
}

// update notes a step. The plan of a kind begins with the first one of it.
func (p *progress) update(a homes.Progress, now time.Time) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.now == nil {
		p.now, p.step = map[string]Progress{}, map[string]int{}
	}
	at := p.now[a.Kind]
	if at.Left == 0 && a.Left > 0 { // the plans of one rebalancing go together
		at = Progress{Kind: a.Kind, Began: now}
	}
	at.Plan, at.Left, at.Total = a.Plan, a.Left, max(at.Total, a.Left)
	at.Took, at.ETA = now.Sub(at.Began), 0
	if done := at.Total - at.Left; done > 0 {
		at.ETA = time.Duration(float64(at.Took) / float64(done) * float64(at.Left))
	}
	p.last++
	p.now[a.Kind], p.step[a.Kind] = at, p.last
	p.wake()
}

// abandon ends the moves that are under way: a node that was removed has none.
func (p *progress) abandon(now time.Time) {
	list, _, _ := p.since(0)
	for _, at := range list {
		if at.Left > 0 {
			p.update(homes.Progress{Kind: at.Kind, Plan: at.Plan}, now)
		}
	}
}

// carried adds to the bytes of state that went.
func (p *progress) carried(in homes.Stopped) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if at, ok := p.now[in.Kind]; ok {
		for _, c := range in.Cargo {
			at.Bytes += uint64(len(c.Data))
		}
		p.now[in.Kind] = at
	}
}

// since returns the states that are newer than a step, the last step, and what is closed
// with the next one; nil if none will follow.
func (p *progress) since(seen int) (list []Progress, last int, next <-chan struct{}) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, kind := range slices.Sorted(maps.Keys(p.now)) {
		if p.step[kind] > seen {
			list = append(list, p.now[kind])
		}
	}
	if p.next == nil && !p.ended {
		p.next = make(chan struct{})
	}
	return list, p.last, p.next
}

// end lets every reader finish after what waits for it.
func (p *progress) end() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.ended = true
	p.wake()
}

// wake tells all readers that there is news. Callers hold the lock.
func (p *progress) wake() {
	if p.next != nil {
		close(p.next)
		p.next = nil
	}
}
