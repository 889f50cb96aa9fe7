package row

import (
	"math/rand/v2"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/ring/wide"
)

func random(r *rand.Rand) *wide.Row {
	row := &wide.Row{}
	for column := range uint32(4) {
		if r.IntN(3) == 0 {
			continue
		}
		c := &wide.Cell{Column: column, Written: r.Int64N(4), Deleted: r.IntN(4) == 0}
		if !c.Deleted {
			c.Value, c.Expires, c.Ttl = []byte{byte(r.IntN(2))}, r.Int64N(3), uint32(r.IntN(2))
		}
		row.Cells = append(row.Cells, c)
	}
	if r.IntN(3) == 0 {
		row.Deleted = new(r.Int64N(4))
	}
	return wide.Merge(row, row)
}

// TestMergeInAnyOrder: a row is the same from whichever copies, in whatever order.
func TestMergeInAnyOrder(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	for range 3_000 {
		a, b, c := random(r), random(r), random(r)
		before := proto.Clone(a)
		if got, want := wide.Merge(a, b), wide.Merge(b, a); !proto.Equal(got, want) {
			t.Fatalf("%v and %v: got %v and %v", a, b, got, want)
		}
		if got, want := wide.Merge(wide.Merge(a, b), c), wide.Merge(a, wide.Merge(b, c)); !proto.Equal(got, want) {
			t.Fatalf("%v, %v and %v: got %v and %v", a, b, c, got, want)
		}
		if got := wide.Merge(wide.Merge(a, b), b); !proto.Equal(got, wide.Merge(a, b)) {
			t.Fatalf("%v and twice %v: got %v", a, b, got)
		}
		if !proto.Equal(a, before) {
			t.Fatalf("%v was changed to %v", before, a)
		}
	}
}

func TestRowLivesWhileACellDoes(t *testing.T) {
	at := func(s int64) time.Time { return time.Unix(s, 0) }
	inserted := &wide.Row{Cells: []*wide.Cell{{Column: Marker, Written: 1}, {Column: 3, Written: 1, Value: []byte("v")}}}
	updated := &wide.Row{Cells: []*wide.Cell{{Column: 3, Written: 2, Value: []byte("w"), Expires: 100}}}
	both := wide.Merge(inserted, updated)
	if c := Cell(both, 3, at(99)); string(c.GetValue()) != "w" {
		t.Errorf("before it expires: got %v", c)
	}
	if c := Cell(both, 3, at(100)); c != nil || !Live(both, at(100)) || Live(updated, at(100)) {
		t.Errorf("after it has expired: got %v", c)
	}
	gone := wide.Merge(both, &wide.Row{Deleted: proto.Int64(2)})
	if Live(gone, at(0)) || Live(wide.Merge(inserted, gone), at(0)) {
		t.Errorf("after the deletion: got %v", gone)
	}
}

// TestExpiry: a row goes at the time when its last value does, unless something in it stays.
func TestExpiry(t *testing.T) {
	r := rand.New(rand.NewPCG(3, 4))
	went := 0
	for range 3_000 {
		row := wide.Merge(random(r), random(r))
		at := Expiry(row)
		if at.IsZero() {
			continue
		}
		went++
		if Live(row, at) || !Live(row, at.Add(-time.Second)) || row.Deleted != nil {
			t.Fatalf("%v goes at %v", row, at)
		}
	}
	if went < 100 {
		t.Errorf("only %d rows went", went)
	}
}

// TestCompactCommutesWithMerge: it makes no difference which copies were compacted before a merge.
func TestCompactCommutesWithMerge(t *testing.T) {
	r, now := rand.New(rand.NewPCG(5, 6)), time.Unix(1, 0)
	for range 3_000 {
		a, b := random(r), random(r)
		all, early := wide.Merge(a, b), wide.Merge(wide.Compact(a, now), b)
		if got, want := wide.Compact(early, now), wide.Compact(all, now); !proto.Equal(got, want) {
			t.Fatalf("%v and %v: got %v, want %v", a, b, got, want)
		}
		if got, want := Expiry(early), Expiry(all); !got.Equal(want) {
			t.Fatalf("%v and %v: got expiry %v, want %v", a, b, got, want)
		}
	}
}
