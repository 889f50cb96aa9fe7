package backup_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"testing"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/backup"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/internal/testsupport/faultydisk"
	"github.com/pando-go/pando/clusterd/ring"
	"github.com/pando-go/pando/clusterd/store"
	"github.com/pando-go/pando/clusterd/store/datadir"
)

var numbers = ring.NewTable[*wrapperspb.Int64Value]("numbers")

func want(t testing.TB, got, want error) {
	t.Helper()
	if !errors.Is(got, want) {
		t.Fatalf("got %v, want %v", got, want)
	}
}

// transfer copies one store into another and closes both.
func transfer(t *testing.T, from, to store.Store) {
	var ops []store.Op
	want(t, from.Range(nil, nil, func(k, v []byte) error {
		ops = append(ops, store.Put([]byte(string(k)), []byte(string(v))))
		return nil
	}), nil)
	want(t, errors.Join(to.Apply(ops, true), to.Close(), from.Close()), nil)
}

// runRing calls f for 20 keys on a ring without redundancy. It returns copies of the stores.
func runRing(t *testing.T, stores []*store.Memory, f func(k *clustertest.Kit, key int64)) (copies []store.Store) {
	clustertest.Run(t, len(stores), func(i int) clusterd.Config {
		host := ring.Host(ring.Config{Replicas: 1, Expect: len(stores), Store: stores[i-1]})
		return clusterd.Config{Logger: slog.New(slog.DiscardHandler), Services: []clusterd.Service{host}}
	}, func(k *clustertest.Kit) {
		k.Settle()
		for key := range int64(20) {
			f(k, key)
		}
		for _, s := range stores {
			copies = append(copies, s.Copy())
		}
	})
	return copies
}

func TestRestore(t *testing.T) {
	t.Chdir(t.TempDir())
	ctx, sources := t.Context(), []string{"bolt", "pebble"}
	copies := runRing(t, []*store.Memory{{}, {}}, func(k *clustertest.Kit, key int64) {
		want(k.T, numbers.At(k.Node(1)).Put(k.T.Context(), fmt.Sprint(key), wrapperspb.Int64(key)), nil)
	})
	want(t, os.Mkdir("bolt", 0o700), nil) // the directory of an older release
	old, err := faultydisk.Snapshotter{Memory: copies[0].(*store.Memory)}.Snapshot()
	want(t, err, nil)
	var oldFile bytes.Buffer
	_, err = old.WriteTo(&oldFile)
	want(t, errors.Join(err, os.WriteFile(filepath.Join("bolt", "shards.db"), oldFile.Bytes(), 0o600)), nil)
	current, err := datadir.Open("pebble")
	want(t, err, nil)
	transfer(t, copies[1], current)
	for _, paths := range [][]string{nil, {"missing"}, {"pebble", "."}} {
		_, err := backup.Open(ctx, paths, nil)
		want(t, err, backup.ErrInvalid)
	}
	half, err := backup.Open(ctx, sources[1:], nil)
	want(t, err, nil)
	defer half.Close()
	all, err := backup.Open(ctx, sources, nil)
	want(t, err, nil)
	defer all.Close()
	if half.Loss() == "" || all.Loss() != "" || all.Service() != backup.Ring {
		t.Errorf("got losses %q and %q of %s, want a loss only for half of the ring", half.Loss(), all.Loss(), all.Service())
	}

	target := []string{"new"}
	canceled, cancel := context.WithCancel(ctx)
	cancel()
	want(t, all.Restore(canceled, target, backup.Options{}), context.Canceled)
	want(t, half.Restore(ctx, target, backup.Options{}), backup.ErrIncomplete)
	want(t, half.Restore(ctx, target, backup.Options{AcceptLoss: true, DryRun: true}), nil)
	for _, dirs := range [][]string{nil, {""}, {"bolt"}, {"x", filepath.Join("x", "y")}} {
		want(t, all.Restore(ctx, dirs, backup.Options{}), backup.ErrInvalid)
	}
	if entries, _ := os.ReadDir("."); len(entries) != len(sources) {
		t.Fatalf("got %v, want only the backups", entries)
	}

	want(t, all.Restore(ctx, target, backup.Options{}), nil)
	if after, _ := os.ReadFile(filepath.Join("bolt", "shards.db")); !bytes.Equal(after, oldFile.Bytes()) {
		t.Error("the restore has changed the bbolt directory")
	}
	restored := loadStore(t, "new")
	runRing(t, []*store.Memory{restored}, func(k *clustertest.Kit, key int64) {
		if got, ok, err := numbers.At(k.Node(1)).Get(k.T.Context(), fmt.Sprint(key)); !ok || got.Value != key {
			k.T.Errorf("got %v, %v, want %d", got, err, key)
		}
	})
}
