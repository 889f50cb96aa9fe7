package sharding

import (
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pando-go/pando/clusterd/internal/sharding/placement"
	"github.com/pando-go/pando/clusterd/internal/sharding/router"
)

// slowBarrier is how long slots at the barrier hold up the next ones. Otherwise each batch of a leave
// would wait for a slow peer in turn.
const slowBarrier = 20 * time.Millisecond

// maxStateAtBarrier is the size of the waiting states from which they keep holding up the next slots.
// Those would only wait for the link, with their entities stopped.
const maxStateAtBarrier = 1 << 20

// closedSlots holds slots whose entities have stopped, until what those have sent has arrived. Messages
// from their next home then cannot overtake it. Only add may be called outside the node's goroutine.
type closedSlots struct {
	node    node
	tokens  *router.Tokens
	batches []*closedBatch
	waiters sync.WaitGroup

	mu    sync.Mutex
	fresh []placement.Stopped // closed since the last call of take
}

// closedBatch is slots that wait at the same barrier.
type closedBatch struct {
	slots      []placement.Stopped
	stateBytes int
	slowAt     time.Time // zero once the slots were reported as stalled
	passed     atomic.Bool
}

// add records that nothing runs in some slots any more.
func (c *closedSlots) add(in placement.Stopped) {
	c.mu.Lock()
	c.fresh = mergeStopped(c.fresh, in)
	c.mu.Unlock()
	c.node.Poke(serviceName)
}

// mergeStopped keeps one element per kind, so that slots that close together move together.
func mergeStopped(list []placement.Stopped, more ...placement.Stopped) []placement.Stopped {
	for _, in := range more {
		if i := slices.IndexFunc(list, func(o placement.Stopped) bool { return o.Kind == in.Kind }); i >= 0 {
			list[i].Slots.Union(in.Slots)
			list[i].States = append(list[i].States, in.States...)
		} else {
			list = append(list, in)
		}
	}
	return list
}

// take returns the slots that may move, those whose barrier has become slow, and when to call it again.
func (c *closedSlots) take(now time.Time) (passed []placement.Stopped, slow []placement.Stalled, next time.Time) {
	if fresh := c.takeFresh(); len(fresh) > 0 {
		c.startBarrier(now, fresh)
	}
	stateBytes := 0
	c.batches = slices.DeleteFunc(c.batches, func(b *closedBatch) bool {
		if b.passed.Load() {
			passed = mergeStopped(passed, b.slots...)
			return true
		}
		if stateBytes += b.stateBytes; stateBytes > maxStateAtBarrier {
			return false
		}
		if !b.slowAt.IsZero() && !now.Before(b.slowAt) {
			b.slowAt = time.Time{}
			for _, in := range b.slots {
				slow = append(slow, placement.Stalled{Kind: in.Kind, Slots: in.Slots, AtBarrier: true})
			}
		}
		next = placement.Earliest(next, b.slowAt)
		return false
	})
	return passed, slow, next
}

func (c *closedSlots) takeFresh() []placement.Stopped {
	c.mu.Lock()
	defer c.mu.Unlock()
	list := c.fresh
	c.fresh = nil
	return list
}

func (c *closedSlots) startBarrier(now time.Time, list []placement.Stopped) {
	b := &closedBatch{slots: list, slowAt: now.Add(slowBarrier)}
	for _, in := range list {
		for _, state := range in.States {
			b.stateBytes += len(state.Data)
		}
	}
	c.batches = append(c.batches, b)
	c.waiters.Go(func() {
		c.tokens.AwaitSent() // the slots move even if it gives up
		b.passed.Store(true)
		c.node.Poke(serviceName)
	})
}

// discard forgets all slots. The tokens must have been stopped or reset, which ends the barriers.
func (c *closedSlots) discard() {
	c.waiters.Wait()
	c.batches = nil
	c.takeFresh()
}
