package pebblestore

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	bolt "go.etcd.io/bbolt"
	"go.uber.org/goleak"

	"github.com/pando-go/pando/clusterd/internal/storage/boltfile"
	"github.com/pando-go/pando/clusterd/internal/storage/storedir"
	"github.com/pando-go/pando/clusterd/internal/storage/storeformat"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/clusterd/store"
	"github.com/pando-go/pando/clusterd/store/storetest"
	"github.com/pando-go/pando/remote/wholefile"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func wantError(t *testing.T, got, want error) {
	t.Helper()
	if !errors.Is(got, want) {
		t.Fatalf("got %v, want %v", got, want)
	}
}

// smallTables makes a little data cause flushes and compactions.
func smallTables(s *Store) { s.reserve.unit = minUnit }

func open(t testing.TB, dir string, opts ...Option) *Store {
	t.Helper()
	s, err := Open(dir, opts...)
	must(t, err)
	t.Cleanup(func() { _ = s.Close() })
	return s
}

func key(n int) []byte { return fmt.Appendf(nil, "k%08d", n) }

// noise returns incompressible bytes that depend only on the arguments.
func noise(seed, size int) []byte {
	b := make([]byte, size)
	_, _ = rand.NewChaCha8([32]byte{byte(seed), byte(seed >> 8), byte(seed >> 16)}).Read(b)
	return b
}

// batch returns the nth batch of a workload that appends to a log, truncates it and records n.
func batch(n int) []store.Op {
	ops := []store.Op{store.Put(key(n), noise(n, 100+n*7919%20_000)), store.Put([]byte("last"), fmt.Append(nil, n))}
	if n%10 == 0 {
		ops = append(ops, store.DeleteRange(key(0), key(max(0, n-30))))
	}
	return ops
}

func applyBatches(t *testing.T, s store.Store, first, last int) {
	t.Helper()
	for n := first; n <= last; n++ {
		must(t, s.Apply(batch(n), true))
	}
}

func content(t *testing.T, s store.Store) map[string]string {
	t.Helper()
	m := map[string]string{}
	must(t, s.Range(nil, nil, func(k, v []byte) error { m[string(k)] = string(v); return nil }))
	return m
}

// checkBatches checks that s holds exactly the batches 1 to last, with last ≥ atLeast.
func checkBatches(t *testing.T, s store.Store, atLeast int) (last int) {
	t.Helper()
	got, model := content(t, s), new(store.Memory)
	_, _ = fmt.Sscan(got["last"], &last)
	applyBatches(t, model, max(1, last-50), last)
	if equal := maps.Equal(got, content(t, model)); last < atLeast || !equal {
		t.Fatalf("got batches up to %d (intact: %v), want at least %d", last, equal, atLeast)
	}
	return last
}

func TestConformance(t *testing.T) {
	storetest.Run(t, func(t *testing.T) (store.Store, func() store.Store) {
		s := open(t, t.TempDir())
		return s, func() store.Store {
			must(t, s.Close())
			return open(t, s.dir)
		}
	})
}

func TestPointReads(t *testing.T) {
	s := open(t, t.TempDir())
	must(t, s.Apply([]store.Op{store.Put([]byte("a"), []byte("1")), store.Put([]byte("a\x00"), nil), store.Put([]byte("bb"), nil)}, true))
	for k, want := range map[string]string{"a": "a=1", "b": "", "bb": "bb=", "": ""} {
		got := ""
		must(t, s.Range([]byte(k), []byte(k+"\x00"), func(k, v []byte) error { got += string(k) + "=" + string(v); return nil }))
		if got != want {
			t.Errorf("%q: got %q, want %q", k, got, want)
		}
	}
}

