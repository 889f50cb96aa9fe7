package router

import (
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pando-go/pando/clusterd/internal/sharding/placement"
	"github.com/pando-go/pando/clusterd/internal/sharding/shardpb"
	"github.com/pando-go/pando/clusterd/internal/sharding/slotset"
)

// key names a slot of a kind. The slots of a durable shard share the key of its first slot.
type key struct {
	kind string
	slot uint16
}

// slotState says whether a slot is on this node, elsewhere, or moving.
type slotState uint8

const (
	away      slotState = iota // messages go to its home
	here                       // its home is this node
	closing                    // it is here, and its entities are stopping for a move
	inTransit                  // it is on its way to another node: messages wait
)

// slot is a slot of a kind on this node. It exists while its state is not away or it has queues, unless
// [kind.unused] holds its state instead.
type slot struct {
	key
	state        slotState
	delivered    atomic.Uint32 // messages handed to entities since the last report
	shard        *lockShard
	queues       map[string]*queue    // by the entity's id
	pending      map[*queue]bool      // the queues that wait for something; see [queue.isSteady]
	buffered     int32                // messages in the queues
	requeued     int32                // buffered messages that came back from a mailbox; they are exempt from limits
	liveEntities int32                // entities that must end before the slot can move
	host         *kind                // nil if this node does not run entities of the kind by tokens
	savedStates  []*shardpb.Entity    // states that move with the slot
	movedState   *placement.SlotState // states that arrived with the slot; no entity starts until they are unpacked
	home         Home                 // runs a local durable shard; nil for tokens
	release      *release             // nil unless it is to move once its entities have stopped
	openOn       map[string]bool      // by a member's address; see [Tokens.confirmOpen]
	movingAt     time.Time            // when it was last found in a move; zero once it buffers nothing
	returnsDue   int32                // the ended runs of a durable shard whose messages have not returned yet
	unsorted     bool                 // see [queue.sortReturned]
	mayBeClosed  bool                 // its route, which leads here, may be closed
}

// lockShard guards some of the slots, of all kinds. No user code runs under its lock, and nothing is sent
// to another node.
type lockShard struct {
	sync.RWMutex
	slots   map[key]*slot
	pending atomic.Int32 // the number of pending queues in those slots
}

const (
	lockBits   = 9
	lockShards = 1 << lockBits
)

// forEachSlot calls f for each slot that want selects. want runs under the read lock. f is called with the
// write lock, and must release it.
func (r *Router) forEachSlot(want func(*slot) bool, f func(*slot)) {
	for _, s := range r.filterSlots(want) {
		s.shard.Lock()
		f(s)
	}
}

// runInBackground runs f, which may visit every entity, on a new goroutine, unless the last run
// with this flag is still busy. It is called on the node's goroutine, which sends the heartbeats
// and must not be late.
func (r *Router) runInBackground(busy *atomic.Bool, f func()) {
	if !busy.Swap(true) {
		r.background.Go(func() {
			defer busy.Store(false)
			f()
		})
	}
}

// filterSlots calls want for each slot, with the lock for reading, and returns those that it is
// true for.
func (r *Router) filterSlots(want func(*slot) bool) (list []*slot) {
	for i := range r.shards {
		r.shards[i].RLock()
		for _, s := range r.shards[i].slots { // order: up to the caller
			if want(s) {
				list = append(list, s)
			}
		}
		r.shards[i].RUnlock()
	}
	return list
}

// filterSlotsByKind groups the result of filterSlots, so that one pass serves many kinds.
func (r *Router) filterSlotsByKind(want func(*slot) bool) map[string][]*slot {
	by := map[string][]*slot{}
	for _, s := range r.filterSlots(want) {
		by[s.kind] = append(by[s.kind], s)
	}
	return by
}

// pendingSlots returns the slots in a set that have pending queues.
func (r *Router) pendingSlots(kind string, set *slotset.Set) (list []*slot) {
	for number := range set.Slots() {
		k := key{kind, number}
		sh := r.shard(k)
		sh.RLock()
		if s := sh.slots[k]; s != nil && len(s.pending) > 0 {
			list = append(list, s)
		}
		sh.RUnlock()
	}
	return list
}

// stateOf returns the state of a slot.
func (r *Router) stateOf(k key) slotState {
	sh := r.shard(k)
	sh.RLock()
	defer sh.RUnlock()
	if s := sh.slots[k]; s != nil {
		return s.state
	}
	return r.unusedState(k)
}

// queue returns an entity's queue, made if needed. Callers hold the lock.
func (s *slot) queue(id string) *queue {
	q := s.queues[id]
	if q == nil {
		q = &queue{id: id, slot: s}
		if s.queues == nil {
			s.queues = map[string]*queue{}
		}
		s.queues[id] = q
	}
	return q
}

// anyRunningID returns the id of an entity that runs; "" if none does. Callers hold the lock.
func (s *slot) anyRunningID() string {
	for id, q := range s.queues { // order: any will do
		if q.entity != nil {
			return id
		}
	}
	return ""
}

// forEachPending calls f for each pending queue, with the lock, which f releases. It is itself
// called with the lock and releases it.
func (s *slot) forEachPending(f func(*queue)) {
	list := slices.Collect(maps.Keys(s.pending))
	s.deleteIfUnused()
	s.shard.Unlock()
	for _, q := range list {
		q.lock()
		if !s.pending[q] {
			q.unlock() // no longer pending
			continue
		}
		f(q)
	}
}

// deleteIfUnused deletes a slot that is away and has no queues. Callers hold the lock.
func (s *slot) deleteIfUnused() {
	if s.state == away && len(s.queues) == 0 && s.shard.slots[s.key] == s {
		delete(s.shard.slots, s.key)
	}
}
