package pebblestore

import (
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/internal/storage/storeformat"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/clusterd/store"
)

func TestDamageOfAnOpenStoreIsReported(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("an open file cannot be deleted")
	}
	corrupt := func(path string) error {
		data, err := os.ReadFile(path)
		must(t, err)
		data[10] ^= 0xff
		return os.WriteFile(path, data, 0o600)
	}
	read := func(s *Store) error { return s.Range(nil, nil, func(_, _ []byte) error { return nil }) }
	backUp := func(s *Store) error {
		snap, err := s.Snapshot()
		if err != nil {
			return err
		}
		return snap.Close()
	}
	for name, c := range map[string]struct {
		files  string
		damage func(path string) error
		use    func(*Store) error
	}{
		"read of a corrupted table":   {"*.sst", corrupt, read},
		"backup of a corrupted table": {"*.sst", corrupt, backUp},
		"deleted table":               {"*.sst", os.Remove, backUp},
		"deleted table, idle store":   {"*.sst", os.Remove, nil},
		"truncated table":             {"*.sst", func(path string) error { return os.Truncate(path, 100) }, backUp},
		"deleted manifest":            {"MANIFEST*", os.Remove, backUp},
		"deleted manifest marker":     {"marker.manifest*", os.Remove, backUp},
	} {
		t.Run(name, func(t *testing.T) {
			if c.use == nil {
				longtest.Only(t)
			}
			s, found := open(t, t.TempDir()), make(chan error, 10)
			s.OnDamage(func(err error) { found <- err })
			// Pebble would read a table with deletions in the background.
			must(t, s.Apply([]store.Op{store.Put(key(1), noise(1, 1000))}, true))
			must(t, s.session.db.Flush())
			paths, err := filepath.Glob(filepath.Join(s.pebbleDir(), c.files))
			must(t, err)
			for _, path := range paths {
				must(t, c.damage(path))
			}
			if c.use != nil {
				if err := c.use(s); err != nil && strings.Contains(err.Error(), "\n") {
					t.Errorf("got %q, want one line", err)
				}
			}
			select {
			case err := <-found:
				wantError(t, err, storeformat.ErrDamaged)
			case <-time.After(time.Minute):
				t.Fatal("no damage was reported")
			}
			_ = backUp(s) // it finds the damage again
			if s.OnDamage(func(err error) { found <- err }); len(found) != 1 {
				t.Errorf("got %d more reports, want only the one to the new function", len(found))
			}
		})
	}
}

func TestCompactionsAreNotDamage(t *testing.T) {
	longtest.OrRace(t)
	s := open(t, t.TempDir(), smallTables)
	s.OnDamage(func(err error) { t.Error(err) })
	se := s.session
	se.background.Go(func() {
		for sleep(se.guard.stopped, 100*time.Microsecond) {
			s.checkFiles(se)
		}
	})
	applyBatches(t, s, 1, 150)
}
