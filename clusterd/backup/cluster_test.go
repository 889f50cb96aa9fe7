package backup_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/backup"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/internal/storage/pebblestore"
	"github.com/pando-go/pando/clusterd/internal/storage/storeformat"
	"github.com/pando-go/pando/clusterd/replicated"
	"github.com/pando-go/pando/clusterd/ring"
	"github.com/pando-go/pando/clusterd/store"
	"github.com/pando-go/pando/clusterd/store/datadir"
	"github.com/pando-go/pando/remote/wholefile"
)

var settings = replicated.NewMap[int]("settings")

// loadStore reads a restored store into memory.
func loadStore(t *testing.T, dir string) *store.Memory {
	t.Helper()
	s, err := pebblestore.Open(dir) // it refuses a bbolt directory
	want(t, err, nil)
	if s.Copied() {
		t.Errorf("%s counts as a copy", dir)
	}
	data := new(store.Memory)
	transfer(t, s, data)
	return data
}

func openStore(t *testing.T) datadir.Store {
	s, err := datadir.Open(t.TempDir())
	want(t, err, nil)
	return s
}

func text(content string) func() (store.Snapshot, error) {
	return func() (store.Snapshot, error) { return textSnapshot{strings.NewReader(content), func() {}}, nil }
}

func allServices(entities, rows, schema store.Store) clusterd.Config {
	return nodeWith(bank(entities), ring.Host(ring.Config{Store: rows}), replicated.Host(replicated.StoredIn(schema)))
}

func TestAllStores(t *testing.T) {
	t.Chdir(t.TempDir())
	stores := map[int]datadir.Stores{}
	runCluster(t, 3, func(i int) clusterd.Config {
		s := datadir.Stores{"bank": openStore(t), "rows": openStore(t), "schema": openStore(t), "own": openStore(t)}
		stores[i] = s
		want(t, s["own"].Apply([]store.Op{store.Put([]byte("f"), fmt.Append(nil, i))}, true), nil)
		return allServices(s["bank"], s["rows"], s["schema"])
	}, func(i int) snapshots {
		all := stores[i].Snapshots()
		all["../notes"] = text(fmt.Sprint(i))
		all["bank"] = func() (store.Snapshot, error) { // a wrapper hides what the store contains
			snap, err := stores[i]["bank"].Snapshot()
			return struct{ store.Snapshot }{snap}, err
		}
		return all
	}, func(c cluster) {
		for _, s := range stores {
			defer s["own"].Close()
		}
		ctx, node := c.T.Context(), c.Node(1)
		want(c.T, errors.Join(credit.Call(ctx, node, "ada", 1), numbers.At(node).Put(ctx, "a", wrapperspb.Int64(2)), settings.At(node).Set("a", 3)), nil)
		time.Sleep(time.Second)
		_, err := c.save(ctx, "monday", backup.SaveOptions{})
		want(c.T, err, nil)
	})

	saved, err := backup.OpenCluster(t.Context(), "monday", nil)
	want(t, err, nil)
	if s := saved.Summary(); len(s.Stores) != 5 || len(s.Omitted)+len(s.Losses) > 0 {
		t.Errorf("got %+v, want five complete stores", s)
	}
	want(t, saved.Restore(t.Context(), []string{"1"}, backup.Options{}), backup.ErrIncomplete)
	want(t, os.Mkdir("2", 0o700), nil)
	startTooEarly := func(_, _ int) { // sees what a killed restore would leave
		for _, s := range saved.Summary().Stores {
			for _, dir := range []string{"1", "2"} {
				_, err := datadir.OpenAll(dir, s.Dir)
				want(t, err, wholefile.ErrStaged)
				_, err = datadir.Open(filepath.Join(dir, s.Dir))
				want(t, err, wholefile.ErrStaged)
			}
		}
	}
	want(t, saved.Restore(t.Context(), []string{"1", "2", "3"}, backup.Options{Progress: startTooEarly}), nil)
	runCluster(t, 3, func(i int) clusterd.Config {
		dir := fmt.Sprint(i)
		load := func(name string) store.Store { return loadStore(t, filepath.Join(dir, name)) }
		own, _ := os.ReadFile(filepath.Join(dir, "opaque", "snapshot"))
		want(t, load("own").Range(nil, nil, func(_, v []byte) error { own = append(own, v...); return nil }), nil)
		if string(own) != dir+dir {
			t.Errorf("got %q in the own stores of node %d, want its number twice", own, i)
		}
		return allServices(load("bank"), load("rows"), load("schema"))
	}, nil, func(c cluster) {
		one, _ := balance.Call(c.T.Context(), c.Node(2), "ada", entity.None{})
		two, _, _ := numbers.At(c.Node(2)).Get(c.T.Context(), "a")
		if three, _ := settings.At(c.Node(2)).Get("a"); one != 1 || two.GetValue() != 2 || three != 3 {
			c.T.Errorf("got %v, %v and %v, want 1, 2 and 3", one, two, three)
		}
	})
}

