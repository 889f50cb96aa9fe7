package replica

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/ring/internal/ringpb"
	"github.com/pando-go/pando/clusterd/ring/wide"
)

// A mutation carries rows and range tombstones for one partition. A replica applies all of them in
// one step and stores them in one batch, or refuses all of them.

// Limits that depend on what a replica has stored.
const (
	// MaxValue is the size of the largest value or wide row, in bytes.
	MaxValue = 1 << 20
	// maxHeader bounds the range tombstones of a partition, which every read of it transfers.
	maxHeader = 256 << 10
	// maxRewritten bounds the stored rows that one mutation changes. They are all in memory at once.
	maxRewritten = 16 << 20
)

var errRewritesTooMuch = fmt.Errorf("the stored rows that the mutation changes have more than %d bytes", maxRewritten)

// handleMutation applies a mutation and replies.
func (m *Machine) handleMutation(r *keyRange, p *ringpb.Packet, e *ringpb.Entry) {
	out := &ringpb.WriteReply{Refused: writeTime(e) <= r.state.ClosedUpTo && !m.cfg.off.closed}
	if !out.Refused {
		changes, err := m.planMutation(r, e)
		switch {
		case m.mustLoad():
			return
		case err != nil:
			out.TooLarge, out.Splittable = err.Error(), errors.Is(err, errRewritesTooMuch)
		case !m.takeSpaceForAll(r, changes):
			return // the coordinator asks again
		default:
			m.setAll(r, changes)
		}
	}
	out.Clock = m.clock
	m.sendReply(p, r, &ringpb.Packet_WriteReply{WriteReply: out})
}

// planMutation returns the records that a mutation changes, or the limit that it exceeds. The caller
// must check mustLoad first.
func (m *Machine) planMutation(r *keyRange, e *ringpb.Entry) (changes []Record, err error) {
	header := r.headerAt(PositionOf(e))
	if len(e.Tombstones) > 0 {
		old := header
		header = join(old, headerOfMutation(e), r.state.LowWatermark)
		if proto.Size(header) > maxHeader && len(header.Tombstones) > len(old.GetTombstones()) {
			return nil, fmt.Errorf("the partition would have more than %d bytes of range tombstones", maxHeader)
		}
		changes = append(changes, Record{Position: PositionOf(header), Entry: header, old: old})
	}
	// All rows are loaded before any is merged, because the task starts again after each read.
	first, rewritten := len(changes), 0
	for _, part := range e.Rows {
		pos := Position(e.Table, e.Partition, part.Key)
		old := r.rows.get(pos)
		rewritten += ValueBytes(old)
		if rewritten > maxRewritten && !m.mustLoad() {
			return nil, errRewritesTooMuch
		}
		changes = append(changes, Record{Position: pos, old: old})
	}
	if m.mustLoad() {
		return nil, nil
	}
	now := time.Unix(0, min(m.wall(), writeTime(e))) // one clock that is ahead must not expire cells
	for i, part := range e.Rows {
		old := changes[first+i].old
		like := &ringpb.Entry{Table: e.Table, Partition: e.Partition, Key: part.Key, Time: writeTime(e), Node: e.Node}
		row := decodeRow(part.Value)
		if old != nil {
			row, like = wide.Merge(rowOf(old), row), lastWritten(old, like)
		}
		merged := applyHeader(header, RowEntry(like, wide.Compact(row, now)))
		if len(merged.Value) > MaxValue && grows(old, merged) {
			return nil, fmt.Errorf("the row %.20q would have %d bytes, the limit is %d", part.Key, len(merged.Value), MaxValue)
		}
		changes[first+i].Entry = merged
	}
	return slices.DeleteFunc(changes, func(rec Record) bool { return sumOf(rec.old) == sumOf(rec.Entry) }), nil
}

// headerOfMutation returns a header with the range tombstones of a mutation, under its stamp.
func headerOfMutation(e *ringpb.Entry) *ringpb.Entry {
	var stamped []*ringpb.RangeTombstone
	for _, t := range e.Tombstones {
		t = proto.CloneOf(t)
		t.WrittenAt = writeTime(e)
		stamped = append(stamped, t)
	}
	return newHeader(e, addTombstones(nil, stamped))
}

// takeSpaceForAll is takeSpace for changes that are made together or not at all.
func (m *Machine) takeSpaceForAll(r *keyRange, changes []Record) bool {
	before := m.space
	for _, rec := range changes {
		if !m.takeSpace(r, rec.old, rec.Entry) {
			m.space = before
			return false
		}
	}
	return true
}

// setAll makes the changes of one mutation.
func (m *Machine) setAll(r *keyRange, changes []Record) {
	for i, rec := range changes {
		m.observe(writeTime(rec.Entry))
		m.set(r, rec.Position, rec.old, rec.Entry)
		m.lastRecord().continues = i > 0
	}
}

// validMutation reports whether a mutation names a partition, and each row once.
func validMutation(e *ringpb.Entry) bool {
	for i := 1; i < len(e.Rows); i++ {
		if string(e.Rows[i-1].Key) >= string(e.Rows[i].Key) {
			return false
		}
	}
	return len(e.Partition) > 0
}

// sizeError returns the error for a mutation that exceeds a replica's limit.
func sizeError(reason string, splittable bool) error {
	if splittable {
		return fmt.Errorf("%w: %s", ErrMutationTooLarge, reason)
	}
	return fmt.Errorf("%w: %s", ErrTooLarge, reason)
}
