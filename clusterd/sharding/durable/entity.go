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
	*actorOf
	key    key
	kind   *kind
	rec    *record           // the state with all that was proposed
	fault  error             // why there is no behavior
	parts  parts             // of its snapshot that are still to be proposed
	last   uint64            // its newest command
	change int               // the place of its newest change in that
	taken  map[uint32]uint64 // by shard: the last message that it has taken, of those in commands
	used   time.Time
	place  *list.Element // in home.recent, nil if it stands
	up     bool          // its behavior has started
	preset bool          // its constructor makes a state that is not empty

	backoff *backoff // nil until it is needed

	holdSeq   uint64 // its outputs up to this command wait, or waited,
	holdLevel Level  // for this level
}

// entity returns the one that a message is for, started if needed.
func (h *home) entity(m *call) *entity {
	k := key{m.kind.name, m.id}
	now := time.Now()
	if e := h.live[k]; e != nil {
		if e.used = now; e.place != nil {
			h.recent.MoveToBack(e.place)
		}
		return e
	}
	e := &entity{key: k, kind: m.kind, rec: h.rep.get(k).branch(), used: now}
	h.enlist(e)
	h.live[k] = e
	h.renew(e)
	h.shrink()
	return e
}

// enlist keeps an entity among those that may leave the memory, unless it stands. With
// Kind.Remember that changes as its state comes and goes.
func (h *home) enlist(e *entity) {
	switch stands := e.stands(); {
	case stands && e.place != nil:
		h.recent.Remove(e.place)
		e.place = nil
	case !stands && e.place == nil:
		e.place = h.recent.PushBack(e)
	}
}

// renew gives an entity a fresh behavior with the state that was proposed last.
func (h *home) renew(e *entity) {
	e.up = false
	h.guardApart(&Context{entity: e}, func() { e.fault = e.construct() }, func(reason any) { e.fault = fmt.Errorf("panic: %v", reason) })
	if e.fault != nil {
		h.svc.log.Error("entity cannot start", "kind", e.key.kind, "id", e.key.id, "error", e.fault)
		e.fault = fmt.Errorf("%w: %w", ErrNotDone, e.fault)
	}
}

func (e *entity) construct() (err error) {
	if e.actorOf, err = e.kind.start(e.key.id); err != nil {
		return err
	}
	if b, ok := e.behavior.(Stateful); ok {
		e.preset = proto.Size(b.State()) > 0
	}
	return readable(e.rec.restore(e.behavior))
}

// proposeParts goes on with the snapshots of entities that have no message to take the next part
// along. Else one that leaves the memory between its messages would begin a snapshot with each,
// and never end one.
func (h *home) proposeParts() {
	sh := h.svc.shell
	h.folding = slices.DeleteFunc(h.folding, func(e *entity) bool {
		if len(e.parts.rest) == 0 || h.live[e.key] != e {
			return true
		}
		if e.last <= h.applied && !h.busy(ordinary) && !sh.isFull(h.shard) && !sh.isShut(h.shard) {
			ch := &durablepb.Change{Kind: e.key.kind, Id: e.key.id}
			e.parts.next(ch)
			_ = h.propose(e, Async, ch) // a part is never too large
		}
		return false
	})
}

// shrink lets those go that were used least recently, if there are too many.
func (h *home) shrink() {
	for at := h.recent.Front(); at != nil && h.recent.Len() > h.svc.cfg.MaxLive; {
		e := at.Value.(*entity)
		at = at.Next()
		if at == nil || !h.forget(e) { // the newest is about to be used
			return
		}
	}
}

// sweep lets those go that were not used for long.
func (h *home) sweep(now time.Time) {
	h.sweeper = false
	for at := h.recent.Front(); at != nil; {
		e := at.Value.(*entity)
		at = at.Next()
		if now.Sub(e.used) < h.svc.cfg.Idle {
			return
		}
		h.forget(e)
	}
}

// forget drops an entity's behavior, if the shard's state is up to it: the next
// message starts it from there.
func (h *home) forget(e *entity) bool {
	if e.last > h.applied || e.holdSeq > h.reached[e.holdLevel] {
		return false
	}
	delete(h.live, e.key)
	if e.place != nil {
		h.recent.Remove(e.place)
	}
	return true
}