func TestOneDirectoryGetsReplicatedWritesThatSomeNodesLack(t *testing.T) {
	t.Chdir(t.TempDir())
	stores := map[int]datadir.Store{}
	var stale store.Snapshot
	runCluster(t, 3, func(i int) clusterd.Config {
		stores[i] = openStore(t)
		return nodeWith(replicated.Host(replicated.StoredIn(stores[i])))
	}, func(i int) snapshots {
		if i == 3 {
			return snapshots{"schema": func() (store.Snapshot, error) { return stale, nil }}
		}
		return snapshots{"schema": stores[i].Snapshot}
	}, func(c cluster) {
		time.Sleep(5 * time.Second)
		var err error
		stale, err = stores[3].Snapshot()
		want(c.T, errors.Join(err, settings.At(c.Node(1)).Set("a", 3)), nil)
		time.Sleep(time.Second)
		saved, err := c.save(c.T.Context(), "monday", backup.SaveOptions{})
		want(c.T, err, nil)
		want(c.T, saved.Restore(c.T.Context(), []string{"1"}, backup.Options{}), nil)
	})
	runCluster(t, 1, func(int) clusterd.Config {
		return nodeWith(replicated.Host(replicated.StoredIn(loadStore(t, "1/schema"))))
	}, nil, func(c cluster) {
		if got, _ := settings.At(c.Node(1)).Get("a"); got != 3 {
			c.T.Errorf("got %d, want 3", got)
		}
	})
}

func TestRingWithFailingStores(t *testing.T) {
	stores := map[int]datadir.Store{}
	var failing atomic.Int64
	runCluster(t, 3, func(i int) clusterd.Config {
		stores[i] = openStore(t)
		return nodeWith(ring.Host(ring.Config{Store: stores[i]}))
	}, func(i int) snapshots {
		return snapshots{"": func() (store.Snapshot, error) {
			if i <= int(failing.Load()) {
				return nil, errors.New("bad disk")
			}
			return stores[i].Snapshot()
		}}
	}, func(c cluster) {
		ctx, dir := c.T.Context(), t.TempDir()
		failing.Store(1)
		saved, err := c.save(ctx, t.TempDir(), backup.SaveOptions{})
		want(c.T, err, nil)
		wantOmitted(c.T, saved, "n1:1: cannot take a snapshot: bad disk")

		failing.Store(2)
		_, err = c.save(ctx, dir, backup.SaveOptions{})
		want(c.T, err, backup.ErrIncomplete)
		_, err = c.save(ctx, dir, backup.SaveOptions{AcceptLoss: true})
		want(c.T, err, nil)
		saved, err = backup.OpenCluster(ctx, dir, nil)
		want(c.T, err, nil)
		want(c.T, saved.Restore(ctx, []string{t.TempDir()}, backup.Options{}), backup.ErrIncomplete)

		failing.Store(3)
		_, err = c.save(ctx, t.TempDir(), backup.SaveOptions{AcceptLoss: true})
		wantText(c.T, err, "no store could be copied")
	})
}

