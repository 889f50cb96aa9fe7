package entities

import (
	"container/list"
	"fmt"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
)

// entity is an entity whose behavior is in memory.
type entity struct {
	*Instance
	key         shardstate.Key
	kind        *Kind
	rec         *shardstate.Record // the state with all that was proposed
	fault       error              // why there is no behavior
	parts       parts              // of its snapshot that are still to be proposed
	snapshotAt  int                // the size of rec below which no snapshot is attempted, see usefulSnapshot
	lastSeq     uint64             // its newest command
	batchIndex  int                // the place of its newest change in that
	taken       map[uint32]uint64  // by shard: the last message that it has taken, of those in commands
	usedAt      time.Time
	lruElement  *list.Element // in the shard actor's lru; nil if it always runs
	started     bool          // its behavior has started
	hasDefaults bool          // its constructor makes a state that is not empty

	backoff *backoff // nil until it is needed

	holdSeq   uint64 // its outputs up to this command wait, or waited,
	holdLevel Level  // for this level
}

// entity returns the one that a message is for, started if needed.
func (sa *shardActor) entity(m *call) *entity {
	k := shardstate.Key{Kind: m.kind.Name, ID: m.id}
	now := time.Now()
	if e := sa.live[k]; e != nil {
		if e.usedAt = now; e.lruElement != nil {
			sa.lru.MoveToBack(e.lruElement)
		}
		return e
	}
	e := &entity{key: k, kind: m.kind, rec: sa.state.Get(k).Clone(), usedAt: now}
	sa.updateLRU(e)
	sa.live[k] = e
	sa.newBehavior(e)
	sa.passivateExcess()
	return e
}

// updateLRU keeps an entity in the list of those that may be passivated, unless it always runs. With
// Kind.Remember that changes as its state comes and goes.
func (sa *shardActor) updateLRU(e *entity) {
	switch always := e.alwaysRuns(); {
	case always && e.lruElement != nil:
		sa.lru.Remove(e.lruElement)
		e.lruElement = nil
		sa.countLive()
	case !always && e.lruElement == nil:
		e.lruElement = sa.lru.PushBack(e)
		sa.countLive()
	}
}

// newBehavior gives an entity a fresh behavior with the state that was proposed last.
func (sa *shardActor) newBehavior(e *entity) {
	e.started, e.snapshotAt = false, 0
	sa.guardOnGoroutine(&Context{actor: sa, entity: e}, func() { e.fault = sa.construct(e) }, func(reason any) { e.fault = fmt.Errorf("panic: %v", reason) })
	if e.fault != nil {
		sa.rt.log.Error("entity cannot start", "kind", e.key.Kind, "id", e.key.ID, "error", e.fault)
		e.fault = fmt.Errorf("%w: %w", ErrNotDone, e.fault)
	}
}

// rollBack returns an entity to its state before a failed message. It has to start again.
func (sa *shardActor) rollBack(c *Context) {
	e := c.entity
	_, stateful := e.Behavior.(Stateful)
	_, sourced := e.Behavior.(Sourced)
	if e.kind.SkipReplayOnRefusal && sourced && !stateful && c.refused && !c.persisted {
		e.started = false
		return
	}
	sa.newBehavior(e)
}

func (sa *shardActor) construct(e *entity) (err error) {
	if e.Instance, err = e.kind.New(e.key.ID); err != nil {
		return err
	}
	if e.kind.Check != nil {
		e.kind.Check(sa.rt.sys, sa.rt.log, e.Behavior)
	}
	if b, ok := e.Behavior.(Stateful); ok {
		e.hasDefaults = proto.Size(b.State()) > 0
	}
	return probeError(loadBehavior(e.rec, e.Behavior))
}

// proposeParts continues with the snapshots of entities that have no message to take the next part
// along. Else one that leaves the memory between its messages would begin a snapshot with each,
// and never end one.
func (sa *shardActor) proposeParts() {
	capacity := sa.capacity()
	sa.snapshotting = slices.DeleteFunc(sa.snapshotting, func(e *entity) bool {
		if len(e.parts.rest) == 0 || sa.live[e.key] != e {
			return true
		}
		if e.lastSeq <= sa.applied && !sa.busy(defaultLane) && capacity.growthError() == nil && !capacity.Unwritable {
			ch := &durablepb.Change{Kind: e.key.Kind, Id: e.key.ID}
			e.parts.next(ch)
			_ = sa.propose(e, Async, ch) // a part is never too large
		}
		return false
	})
}

// passivateExcess passivates the least recently used entities beyond the limits of the shard and the node.
func (sa *shardActor) passivateExcess() {
	for at := sa.lru.Front(); at != nil && sa.hasExcessLive(); {
		e := at.Value.(*entity)
		at = at.Next()
		if at == nil || !sa.passivate(e) { // the newest is about to be used
			return
		}
	}
}

// passivateIdle passivates the entities that had no message for Config.Idle.
func (sa *shardActor) passivateIdle(now time.Time) {
	sa.sweepScheduled = false
	for at := sa.lru.Front(); at != nil; {
		e := at.Value.(*entity)
		at = at.Next()
		if now.Sub(e.usedAt) < sa.rt.cfg.Idle {
			return
		}
		sa.passivate(e)
	}
}

// passivate drops an entity's behavior, if all its changes are applied. The next message starts it
// from the shard's state.
func (sa *shardActor) passivate(e *entity) bool {
	if e.lastSeq > sa.applied || e.holdSeq > sa.reached[e.holdLevel] {
		return false
	}
	delete(sa.live, e.key)
	if e.lruElement != nil {
		sa.lru.Remove(e.lruElement)
		sa.countLive()
	}
	return true
}
