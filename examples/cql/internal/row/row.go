// Package row merges what was written to a row, cell by cell, as Cassandra does: the newest
// value of each column wins. It is pure.
package row

import (
	"bytes"
	"cmp"
	"slices"
	"time"

	"github.com/pando-go/pando/examples/cql/cqlpb"
)

// Marker is the column of the row marker, the cell that keeps an inserted row live without values.
const Marker = 0

// Merge merges two rows without changing them. It is commutative, associative and idempotent.
func Merge(a, b *cqlpb.Row) *cqlpb.Row {
	all := &cqlpb.Row{Deleted: a.Deleted}
	if b.Deleted != nil && (a.Deleted == nil || b.GetDeleted() > a.GetDeleted()) {
		all.Deleted = b.Deleted
	}
	add := func(c *cqlpb.Cell) {
		if all.Deleted == nil || c.GetWritten() > all.GetDeleted() {
			all.Cells = append(all.Cells, c)
		}
	}
	x, y := a.GetCells(), b.GetCells()
	for len(x) > 0 && len(y) > 0 {
		switch {
		case x[0].GetColumn() < y[0].GetColumn():
			add(x[0])
			x = x[1:]
		case x[0].GetColumn() > y[0].GetColumn():
			add(y[0])
			y = y[1:]
		default:
			add(slices.MaxFunc([]*cqlpb.Cell{x[0], y[0]}, Compare))
			x, y = x[1:], y[1:]
		}
	}
	for _, c := range slices.Concat(x, y) {
		add(c)
	}
	return all
}

// Compact returns a row in which tombstones replace the expired cells. They shadow the same writes.
// A cell that had only lost its value would read as empty on a node whose clock is behind.
func Compact(r *cqlpb.Row, now time.Time) *cqlpb.Row {
	cells := slices.Clone(r.GetCells())
	for i, c := range cells {
		if !c.GetDeleted() && !live(c, now) {
			cells[i] = &cqlpb.Cell{Column: c.GetColumn(), Written: c.GetWritten(), Expires: c.GetExpires(), Deleted: true}
		}
	}
	return &cqlpb.Row{Cells: cells, Deleted: r.Deleted}
}

// Compare orders two cells of a column; the greater wins. The newer is greater. On a tie, a
// tombstone beats an expiring cell, which beats a permanent one. Then expiry, value and TTL decide.
// The tombstone of an expired cell ranks just above the cells with that expiry.
func Compare(a, b *cqlpb.Cell) int {
	return cmp.Or(
		cmp.Compare(a.GetWritten(), b.GetWritten()),
		cmp.Compare(strength(a), strength(b)),
		cmp.Compare(a.GetExpires(), b.GetExpires()),
		cmp.Compare(deleted(a), deleted(b)),
		bytes.Compare(a.GetValue(), b.GetValue()),
		cmp.Compare(a.GetTtl(), b.GetTtl()),
	)
}

func strength(c *cqlpb.Cell) int {
	switch {
	case c.GetExpires() != 0:
		return 1
	case c.GetDeleted():
		return 2
	}
	return 0
}

func deleted(c *cqlpb.Cell) int {
	if c.GetDeleted() {
		return 1
	}
	return 0
}

// Cell returns the cell of a column, nil if it has no value now.
func Cell(r *cqlpb.Row, column uint32, now time.Time) *cqlpb.Cell {
	i, ok := slices.BinarySearchFunc(r.GetCells(), column, func(c *cqlpb.Cell, column uint32) int { return cmp.Compare(c.GetColumn(), column) })
	if !ok || !live(r.Cells[i], now) {
		return nil
	}
	return r.Cells[i]
}

func live(c *cqlpb.Cell, now time.Time) bool {
	return !c.GetDeleted() && (c.GetExpires() == 0 || c.GetExpires() > now.Unix())
}

// Live reports whether a row has a live cell.
func Live(r *cqlpb.Row, now time.Time) bool {
	return slices.ContainsFunc(r.GetCells(), func(c *cqlpb.Cell) bool { return live(c, now) })
}

// Expiry returns when the last cell of a row expires, zero for never. A row tombstone never expires,
// since it must shadow later writes with older timestamps.
func Expiry(r *cqlpb.Row) time.Time {
	last := int64(0)
	for _, c := range r.GetCells() {
		if !c.GetDeleted() && c.GetExpires() == 0 {
			return time.Time{}
		}
		last = max(last, c.GetExpires())
	}
	if last == 0 || r.Deleted != nil {
		return time.Time{}
	}
	return time.Unix(last, 0)
}
