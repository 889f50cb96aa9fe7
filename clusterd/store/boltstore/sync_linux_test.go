package boltstore

import (
	"errors"
	"os"
	"reflect"
	"testing"
)

// failMetaSync has the sync fail that follows the next write of a meta page: bbolt gets a pipe
// in the place of its file for that. It has no hook for this, so the test reaches into it.
func failMetaSync(t *testing.T, s *Store) (undo func()) {
	t.Helper()
	r, w, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	db, metas := reflect.ValueOf(s.db).Elem(), int64(2*s.db.Info().PageSize)
	file := (**os.File)(db.FieldByName("file").Addr().UnsafePointer())
	writeAt := (*func([]byte, int64) (int, error))(db.FieldByName("ops").FieldByName("writeAt").Addr().UnsafePointer())
	handle := *file
	*writeAt = func(b []byte, at int64) (int, error) {
		if at < metas {
			*file = w
		}
		return handle.WriteAt(b, at)
	}
	return func() {
		*file, *writeAt = handle, handle.WriteAt
		if err := errors.Join(r.Close(), w.Close()); err != nil {
			t.Error(err)
		}
	}
}

// TestFailedSync: nothing is there of a batch whose last sync has failed, though all of it was written.
func TestFailedSync(t *testing.T) {
	for _, next := range []string{"write", "restart"} {
		t.Run(next, func(t *testing.T) {
			s := reopen(t, t.TempDir())
			defer func() { closeStore(t, s) }()
			for n := range 4 { // either meta page has its turn
				if err := putSized(s, n, 5000); err != nil {
					t.Fatal(err)
				}
				undo := failMetaSync(t, s)
				err := putSized(s, 100+n, 5000)
				if undo(); err == nil {
					t.Fatal("the batch has not failed")
				}
				if next == "restart" {
					closeStore(t, s)
					s = reopen(t, s.dir)
				}
				if got := count(t, s); got != n+1 || s.Copied() {
					t.Fatalf("got %d keys, want %d; counts as a copy: %v", got, n+1, s.Copied())
				}
			}
		})
	}
}
