package entities

import (
	"errors"
	"fmt"
	"math"
	"math/bits"
	"slices"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/internal/entities/commitlog"
	"github.com/pando-go/pando/clusterd/internal/entities/contain"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
)

// This file decides when a snapshot replaces the events of a Sourced. Snapshots of whole shards
// are up to the backend.

// snapshotDue tells whether a snapshot is to take the place of the events, with those that
// come now. Beyond the number that the kind may say they must also take as much room
// as the last snapshot: else a large entity would be written anew again and again,
// and so each change costs twice its own size at most, whatever the entity's.
func (e *liveEntity) snapshotDue(more []*durablepb.Event) bool {
	n, bytes, state := len(more), 0, 0
	for _, ev := range more {
		bytes += len(ev.Data)
	}
	if e.rec != nil {
		n, bytes, state = n+len(e.rec.Events), bytes+e.rec.EventBytes, len(e.rec.State)
	}
	if e.kind.SnapshotEvery == 0 {
		return bytes+n*eventCost >= max(state, eventsRoom)
	}
	return n >= e.kind.SnapshotEvery && max(bytes, n) >= state // an event without fields has no bytes
}

const (
	eventCost  = 64      // of an event beside its data
	eventsRoom = 1 << 10 // of the events of an entity whose kind does not say
)

// usefulSnapshot returns the snapshot that is due, or nil if it is large and would free less than a
// third of the record. An entity that only grows is thus not written and sent twice. It is measured
// again when its record is twice that snapshot, so it takes no more room than if that had been stored.
// It is also measured once after each start, which has read all of it anyway.
//
// After a failure, the next attempt waits until the record has grown by a quarter.
func (c *Context) usefulSnapshot(b Sourced) []byte {
	e := c.entity
	stored := e.rec.Size(e.key)
	for _, ev := range c.events {
		stored += len(ev.Type) + len(ev.Data)
	}
	if stored < e.snapshotAt {
		return nil
	}
	limit := max(partBytes, stored-stored/3)
	if e.rec == nil || e.rec.State == nil {
		limit = math.MaxInt // without a first one, the next is due after every start
	}
	state, size, ok := c.trySnapshot(b, limit)
	switch {
	case !ok:
		e.snapshotAt = stored + stored/4
	case state == nil:
		e.snapshotAt = 2 * size
	default:
		e.snapshotAt = 0
	}
	return state
}

// changeSourced puts a snapshot in place of all events, if one is due. A large snapshot
// goes along with this message's events and those of the next ones, part by part, so
// that no command is larger than a message between nodes may be, and no message of
// the entity waits for all of it.
func (c *Context) changeSourced(b Sourced, ch *durablepb.Change) {
	e, size := c.entity, partBytes
	for _, ev := range c.events {
		size += len(ev.Type) + len(ev.Data) + eventCost
	}
	switch {
	case size > commitlog.MaxCommand:
		return // the next one has room
	case c.full:
		c.compactWhenFull(b, ch)
		return
	}
	if len(c.parts.rest) == 0 && e.snapshotDue(c.events) {
		state := c.usefulSnapshot(b)
		if state == nil {
			return
		}
		if len(state) <= partBytes {
			ch.Events, ch.Replace, ch.State = nil, true, state
			return
		}
		ch.First, c.parts = true, parts{state, len(c.events)}
		if e.rec != nil {
			c.parts.folds += len(e.rec.Events)
		}
	}
	c.parts.next(ch)
}

