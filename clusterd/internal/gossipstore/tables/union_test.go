package tables

import (
	"fmt"
	"slices"
	"testing"

	"github.com/pando-go/pando/clusterd/internal/gossipstore"
	"github.com/pando-go/pando/clusterd/internal/gossipstore/spreadpb"
	"github.com/pando-go/pando/clusterd/store"
)

func TestUnionHasTheWritesOfAllStores(t *testing.T) {
	must := func(err error) {
		if t.Helper(); err != nil {
			t.Fatal(err)
		}
	}
	storeOf := func(purged int64, written map[string]int64) store.Store {
		u, s := Union{checkpoint: &spreadpb.Checkpoint{Purged: purged}, entries: map[gossipstore.Name]*gossipstore.Entry{}}, new(store.Memory)
		for key, at := range written {
			u.entries[gossipstore.Name{Table: "t", Key: key}] = &gossipstore.Entry{
				Table: "t", Key: key, Value: fmt.Sprintf("%32d", at), Stamp: gossipstore.Stamp{Time: at}, Merged: key == "merged",
			}
		}
		must(u.Store(s))
		return s
	}
	stores := []store.Store{
		storeOf(10, map[string]int64{"old": 1, "changed": 20, "merged": 20}),
		storeOf(0, map[string]int64{"old": 1, "changed": 21, "merged": 21, "new": 22, "deleted": 5}),
		new(store.Memory),
	}
	for range 2 {
		var u Union
		for _, s := range stores {
			must(u.Add(s))
		}
		restored := new(store.Memory)
		must(u.Store(restored))
		_, entries, err := load(restored)
		must(err)
		var got string
		for _, e := range entries {
			got += fmt.Sprintf("%s=%d ", e.Key, e.Stamp.Time)
		}
		if want := "changed=21 merged=21 new=22 old=1 "; got != want || u.Unmerged() != 1 {
			t.Errorf("got %q and %d unmerged keys, want %q and 1", got, u.Unmerged(), want)
		}
		slices.Reverse(stores)
	}
}
