package store

import (
	"fmt"
	"testing"
)

// TestDeletedKeysLeaveNoBuckets: keys that begin with a hash, as those of a ring do, have a bucket each.
func TestDeletedKeysLeaveNoBuckets(t *testing.T) {
	key := func(i int) []byte { return fmt.Appendf(nil, "%05d/key", i) }
	var m Memory
	apply := func(ops ...Op) {
		t.Helper()
		if err := m.Apply(ops, true); err != nil {
			t.Fatal(err)
		}
	}
	for i := range 100 {
		apply(Put(key(i), nil))
	}
	for _, c := range []struct {
		op   Op
		left int
	}{
		{Delete(key(0)), 99},
		{Delete(append(key(1), 's')), 99},
		{DeleteRange(key(10), key(20)), 89},
		{DeleteRange(key(40), key(30)), 89},
		{DeleteRange(key(50), nil), 39},
	} {
		apply(c.op)
		keys := 0
		if err := m.Range(nil, nil, func(_, _ []byte) error { keys++; return nil }); err != nil {
			t.Fatal(err)
		}
		if keys != c.left || len(m.buckets) != c.left {
			t.Errorf("deleted from %q to %q: got %d keys on %d buckets, want %d of each", c.op.Key, c.op.To, keys, len(m.buckets), c.left)
		}
	}
}
