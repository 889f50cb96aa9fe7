package rows

import (
	"fmt"
	"testing"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/clusterd/store"
)

// countingStore counts the rows that scans visit.
type countingStore struct {
	store.Store
	rows int
}

func (s *countingStore) Range(from, to []byte, f func(key, value []byte) error) error {
	return s.Store.Range(from, to, func(key, value []byte) error { s.rows++; return f(key, value) })
}

// tenants returns a stored replica with n entities, of which each tenant has 20.
func tenants(t *testing.T, n int, change func(i int) *durablepb.Change) (*replica, *countingStore) {
	s := &countingStore{Store: new(store.Memory)}
	r := newReplica(t, 1, 0, func() (store.Store, error) { return s, nil })
	r.commit(func() {
		for i := range n {
			r.w.add(shardstate.Key{Kind: someEntity.Kind, ID: fmt.Sprintf("{x}%d/%d", i/20, i%20)}, change(i))
		}
	})
	r.checkpoint()
	s.rows = 0
	return r, s
}

func TestIDsReadOnlyTheirPrefix(t *testing.T) {
	for _, n := range []int{10_000, longtest.Pick(1000, 100_000)} {
		r, s := tenants(t, n, func(i int) *durablepb.Change {
			ch := &durablepb.Change{Replace: true, State: []byte{1}}
			for j := 0; i == 7*20 && j < 500; j++ {
				ch.Timers = append(ch.Timers, &durablepb.Timer{Name: fmt.Sprint(1000 + j), Type: "tick", Due: 1, Run: 1, Seq: 1})
			}
			return ch
		})
		for _, prefix := range []string{"{x}7/", ""} {
			s.rows = 0
			page, err := r.IDs(t.Context(), &durablepb.IDRange{Kind: someEntity.Kind, Prefix: prefix, Limit: 20})
			check(t, err)
			t.Logf("%d entities, prefix %q: %d rows", n, prefix, s.rows)
			if len(page.Ids) != 20 || page.More != (prefix == "") || s.rows < 20 || s.rows > 30 {
				t.Errorf("got %v from %d rows, want 20 IDs from at most 30", page, s.rows)
			}
		}
	}
}

func TestLargeStatesEndAPageOfIDs(t *testing.T) {
	state := append([]byte{1}, make([]byte, maxScanBytes/4)...)
	r, _ := tenants(t, 6, func(int) *durablepb.Change { return &durablepb.Change{Replace: true, State: state} })
	r.commit(func() { r.w.events(shardstate.Key{Kind: someEntity.Kind, ID: "{x}z"}, false, 1, 1) })
	page, err := r.IDs(t.Context(), &durablepb.IDRange{Kind: someEntity.Kind, Limit: 20})
	if err != nil || len(page.Ids) != 4 || !page.More {
		t.Errorf("got %v and %v, want 4 IDs and more", page, err)
	}
}