func wantOmitted(t testing.TB, saved *backup.Cluster, texts ...string) {
	t.Helper()
	for _, text := range texts {
		if got := fmt.Sprint(saved.Summary().Omitted); !strings.Contains(got, text) {
			t.Errorf("got omissions %s, want %q", got, text)
		}
	}
}

// externalEntities announces what the PostgreSQL backend announces.
type externalEntities struct{}

func (externalEntities) Install(n *clusterd.Node) error {
	return n.ServiceHandle().PublishMeta("entities.external", "PostgreSQL")
}

func TestOmissionsAreNamed(t *testing.T) {
	cfg := func(int) clusterd.Config {
		return nodeWith(externalEntities{}, ring.Host(ring.Config{}), replicated.Host())
	}
	runCluster(t, 1, cfg, func(int) snapshots { return snapshots{"": text("x")} }, func(c cluster) {
		want(c.T, settings.At(c.Node(1)).Set("a", 1), nil)
		c.Add()
		saved, err := c.save(c.T.Context(), t.TempDir(), backup.SaveOptions{})
		want(c.T, err, nil)
		wantOmitted(c.T, saved, "the entities in PostgreSQL", "the ring", "replicated data", "n2:1, because it runs no admin service")
	})
	runCluster(t, 1, cfg, nil, func(c cluster) {
		wantText(c.T, c.agents[1].Stream(c.T.Context(), io.Discard), "nothing to back up: the entities are in PostgreSQL")
	})
}

func TestClusterCannotBeBackedUp(t *testing.T) {
	dir := t.TempDir()
	runCluster(t, 3, bankInMemory, nil, func(c cluster) {
		c.Kill(2)
		c.Kill(3)
		_, err := c.save(c.T.Context(), dir, backup.SaveOptions{})
		want(c.T, err, backup.ErrUnavailable)
	})
	wantEmpty(t, dir)
}

// A backup that ends midway leaves no files and no open snapshots.
func TestInterruptedBackup(t *testing.T) {
	large := strings.Repeat("x", 6<<20)
	for name, test := range map[string]struct {
		kill int
		want string
	}{
		"canceled": {0, "context canceled"}, "coordinator dies": {1, "cannot copy"}, "source dies": {3, "cannot copy the data of n3:1"},
	} {
		t.Run(name, func(t *testing.T) {
			var open atomic.Int64
			runCluster(t, 3, func(int) clusterd.Config { return nodeWith() }, func(i int) snapshots {
				if i != 3 {
					return nil
				}
				return snapshots{"": func() (store.Snapshot, error) {
					open.Add(1)
					return textSnapshot{strings.NewReader(large), func() { open.Add(-1) }}, nil
				}}
			}, func(c cluster) {
				ctx, cancel := context.WithCancel(c.T.Context())
				defer cancel()
				dir := t.TempDir()
				_, err := c.save(ctx, dir, backup.SaveOptions{Progress: func(p backup.Progress) {
					if p.Done > 0 && test.kill == 0 {
						cancel()
					} else if p.Done > 0 {
						c.Kill(test.kill)
					}
				}})
				wantText(c.T, err, test.want)
				wantEmpty(c.T, dir)
				c.Eventually("the snapshot is closed", func() bool { return open.Load() == 0 })
			})
		})
	}
}

// The stream is never silent for long, and a node's session outlasts the wait for its turn.
func TestSlowSnapshot(t *testing.T) {
	runCluster(t, 2, func(int) clusterd.Config { return nodeWith() }, func(i int) snapshots {
		return snapshots{"": func() (store.Snapshot, error) {
			if i == 1 {
				time.Sleep(90 * time.Second)
			}
			return text("x")()
		}}
	}, func(c cluster) {
		last := time.Now()
		_, err := c.save(c.T.Context(), t.TempDir(), backup.SaveOptions{Progress: func(backup.Progress) {
			if silence := time.Since(last); silence > 5*time.Second {
				c.T.Errorf("no progress was reported for %v", silence)
			}
			last = time.Now()
		}})
		want(c.T, err, nil)
	})
}