// compactWhenFull replaces all events with a snapshot while disk or memory is full, where that frees
// at least what it takes. It must be whole at once: parts of many entities would take the
// room that is left, and give none back before the last of them. It looks at each of the first
// events, since one may delete most of the state, and later after an eighth to a quarter more.
func (c *Context) compactWhenFull(b Sourced, ch *durablepb.Change) {
	rec := c.entity.rec
	if rec == nil {
		return
	}
	n := len(rec.Events)
	if every := max(1, 1<<bits.Len(uint(n))/8); n/every == (n+len(c.events))/every {
		return
	}
	room := int64(partBytes)
	if free, known := c.run.rt.backend.FreeSpace(); known {
		room = min(free/8, commitlog.MaxCommand/2) // others may do the same before the disk is measured again
	}
	shrink := 2
	if c.run.shard.capacity().Critical {
		shrink = 16 // the log grows by it until the shard's own snapshot
	}
	state, _, _ := c.trySnapshot(b, min((len(rec.State)+rec.EventBytes)/shrink, int(room)))
	if state != nil {
		ch.Events, ch.Replace, ch.State, c.parts = nil, true, state, parts{}
		c.entity.snapshotAt = 0
	}
}

// parts is a snapshot on its way into the log.
type parts struct {
	rest  []byte
	folds int // how many events it takes the place of
}

// partBytes is the size of a part.
const partBytes = 128 << 10

// next puts the next part into a change, if there is one.
func (p *parts) next(ch *durablepb.Change) {
	n := min(len(p.rest), partBytes)
	if n == 0 {
		return
	}
	ch.Part = p.rest[:n]
	p.rest = p.rest[n:]
	if len(p.rest) == 0 {
		ch.Folds, *p = uint32(p.folds), parts{} // even an empty rest would keep the snapshot
	}
}

// trySnapshot calls snapshotOf and logs any failure. A snapshot only saves space, so the message
// succeeds without one, and its events are stored.
func (c *Context) trySnapshot(b Sourced, limit int) (state []byte, size int, ok bool) {
	var err error
	onGoroutine(func() {
		contain.Guard(func() { state, size, err = snapshotOf(b, limit) }, func(reason any) { err = c.panicked(reason) })
	})
	if err != nil {
		c.run.rt.log.Warn("cannot take a snapshot; the entity keeps its events", "kind", c.Kind(), "id", c.ID(), "error", err,
			"remedy", "fix Snapshot; until then the entity grows, and starts more slowly")
	}
	return state, size, err == nil
}

// snapshotOf is a Sourced's state in the form in which it is stored. Beyond limit it returns only
// the size.
func snapshotOf(b Sourced, limit int) (state []byte, size int, err error) {
	m, err := b.Snapshot()
	if err != nil {
		return nil, 0, fmt.Errorf("durable: snapshot: %w", err)
	}
	if m == nil {
		return nil, 0, errors.New("durable: Snapshot returned nil")
	}
	name := m.ProtoReflect().Descriptor().FullName() + "\x00"
	size = len(name) + proto.Size(m)
	if size > limit {
		return nil, size, nil
	}
	state, err = proto.MarshalOptions{UseCachedSize: true}.MarshalAppend(append(make([]byte, 0, size), name...), m)
	if err != nil {
		return nil, 0, fmt.Errorf("durable: snapshot: %w", err)
	}
	return state, size, nil
}

// proposeParts continues with the snapshots of entities that have no message to take the next part
// along. Else one that leaves the memory between its messages would begin a snapshot with each,
// and never end one.
func (x *behaviorExecutor) proposeParts() {
	if len(x.snapshotting) == 0 {
		return
	}
	capacity := x.run.shard.capacity()
	x.snapshotting = slices.DeleteFunc(x.snapshotting, func(e *liveEntity) bool {
		if len(e.parts.rest) == 0 || x.live.byKey[e.key] != e {
			return true
		}
		if e.pos.Seq() <= x.run.log.Applied() && !x.run.log.Busy(Quorum) && capacity.growthError() == nil && !capacity.Unwritable {
			ch := &durablepb.Change{Kind: e.key.Kind, Id: e.key.ID}
			e.parts.next(ch)
			_ = x.run.propose(&e.entity, commitlog.Write{Level: Async, Change: ch}) // a part is never too large
		}
		return false
	})
}
