// Package row interprets the wide rows of the ring as rows of a CQL table. It is pure.
package row

import (
	"cmp"
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/ring/wide"
)

// Marker is the column of the row marker, the cell that keeps an inserted row live without values.
const Marker = 0

// Cell returns the cell of a column, nil if it has no value now.
func Cell(r *wide.Row, column uint32, now time.Time) *wide.Cell {
	i, ok := slices.BinarySearchFunc(r.GetCells(), column, func(c *wide.Cell, column uint32) int { return cmp.Compare(c.GetColumn(), column) })
	if !ok || !live(r.Cells[i], now) {
		return nil
	}
	return r.Cells[i]
}

func live(c *wide.Cell, now time.Time) bool {
	return !c.GetDeleted() && (c.GetExpires() == 0 || c.GetExpires() > now.Unix())
}

// Live reports whether a row has a live cell.
func Live(r *wide.Row, now time.Time) bool {
	return slices.ContainsFunc(r.GetCells(), func(c *wide.Cell) bool { return live(c, now) })
}

// Expiry returns when the last cell of a row expires, zero for never. A row tombstone never expires,
// since it must shadow later writes with older timestamps.
func Expiry(r *wide.Row) time.Time {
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