func TestInvalidCallsFail(t *testing.T) {
	if _, err := Open(t.TempDir(), CacheSize(-1)); err == nil {
		t.Error("a negative cache size was accepted")
	}
	s := open(t, t.TempDir())
	for _, size := range []int{0, bolt.MaxKeySize + 1} {
		if s.Apply(append(batch(1), store.Put(make([]byte, size), nil)), true) == nil || len(content(t, s)) > 0 {
			t.Errorf("a key of %d bytes was accepted", size)
		}
	}
	must(t, s.Close())
	_, snapshotErr := s.Snapshot()
	_, spaceErr := s.Space()
	for _, err := range []error{s.Apply(nil, true), s.Range(nil, nil, nil), s.Adopt(), snapshotErr, spaceErr} {
		wantError(t, err, os.ErrClosed)
	}
	before := files(t, s.dir)
	wantError(t, open(t, s.dir, ReadOnly()).Apply(batch(1), true), errReadOnly)
	if !maps.Equal(before, files(t, s.dir)) {
		t.Error("a read-only store changed the directory")
	}
}

func TestOpenDuringRestore(t *testing.T) {
	dir := t.TempDir()
	staging, err := wholefile.StageDir(dir)
	must(t, err)
	s := open(t, staging)
	applyBatches(t, s, 1, 3)
	must(t, s.Close())
	_, err = Open(dir)
	wantError(t, err, wholefile.ErrStaged)
	must(t, wholefile.CommitDir(staging, dir))
	if s = open(t, dir); checkBatches(t, s, 3) != 3 || s.Copied() {
		t.Error("a renamed store counts as a copy")
	}
}

func TestBoltDirectoryIsRefused(t *testing.T) {
	dir := t.TempDir()
	b, err := boltfile.Create(filepath.Join(dir, storedir.MainFile))
	must(t, err)
	must(t, errors.Join(b.Finish(), b.Close()))
	if _, err := Open(dir); !strings.Contains(fmt.Sprint(err), "datadir.Open") {
		t.Errorf("got %v, want advice to use datadir.Open", err)
	}
}

func TestCopyIsDetectedUntilAdopted(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("copies are detected only on Linux")
	}
	s, dir := open(t, t.TempDir()), t.TempDir()
	must(t, s.Close())
	must(t, os.CopyFS(dir, os.DirFS(s.dir)))
	for start, want := range []bool{true, true, false} {
		if s = open(t, dir); s.Copied() != want {
			t.Fatalf("start %d: got Copied %v, want %v", start, !want, want)
		}
		if start == 1 {
			must(t, s.Adopt())
		}
		must(t, s.Close())
	}
}

func TestDeletedFilesFailWrites(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("deleted files are detected only on Linux")
	}
	for _, name := range []string{"", storedir.MainFile, storedir.PebbleDir} {
		s := open(t, t.TempDir())
		must(t, os.RemoveAll(filepath.Join(s.dir, name)))
		for range 3 {
			if s.Apply(batch(1), true) == nil {
				t.Fatalf("a write succeeded after %q was deleted", name)
			}
		}
	}
}

// files returns the content of a store's files by path.
func files(t *testing.T, dir string) map[string]string {
	t.Helper()
	m := map[string]string{}
	must(t, filepath.WalkDir(dir, func(path string, e os.DirEntry, err error) error {
		if err != nil || e.IsDir() || e.Name() == reserveFile {
			return err
		}
		b, err := os.ReadFile(path)
		m[path] = string(b)
		return err
	}))
	return m
}

