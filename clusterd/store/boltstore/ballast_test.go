package boltstore

import (
	"errors"
	"testing"

	"github.com/pando-go/pando/clusterd/store"
)

// TestDeletingFromAFullFile: a deletion copies the values that share a leaf with the deleted ones.
// There is room for that each time the file has been filled.
func TestDeletingFromAFullFile(t *testing.T) {
	s, err := Open(t.TempDir(), MaxSize(12<<20))
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	s.db.NoSync = true
	key := func(i int) []byte { return []byte{byte(i >> 8), byte(i)} }
	value, next := make([]byte, 64<<10), 0
	for round := range 20 {
		first := next
		for err = nil; err == nil; next++ {
			err = s.Apply([]store.Op{store.Put(key(next), value)}, true)
		}
		if !errors.Is(err, store.ErrFull) || next-first < 5 {
			t.Fatalf("round %d: %v after %d values, want ErrFull once the freed space is used", round, err, next-first)
		}
		at := 22*round + 1
		if err := s.Apply([]store.Op{store.DeleteRange(key(at), key(at+20))}, true); err != nil {
			t.Fatalf("round %d: deleting: %v", round, err)
		}
	}
}

func TestReusable(t *testing.T) {
	const size = 1600
	for _, tt := range []struct{ idle, canGrow, want int64 }{
		{400, 1 << 62, 0}, {640, 1 << 62, 240}, {640, 50, 100}, {640, 0, 40}, {1200, 0, 600},
	} {
		if got := reusable(size, tt.idle, tt.canGrow); got != tt.want {
			t.Errorf("%+v: got %d", tt, got)
		}
	}
}
