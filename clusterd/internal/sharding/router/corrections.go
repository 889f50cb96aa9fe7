package router

import (
	"sync"

	"github.com/pando-go/pando/clusterd/internal/sharding/slotset"
	"github.com/pando-go/pando/seedjoin/member"
)

// corrections collects the nodes that sent messages here by a stale route. Many messages may be in
// flight before the first correction arrives, so each node is told once a Tick.
type corrections struct {
	mu      sync.Mutex
	pending map[correction]*slotset.Set
}

type correction struct {
	origin uint32
	kind   string
}

// maxCorrections limits the corrections collected between two Ticks. Further ones are dropped, and the
// sender's next message triggers them again.
const maxCorrections = 1024

// add records that a node has a stale route to a slot. It returns true while that node and kind are
// the only ones pending.
func (c *corrections) add(origin uint32, k key) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	at := correction{origin, k.kind}
	if c.pending == nil {
		c.pending = map[correction]*slotset.Set{}
	}
	if c.pending[at] == nil {
		if len(c.pending) >= maxCorrections {
			return false
		}
		c.pending[at] = new(slotset.Set)
	}
	c.pending[at].Add(k.slot)
	return len(c.pending) == 1
}

// TakeCorrections calls f for each node and kind whose messages came by a stale route since the last
// call.
func (t *Tokens) TakeCorrections(f func(to member.Node, kind string, s *slotset.Set)) {
	t.corrections.mu.Lock()
	list := t.corrections.pending
	t.corrections.pending = nil
	t.corrections.mu.Unlock()
	for c, set := range list { // order: the corrections are independent
		for _, m := range t.View().Members {
			if originOf(m.Node) == c.origin && m.Address != t.self {
				f(m.Node, c.kind, set)
			}
		}
	}
}
