package router

import (
	"maps"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/pando-go/pando/clusterd/sharding/internal/homes"
	"github.com/pando-go/pando/clusterd/sharding/internal/shardpb"
)

// key names a slot of a kind. Slots that an owner keeps together have one key: that of
// the first.
type key struct {
	kind string
	slot uint16
}

// slotState is how far a slot is on its way.
type slotState uint8

const (
	away      slotState = iota // messages go to its home
	here                       // its home is this node
	closing                    // it is here, and what runs is being stopped for a move
	inTransit                  // it is on its way to another node: messages wait
)

// slot is a slot of a kind on this node. It exists while its state is not away
// or something waits in one of its queues, but for those in [kind.unused].
type slot struct {
	key
	state   slotState
	count   atomic.Uint32 // messages handed to entities since the last report
	shard   *lockShard
	queues  map[string]*queue // by the entity's id
	pending map[*queue]bool   // those of them that wait for something; see [queue.settled]
	waits   int32             // messages in the queues
	open    int32             // entities that must end before the slot can move
	host    *kind             // nil if this node does not run entities of the kind by tokens
	leaves  []*shardpb.Entity // states that move with the slot
	cargo   *homes.Cargo      // states that came with it, until they are unpacked: nothing starts before
	home    Home              // that runs a shard here; nil for tokens
	closing uint32            // when it began to close last, by [Tokens.second]
	late    bool              // messages of this node may still come by the old home
}

// lockShard guards some of the slots, of all kinds. Nothing of the user's runs
// under its lock, and nothing is sent to another node.
type lockShard struct {
	sync.RWMutex
	slots map[key]*slot
}

const (
	lockBits   = 9
	lockShards = 1 << lockBits
)

// each calls f for the slots that want is true for. Both are called with the lock, want
// for reading, and f gives it up.
func (r *Router) each(want func(*slot) bool, f func(*slot)) {
	for _, s := range r.scan(want) {
		s.shard.Lock()
		f(s)
	}
}

// walk runs f, which may look at every entity, beside the node's goroutine: that one sends
// the heartbeats, and must not be late. Nothing is begun while the last walk with this
// flag goes on. It is called on the node's goroutine.
func (r *Router) walk(busy *atomic.Bool, f func()) {
	if !busy.Swap(true) {
		r.walks.Go(func() {
			defer busy.Store(false)
			f()
		})
	}
}

// scan calls want for each slot, with the lock for reading, and returns those that it is
// true for.
func (r *Router) scan(want func(*slot) bool) (list []*slot) {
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

// byKind is scan for work on many kinds: one for each would look at the slots of all.
func (r *Router) byKind(want func(*slot) bool) map[string][]*slot {
	by := map[string][]*slot{}
	for _, s := range r.scan(want) {
		by[s.kind] = append(by[s.kind], s)
	}
	return by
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

// oneRunning returns the id of an entity that runs; "" if none does. Callers hold the lock.
func (s *slot) oneRunning() string {
	for id, q := range s.queues { // order: any will do
		if q.entity != nil {
			return id
		}
	}
	return ""
}

// visit calls f for each pending queue, with the lock, which f gives up. It is itself
// called with the lock and gives it up.
func (s *slot) visit(f func(*queue)) {
	list := slices.Collect(maps.Keys(s.pending))
	s.tidy()
	s.shard.Unlock()
	for _, q := range list {
		q.lock()
		if !s.pending[q] {
			q.unlock() // settled meanwhile
			continue
		}
		f(q)
	}
}

// tidy forgets a slot that says nothing. Callers hold the lock.
func (s *slot) tidy() {
	if s.state == away && len(s.queues) == 0 && s.shard.slots[s.key] == s {
		delete(s.shard.slots, s.key)
	}
}
