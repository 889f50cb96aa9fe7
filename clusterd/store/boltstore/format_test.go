package boltstore

import (
	"path/filepath"
	"strings"
	"testing"

	bolt "go.etcd.io/bbolt"
)

func TestFileOfTheFuture(t *testing.T) {
	dir := t.TempDir()
	s, err := Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	db, err := bolt.Open(filepath.Join(dir, fileName), 0o600, nil)
	if err != nil {
		t.Fatal(err)
	}
	err = db.Update(func(tx *bolt.Tx) error { return tx.Bucket(formatBucket).Put(formatBucket, []byte{0, 0, 0, 7}) })
	if err != nil {
		t.Fatal(err)
	}
	if err := db.Close(); err != nil {
		t.Fatal(err)
	}
	if _, err = Open(dir); err == nil || !strings.Contains(err.Error(), "format 7, and this release knows formats up to 1") {
		t.Errorf("got %v, want both versions", err)
	}
	if _, err = OpenCopy(dir); err == nil || !strings.Contains(err.Error(), "format 7") {
		t.Errorf("as a copy: got %v, want its version", err)
	}
}
