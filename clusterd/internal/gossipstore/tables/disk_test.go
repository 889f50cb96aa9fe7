package tables

import (
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/internal/gossipstore"
	"github.com/pando-go/pando/clusterd/store"
)

// TestForeignStore: a store with something else in it is refused, not overwritten.
func TestForeignStore(t *testing.T) {
	for name, ops := range map[string][]store.Op{
		"something else":  {store.Put([]byte("shard 1"), []byte("x"))},
		"a later version": {store.Put(formatKey, []byte("pando tables 2"))},
		"a broken row":    {store.Put(formatKey, []byte(format)), store.Put(checkpointKey, nil), store.Put([]byte("r\xff"), nil)},
	} {
		s := new(store.Memory)
		if err := s.Apply(ops, true); err != nil {
			t.Fatal(err)
		}
		if _, _, err := load(s); !errors.Is(err, ErrStore) {
			t.Errorf("%s: got %v, want %v", name, err, ErrStore)
		}
	}
	if checkpoint, entries, err := load(new(store.Memory)); checkpoint != nil || entries != nil || err != nil {
		t.Errorf("an empty store: got %v, %v, %v", checkpoint, entries, err)
	}
}

type keeper struct{ store.Store }

func (k keeper) Install(n *clusterd.Node) error {
	t, err := Install(n)
	return errors.Join(err, t.UseStore(k.Store))
}

// TestChangedOnDisk flips each bit of each key and value that a node has stored.
func TestChangedOnDisk(t *testing.T) {
	s := new(store.Memory)
	clustertest.Run(t, 1, func(int) clusterd.Config { return clusterd.Config{Services: []clusterd.Service{keeper{s}}} }, func(k *clustertest.Kit) {
		if err := Of(k.Node(1)).Write(gossipstore.Write{Table: "t", Key: "k", Value: "v"}); err != nil {
			k.T.Fatal(err)
		}
		time.Sleep(time.Second)
	})
	if _, entries, err := load(s); len(entries) != 1 || err != nil {
		t.Fatalf("got %v, %v, want one entry", entries, err)
	}
	unnoticed := 0
	err := s.Range(nil, nil, func(key, value []byte) error {
		for bit := range 8 * (len(key) + len(value)) {
			changed, both := s.Copy(), slices.Concat(key, value)
			both[bit/8] ^= 1 << (bit % 8)
			if err := changed.Apply([]store.Op{store.Delete(key), store.Put(both[:len(key)], both[len(key):])}, true); err != nil {
				return err
			}
			if _, _, err := load(changed); err == nil {
				unnoticed++
			}
		}
		return nil
	})
	if err != nil || unnoticed > 0 {
		t.Errorf("got %v and %d flips that were not noticed", err, unnoticed)
	}
}

func TestStoreWithoutChecksums(t *testing.T) {
	s := new(store.Memory)
	for key, value := range map[string]string{"f": "pando tables 1", "m": "\x09\x07\x00\x00\x00\x00\x00\x00\x00", "r\x01tk": "\x0a\x01t\x12\x01k\x1a\x01v"} {
		if err := s.Apply([]store.Op{store.Put([]byte(key), []byte(value))}, true); err != nil {
			t.Fatal(err)
		}
	}
	if checkpoint, entries, err := load(s); err != nil || checkpoint.GetUid() != 7 || len(entries) != 1 || entries[0].Value != "v" {
		t.Errorf("got %v, %v, %v", checkpoint, entries, err)
	}
}