// TestDamageIsNeverSilent damages each file in several ways. The store must return an error, have
// all its data, or lack only the last batch and count as a copy.
func TestDamageIsNeverSilent(t *testing.T) {
	longtest.OrRace(t)
	const batches = 25
	s := open(t, t.TempDir(), smallTables)
	applyBatches(t, s, 1, batches)
	must(t, s.Close())
	dir, refused := s.dir, 0
	for path, intact := range files(t, dir) {
		used := len(strings.TrimRight(intact, "\x00"))
		variants := [][]byte{nil, {}}
		for _, at := range []int{used / 3, used / 2, used - 30, used - 1} {
			if at > 0 {
				flipped := []byte(intact)
				flipped[at] ^= 4
				variants = append(variants, flipped, []byte(intact[:at]))
			}
		}
		for _, damaged := range variants {
			aside := filepath.Join(t.TempDir(), "aside") // renaming keeps the file's ID
			if damaged == nil {
				must(t, os.Rename(path, aside))
			} else {
				must(t, os.WriteFile(path, damaged, 0o600))
			}
			if s, err := Open(dir, ReadOnly()); err != nil {
				before := files(t, dir)
				_, err = Open(dir)
				wantError(t, err, storeformat.ErrDamaged)
				if refused++; !maps.Equal(before, files(t, dir)) {
					t.Fatalf("%s: Open changed a directory that it refused", path)
				}
			} else {
				if err := s.Range(nil, nil, func(_, _ []byte) error { return nil }); err != nil {
					wantError(t, err, storeformat.ErrDamaged)
				} else if checkBatches(t, s, batches-1) < batches && !s.Copied() {
					t.Fatalf("%s: the last batch was lost silently", path)
				}
				must(t, s.Close())
			}
			if damaged == nil {
				must(t, os.Rename(aside, path))
			}
			must(t, os.WriteFile(path, []byte(intact), 0o600))
		}
	}
	if refused == 0 {
		t.Error("no damage was refused")
	}
}

func TestSnapshotIsABoltFile(t *testing.T) {
	for _, c := range []struct{ pairs, keySize, valueSize int }{{0, 0, 0}, {1, 0, 0}, {5000, 300, 100}, {41, 32_000, 0}, {9, 0, 300_000}} {
		s, dir := open(t, t.TempDir()), t.TempDir()
		for n := range c.pairs {
			must(t, s.Apply([]store.Op{store.Put(append(key(n), noise(n, c.keySize)...), noise(n, c.valueSize))}, false))
		}
		want := content(t, s)
		snap, err := s.Snapshot()
		must(t, err)
		must(t, s.Apply([]store.Op{store.DeleteRange(nil, nil)}, true))
		var file bytes.Buffer
		n, err := snap.WriteTo(&file)
		must(t, errors.Join(err, snap.Close()))
		if n != snap.Size() || n != int64(file.Len()) {
			t.Fatalf("%v: wrote %d bytes and reported %d, want %d", c, file.Len(), n, snap.Size())
		}
		path := filepath.Join(dir, storedir.MainFile)
		must(t, os.WriteFile(path, file.Bytes(), 0o600))
		db, err := bolt.Open(path, 0o600, &bolt.Options{ReadOnly: true})
		must(t, err)
		must(t, db.View(func(tx *bolt.Tx) error { return <-tx.Check() }))
		must(t, db.Close())
		b, err := boltfile.Open(path)
		must(t, err)
		if !maps.Equal(content(t, b), want) || !b.IsCopy(nil) {
			t.Errorf("%v: the backup differs from the store, or does not count as a copy", c)
		}
		must(t, b.Close())
	}
}

func TestStalledSnapshotDoesNotBlockClose(t *testing.T) {
	s := open(t, t.TempDir())
	applyBatches(t, s, 1, 5)
	snap, err := s.Snapshot()
	must(t, err)
	r, w := io.Pipe()
	go func() { _, err := snap.WriteTo(w); w.CloseWithError(err) }()
	_, err = io.CopyN(io.Discard, r, 10_000)
	must(t, errors.Join(err, s.Apply(batch(6), true), s.Close()))
	_, err = io.Copy(io.Discard, r)
	wantError(t, err, os.ErrClosed)
}

// BenchmarkAppend appends synced entries to 256 logs, as durable entities do.
func BenchmarkAppend(b *testing.B) {
	s, value := open(b, b.TempDir()), noise(0, 250)
	b.ReportAllocs()
	for n := 0; b.Loop(); n++ {
		must(b, s.Apply([]store.Op{store.Put(append(key(n%256), key(n)...), value)}, true))
	}
}
