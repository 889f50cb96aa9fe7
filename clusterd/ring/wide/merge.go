package wide

import (
	"bytes"
	"cmp"
	"slices"
	"time"
)

// Merge merges two rows, which must not be nil. It is commutative, associative and idempotent.
func Merge(a, b *Row) *Row {
	all := &Row{Deleted: a.Deleted, KeepUntil: max(a.KeepUntil, b.KeepUntil)}
	if b.Deleted != nil && (a.Deleted == nil || b.GetDeleted() > a.GetDeleted()) {
		all.Deleted = b.Deleted
	}
	add := func(c *Cell) {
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
			add(slices.MaxFunc([]*Cell{x[0], y[0]}, compareCells))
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
func Compact(r *Row, now time.Time) *Row {
	cells := slices.Clone(r.GetCells())
	for i, c := range cells {
		if !c.GetDeleted() && c.GetExpires() != 0 && c.GetExpires() <= now.Unix() {
			cells[i] = &Cell{Column: c.GetColumn(), Written: c.GetWritten(), Expires: c.GetExpires(), Deleted: true}
		}
	}
	return &Row{Cells: cells, Deleted: r.Deleted, KeepUntil: r.KeepUntil}
}

// compareCells orders two cells of a column; the greater wins. The newer is greater. On a tie, a
// tombstone beats an expiring cell, which beats a permanent one. Then expiry, value and TTL decide.
// The tombstone of an expired cell ranks just above the cells with that expiry.
func compareCells(a, b *Cell) int {
	return cmp.Or(
		cmp.Compare(a.GetWritten(), b.GetWritten()),
		cmp.Compare(strength(a), strength(b)),
		cmp.Compare(a.GetExpires(), b.GetExpires()),
		cmp.Compare(deleted(a), deleted(b)),
		bytes.Compare(a.GetValue(), b.GetValue()),
		cmp.Compare(a.GetTtl(), b.GetTtl()),
	)
}

func strength(c *Cell) int {
	switch {
	case c.GetExpires() != 0:
		return 1
	case c.GetDeleted():
		return 2
	}
	return 0
}

func deleted(c *Cell) int {
	if c.GetDeleted() {
		return 1
	}
	return 0
}