func smallStream(t *testing.T) (stream []byte) {
	runCluster(t, 3, bankInMemory, func(int) snapshots { return snapshots{"notes": text("some notes")} }, func(c cluster) {
		want(c.T, credit.Call(c.T.Context(), c.Node(1), "ada", 1), nil)
		stream = c.stream(1)
	})
	return stream
}

func flipped(b []byte, at int) []byte {
	b = bytes.Clone(b)
	b[at] ^= 1
	return b
}

func TestDamagedStream(t *testing.T) {
	stream, dir := smallStream(t), t.TempDir()
	for at := len(stream) - 1; at >= 0; at -= len(stream) / 12 {
		for _, damaged := range [][]byte{stream[:at], flipped(stream, at)} {
			if _, err := backup.Save(t.Context(), bytes.NewReader(damaged), dir, backup.SaveOptions{}); err == nil {
				t.Fatalf("damage at byte %d of %d was not detected", at, len(stream))
			}
			wantEmpty(t, dir)
		}
	}
}

func TestDamagedFiles(t *testing.T) {
	dir := t.TempDir()
	_, err := backup.Save(t.Context(), bytes.NewReader(smallStream(t)), dir, backup.SaveOptions{})
	want(t, err, nil)
	for _, name := range []string{"pando-backup.json", "entities.db", "store-0002.db"} {
		path := filepath.Join(dir, name)
		good, err := os.ReadFile(path)
		want(t, err, nil)
		for _, damaged := range [][]byte{nil, {}, good[:len(good)/2], flipped(good, len(good)/2)} {
			if damaged == nil {
				want(t, os.Remove(path), nil)
			} else {
				want(t, os.WriteFile(path, damaged, 0o600), nil)
			}
			_, err := backup.OpenCluster(t.Context(), dir, nil)
			want(t, err, backup.ErrDamaged)
			wantText(t, err, name)
		}
		want(t, os.WriteFile(path, good, 0o600), nil)
	}
	_, err = backup.OpenCluster(t.Context(), dir, nil)
	want(t, err, nil)
	_, err = backup.OpenCluster(t.Context(), t.TempDir(), nil)
	want(t, err, backup.ErrInvalid)
}

// The store of the entities is not transferred, but its name is restored.
func TestRestoreKeepsStoreName(t *testing.T) {
	s := openStore(t) // a stand-in with the same marker
	defer s.Close()
	want(t, s.Apply([]store.Op{store.Put([]byte(storeformat.Durable), []byte("12345678"))}, true), nil)
	snap, err := s.Snapshot()
	want(t, err, nil)
	var stream []byte
	runCluster(t, 3, bankInMemory, func(i int) snapshots {
		return map[int]snapshots{1: {"bank": func() (store.Snapshot, error) { return snap, nil }}}[i]
	}, func(c cluster) { stream = c.stream(1) })
	if bytes.Contains(stream, []byte("12345678")) {
		t.Error("the stream contains the node's store")
	}
	saved, err := backup.Save(t.Context(), bytes.NewReader(stream), t.TempDir(), backup.SaveOptions{})
	want(t, err, nil)
	dir := t.TempDir()
	want(t, saved.Restore(t.Context(), []string{dir}, backup.Options{}), nil)
	if loadStore(t, filepath.Join(dir, "bank")).Size() == 0 {
		t.Error("the restored store is empty")
	}
}

// The previous release cannot restore a store whose entry names no engine.
func TestManifestNamesTheEngine(t *testing.T) {
	dir := t.TempDir()
	saved, err := backup.Save(t.Context(), bytes.NewReader(smallStream(t)), dir, backup.SaveOptions{})
	want(t, err, nil)
	manifest, err := os.ReadFile(filepath.Join(dir, "pando-backup.json"))
	want(t, err, nil)
	if got, stores := bytes.Count(manifest, []byte(`"engine": "pebble"`)), len(saved.Summary().Stores); got != stores {
		t.Errorf("got the engine for %d of %d stores in %s", got, stores, manifest)
	}
}
