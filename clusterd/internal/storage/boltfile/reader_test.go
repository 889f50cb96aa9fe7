package boltfile

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	bolt "go.etcd.io/bbolt"

	"github.com/pando-go/pando/clusterd/store"
)

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// build returns the path of a new backup file.
func build(t *testing.T, puts ...store.Op) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "file")
	b, err := Create(path)
	check(t, err)
	for _, op := range puts {
		check(t, b.Put(op.Key, op.Value))
	}
	check(t, errors.Join(b.Finish(), b.Close()))
	return path
}

func mustOpen(t *testing.T, path string) *Reader {
	t.Helper()
	r, err := Open(path)
	check(t, err)
	t.Cleanup(func() { _ = r.Close() })
	return r
}

func TestBuilderSortsAndKeepsTheLastValue(t *testing.T) {
	put := func(key string, size int) store.Op { return store.Put([]byte(key), make([]byte, size)) }
	r := mustOpen(t, build(t, put("c", 1), put("d", batchSize), put("b", 2), put("c", 3), put("a", 0), put("b", 4)))
	for _, test := range []struct {
		from, to []byte
		want     string
	}{{nil, []byte("d"), "a0 b4 c3 "}, {[]byte("bb"), nil, fmt.Sprintf("c3 d%d ", batchSize)}} {
		got := ""
		check(t, r.Range(test.from, test.to, func(k, v []byte) error { got += fmt.Sprintf("%s%d ", k, len(v)); return nil }))
		if got != test.want {
			t.Errorf("from %q to %q: got %q, want %q", test.from, test.to, got, test.want)
		}
	}
	if !r.IsCopy([]byte("id")) || r.Apply(nil, true) == nil {
		t.Error("the file does not count as a read-only copy")
	}
}

func TestOpenRefuses(t *testing.T) {
	used, empty := build(t), filepath.Join(t.TempDir(), "empty")
	db, err := bolt.Open(used, 0o600, nil)
	check(t, errors.Join(err, os.WriteFile(empty, nil, 0o600)))
	defer db.Close()
	if _, err := Open(used); !errors.Is(err, store.ErrLocked) {
		t.Errorf("in use: got %v, want ErrLocked", err)
	}
	if _, err := Open(empty); !strings.Contains(fmt.Sprint(err), "it is empty") {
		t.Errorf("an empty file: got %v", err)
	}
	if _, err := Open(empty + "2"); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("a missing file: got %v", err)
	}
}
