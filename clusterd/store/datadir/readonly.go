package datadir

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/pando-go/pando/clusterd/internal/storage/boltfile"
	"github.com/pando-go/pando/clusterd/internal/storage/pebblestore"
	"github.com/pando-go/pando/clusterd/internal/storage/storedir"
	"github.com/pando-go/pando/clusterd/store"
)

// OpenCopy opens a backup file, or the directory of a store that is not in use, read-only. It reads a
// bbolt directory without converting it.
func OpenCopy(path string) (store.Store, error) { return openCopy(path) }

type readOnlyStore interface {
	store.Store
	Copied() bool
}

func openCopy(path string) (readOnlyStore, error) {
	file := path
	if info, err := os.Stat(path); err == nil && info.IsDir() {
		file = mainFile(path)
	}
	kind, err := storedir.KindOf(file)
	switch {
	case err != nil:
		return nil, err
	case kind == storedir.Moved:
		return nil, storedir.MovedError(file)
	case kind == storedir.Pebble && filepath.Base(file) == storedir.MainFile:
		return openPebble(filepath.Dir(file), pebblestore.ReadOnly())
	}
	s, err := openBolt(file, boltfile.Open)
	if err != nil {
		return nil, fmt.Errorf("datadir: read %s: %w", file, err)
	}
	return s, nil
}

// boltStore is a backup file, or the main file of a store that is not yet converted.
type boltStore struct {
	*boltfile.Reader
	fileID []byte
}

func openBolt(path string, open func(string) (*boltfile.Reader, error)) (boltStore, error) {
	r, err := open(path)
	if err != nil {
		return boltStore{}, err
	}
	id, err := storedir.FileID(path)
	if err != nil {
		return boltStore{}, errors.Join(err, r.Close())
	}
	return boltStore{r, id}, nil
}

// Copied is like the method of store.Copied.
func (s boltStore) Copied() bool { return s.IsCopy(s.fileID) }
