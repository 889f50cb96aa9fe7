package entities

import (
	"container/list"
	"sync/atomic"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/internal/entities/commitlog"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
)

// liveEntity is an entity whose behavior is in memory.
type liveEntity struct {
	entity
	*Instance
	fault       error    // why there is no behavior
	started     bool     // the behavior has started
	hasDefaults bool     // its constructor makes a state that is not empty
	backoff     *backoff // nil until it is needed

	parts      parts // of its snapshot that are still to be proposed
	snapshotAt int   // the size of rec below which no snapshot is attempted; see usefulSnapshot

	usedAt     time.Time
	lruElement *list.Element // nil if the entity always runs
}

// construct creates the behavior and loads its state. It calls user code.
func (e *liveEntity) construct(rt *Runtime) (err error) {
	if e.Instance, err = e.kind.New(e.key.ID); err != nil {
		return err
	}
	if e.kind.Check != nil {
		if err := e.kind.Check(rt.sys, rt.log, e.Behavior); err != nil {
			return err
		}
	}
	if b, ok := e.Behavior.(Stateful); ok {
		e.hasDefaults = proto.Size(b.State()) > 0
	}
	return probeError(loadBehavior(e.rec, e.Behavior))
}

// liveSet holds the live entities of a run, and passivates those that are idle or beyond the limits.
type liveSet struct {
	log   *commitlog.Log[heldCall]
	share *liveShare
	byKey map[shardstate.Key]*liveEntity
	// lru lists the entities that may be passivated, the least recently used first.
	lru list.List
}

func (s *liveSet) len() int { return len(s.byKey) }

// use returns a live entity or nil, and records its use.
func (s *liveSet) use(key shardstate.Key, now time.Time) *liveEntity {
	e := s.byKey[key]
	if e != nil {
		e.usedAt = now
		if e.lruElement != nil {
			s.lru.MoveToBack(e.lruElement)
		}
	}
	return e
}

func (s *liveSet) add(e *liveEntity) {
	s.byKey[e.key] = e
	s.updateLRU(e)
}

// updateLRU keeps an entity in lru unless it always runs. With Kind.Remember that depends on its state.
func (s *liveSet) updateLRU(e *liveEntity) {
	switch always := e.alwaysRuns(); {
	case always && e.lruElement != nil:
		s.lru.Remove(e.lruElement)
		e.lruElement = nil
		s.share.set(s.lru.Len())
	case !always && e.lruElement == nil:
		e.lruElement = s.lru.PushBack(e)
		s.share.set(s.lru.Len())
	}
}

// passivateExcess passivates the least recently used entities beyond the limits of the shard and the node.
func (s *liveSet) passivateExcess() {
	for at := s.lru.Front(); at != nil && s.share.exceeded(); {
		e := at.Value.(*liveEntity)
		at = at.Next()
		if at == nil || !s.passivate(e) { // the newest is about to be used
			return
		}
	}
}

// passivateIdle passivates the entities that have had no message since the given time.
func (s *liveSet) passivateIdle(since time.Time) {
	for at := s.lru.Front(); at != nil; {
		e := at.Value.(*liveEntity)
		at = at.Next()
		if e.usedAt.After(since) {
			return
		}
		s.passivate(e)
	}
}

// passivate drops an entity if it is settled. The next message starts it from the shard's state.
func (s *liveSet) passivate(e *liveEntity) bool {
	if !s.log.Settled(&e.pos) {
		return false
	}
	delete(s.byKey, e.key)
	if e.lruElement != nil {
		s.lru.Remove(e.lruElement)
		s.share.set(s.lru.Len())
	}
	return true
}

// liveLimits tracks a node's use of Config.MaxLivePerNode. Below that limit, any shard may have up to
// Config.MaxLive live entities. Above it, the shards with more than an equal share passivate theirs,
// so that a busy shard cannot displace the entities of the others.
type liveLimits struct {
	perShard, perNode int64
	// entities is the sum of all shares, and shards counts those that are not 0.
	entities, shards atomic.Int64
}

// liveShare counts the entities of a shard that may be passivated. It is safe for concurrent use.
type liveShare struct {
	node  *liveLimits
	count atomic.Int64
}

func (s *liveShare) set(count int) {
	now := int64(count)
	if was := s.count.Swap(now); was != now {
		s.node.entities.Add(now - was)
		s.node.shards.Add(min(now, 1) - min(was, 1))
	}
}

// exceeded reports whether the shard should passivate an entity.
func (s *liveShare) exceeded() bool {
	own, n := s.count.Load(), s.node
	return own > n.perShard || n.perNode > 0 && own > 1 && n.entities.Load() > n.perNode && own*n.shards.Load() > n.perNode
}
