package main

import (
	"context"
	"encoding/binary"
	"errors"
	"math"
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/ring"
	"github.com/pando-go/pando/clusterd/ring/wide"
	"github.com/pando-go/pando/examples/cql/internal/native"
	"github.com/pando-go/pando/examples/cql/internal/row"
	"github.com/pando-go/pando/examples/cql/internal/value"
)

// Until an upgrade is finalized, nodes write rows in the legacy way, which release 4e52676e
// understands: one row at a time, with the ring's Put and Delete. Reads understand both ways.

// wideProtocol is the version of the cluster's protocol that ring.Apply needs.
const wideProtocol = 3

func (s *server) finalized() bool { return s.node.Finalized() >= wideProtocol }

// finalize finalizes the upgrade, or waits until this node knows that another one has.
func (s *server) finalize(ctx context.Context) error {
	if s.finalized() {
		return nil
	}
	err := s.node.FinalizeUpgrade(ctx)
	if err == nil && !s.finalized() {
		err = errors.New("cannot finalize the upgrade while a member runs an earlier release")
	}
	if err != nil {
		return &native.Error{Code: native.CodeUnavailable, Text: err.Error(), Level: native.Quorum, Need: len(s.node.View().Members)/2 + 1}
	}
	return nil
}

// finalizeIfNew finalizes a cluster that has never had a keyspace and has no member of release
// 4e52676e. Such a cluster has no data to roll back with.
func (s *server) finalizeIfNew(ctx context.Context) error {
	for range keyspaces.At(s.node).All() {
		return nil
	}
	if slices.ContainsFunc(s.node.View().Members, func(m clusterd.Member) bool { return m.Info.Speaks() < wideProtocol }) {
		return nil
	}
	return s.finalize(ctx)
}

// writesLegacy reports whether changes must be written in the legacy way. A node may learn of a table
// just before it learns of the finalization that preceded it, and then waits.
func (s *server) writesLegacy(ctx context.Context, changes ...*change) (bool, error) {
	if slices.ContainsFunc(changes, func(ch *change) bool { return ch.table.stored.GetFinalized() }) {
		return false, s.finalize(ctx)
	}
	if s.finalized() {
		return false, nil
	}
	s.legacyWarning.Do(func() {
		s.log.Warn("deletions, batches and TRUNCATE can lose writes until the upgrade is finalized: run pandoctl finalize once all nodes are upgraded")
	})
	return true, nil
}

// writesWholeRows reports whether a legacy write replaces the whole row, as it does with at most one
// value column.
func (t *table) writesWholeRows() bool { return len(t.columns)-t.keyColumns() <= 1 }

// onlyRow returns the row of a legacy mutation.
func (m mutation) onlyRow() (string, *wide.Row) {
	for key, row := range m.Rows {
		return key, row
	}
	panic("cql: legacy mutation without a row")
}

// writeLegacy writes a legacy mutation.
func writeLegacy(ctx context.Context, to ring.TableAt[*wide.Row], m mutation, level ring.Level) error {
	key, r := m.onlyRow()
	options := []ring.WriteOption{level, ring.Part(m.Partition)}
	if m.table.writesWholeRows() {
		options = append(options, ring.Timestamp(time.UnixMicro(row.Written(r))))
	}
	// In a merged row, a deletion with USING TIMESTAMP is stored as a value, to keep its timestamp.
	if r.Deleted != nil && len(r.Cells) == 0 && (m.table.writesWholeRows() || r.KeepUntil == 0) {
		return to.Delete(ctx, key, options...)
	}
	return to.Put(ctx, key, &wide.Row{Cells: r.Cells, Deleted: r.Deleted}, options...)
}

// keyLiteral returns the encoding of a literal in a table's primary key. Release 4e52676e encoded
// the double NaN differently from drivers, and its tables may have rows under that key.
func (t *table) keyLiteral(typ value.Type, b []byte) []byte {
	if typ.Kind == value.Double.Kind && !t.stored.GetFinalized() && math.IsNaN(math.Float64frombits(binary.BigEndian.Uint64(b))) {
		return binary.BigEndian.AppendUint64(nil, 0x7FF8000000000001)
	}
	return b
}
