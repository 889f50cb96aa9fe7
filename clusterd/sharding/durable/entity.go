package durable

import (
	"container/list"
	"fmt"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/sharding/durable/internal/durablepb"
)

// entity is an entity whose behavior is in memory.
type entity struct {
	*instance
	key         key
	kind        *kind
	rec         *record           // the state with all that was proposed
	fault       error             // why there is no behavior
	parts       parts             // of its snapshot that are still to be proposed
	snapshotAt  int               // the size of rec below which no snapshot is attempted, see usefulSnapshot
	lastSeq     uint64            // its newest command
	draftIndex  int               // the place of its newest change in that
	taken       map[uint32]uint64 // by shard: the last message that it has taken, of those in commands
	usedAt      time.Time
	lruElement  *list.Element // in the home's lru; nil if it always runs
	started     bool          // its behavior has started
	hasDefaults bool          // its constructor makes a state that is not empty

	backoff *backoff // nil until it is needed

	holdSeq   uint64 // its outputs up to this command wait, or waited,
	holdLevel Level  // for this level
}

// entity returns the one that a message is for, started if needed.
func (h *home) entity(m *call) *entity {
	k := key{m.kind.name, m.id}
	now := time.Now()
	if e := h.live[k]; e != nil {
		if e.usedAt = now; e.lruElement != nil {
			h.lru.MoveToBack(e.lruElement)
		}
		return e
	}
	e := &entity{key: k, kind: m.kind, rec: h.rep.get(k).clone(), usedAt: now}
	h.updateLRU(e)
	h.live[k] = e
	h.newBehavior(e)
	h.passivateExcess()
	return e
}

// updateLRU keeps an entity in the list of those that may be passivated, unless it always runs. With
// Kind.Remember that changes as its state comes and goes.
func (h *home) updateLRU(e *entity) {
	switch always := e.alwaysRuns(); {
	case always && e.lruElement != nil:
		h.lru.Remove(e.lruElement)
		e.lruElement = nil
	case !always && e.lruElement == nil:
		e.lruElement = h.lru.PushBack(e)
	}
}

// newBehavior gives an entity a fresh behavior with the state that was proposed last.
func (h *home) newBehavior(e *entity) {
	e.started, e.snapshotAt = false, 0
	h.guardOnGoroutine(&Context{home: h, entity: e}, func() { e.fault = h.construct(e) }, func(reason any) { e.fault = fmt.Errorf("panic: %v", reason) })
	if e.fault != nil {
		h.svc.log.Error("entity cannot start", "kind", e.key.kind, "id", e.key.id, "error", e.fault)
		e.fault = fmt.Errorf("%w: %w", ErrNotDone, e.fault)
	}
}

// A record within these limits is cheap to restore.
const (
	cheapEvents = 64
	cheapBytes  = 64 << 10
)

// rollBack returns an entity to its state before a failed message. It has to start again.
//
// The state of a Sourced follows from its events, so a refusal before Persist leaves nothing to
// undo, and the shard need not wait for a replay. Where a replay is cheap it is done regardless,
// which also discards what the handler has changed outside Apply.
func (h *home) rollBack(c *Context) {
	e := c.entity
	_, stateful := e.behavior.(Stateful)
	_, sourced := e.behavior.(Sourced)
	costly := e.rec != nil && (len(e.rec.events) > cheapEvents || len(e.rec.state)+e.rec.bytes > cheapBytes)
	if sourced && !stateful && costly && c.refused && !c.persisted {
		e.started = false
		return
	}
	h.newBehavior(e)
}

func (h *home) construct(e *entity) (err error) {
	if e.instance, err = e.kind.start(e.key.id); err != nil {
		return err
	}
	h.svc.checkBehavior(e)
	if b, ok := e.behavior.(Stateful); ok {
		e.hasDefaults = proto.Size(b.State()) > 0
	}
	return probeError(e.rec.restore(e.behavior))
}

// proposeParts goes on with the snapshots of entities that have no message to take the next part
// along. Else one that leaves the memory between its messages would begin a snapshot with each,
// and never end one.
func (h *home) proposeParts() {
	sh := h.svc.shell
	h.snapshotting = slices.DeleteFunc(h.snapshotting, func(e *entity) bool {
		if len(e.parts.rest) == 0 || h.live[e.key] != e {
			return true
		}
		if e.lastSeq <= h.applied && !h.busy(defaultLane) && !sh.isFull(h.shard) && !sh.isReadOnly(h.shard) {
			ch := &durablepb.Change{Kind: e.key.kind, Id: e.key.id}
			e.parts.next(ch)
			_ = h.propose(e, Async, ch) // a part is never too large
		}
		return false
	})
}

// passivateExcess passivates the least recently used entities beyond Config.MaxLive.
func (h *home) passivateExcess() {
	for at := h.lru.Front(); at != nil && h.lru.Len() > h.svc.cfg.MaxLive; {
		e := at.Value.(*entity)
		at = at.Next()
		if at == nil || !h.passivate(e) { // the newest is about to be used
			return
		}
	}
}

// passivateIdle passivates the entities that had no message for Config.Idle.
func (h *home) passivateIdle(now time.Time) {
	h.sweepScheduled = false
	for at := h.lru.Front(); at != nil; {
		e := at.Value.(*entity)
		at = at.Next()
		if now.Sub(e.usedAt) < h.svc.cfg.Idle {
			return
		}
		h.passivate(e)
	}
}

// passivate drops an entity's behavior, if all its changes are applied. The next message starts it
// from the shard's state.
func (h *home) passivate(e *entity) bool {
	if e.lastSeq > h.applied || e.holdSeq > h.reached[e.holdLevel] {
		return false
	}
	delete(h.live, e.key)
	if e.lruElement != nil {
		h.lru.Remove(e.lruElement)
	}
	return true
}
