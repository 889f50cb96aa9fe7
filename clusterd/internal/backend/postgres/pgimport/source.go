package pgimport

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/pando-go/pando/clusterd/backup"
	"github.com/pando-go/pando/clusterd/internal/backend/raft/layout"
	"github.com/pando-go/pando/clusterd/internal/operations/clusterbackup"
	"github.com/pando-go/pando/clusterd/internal/storage/storeformat"
	"github.com/pando-go/pando/clusterd/store"
	"github.com/pando-go/pando/clusterd/store/datadir"
)

// source is the entity stores of a cluster, opened read-only.
type source struct {
	layout.Shards
	stores []store.Store
	others []string // the stores of other services
}

func (s *source) open(ctx context.Context, paths []string) (err error) {
	for _, path := range paths {
		switch {
		case ctx.Err() != nil:
			err = ctx.Err()
		case !backup.IsCluster(path):
			err = s.addNode(path)
		case len(paths) == 1:
			err = s.addClusterBackup(ctx, path)
		default:
			err = fmt.Errorf("%w: a cluster backup cannot be combined with other sources", ErrInvalid)
		}
		if err != nil {
			return err
		}
	}
	if len(s.stores) == 0 {
		return errors.New("the sources have no store with entities")
	}
	s.Shards, err = layout.OpenShards(ctx, s.stores)
	return err
}

// addNode adds a backup file, or all stores in or below a directory.
func (s *source) addNode(path string) error {
	paths := []string{path}
	info, err := os.Stat(path)
	if err == nil && info.IsDir() {
		paths, err = datadir.List(path)
	}
	if err != nil {
		return fmt.Errorf("%w: %w", ErrInvalid, err)
	}
	for _, path := range paths {
		if err := s.addStore(path); err != nil {
			return err
		}
	}
	return nil
}

func (s *source) addClusterBackup(ctx context.Context, dir string) error {
	saved, err := backup.OpenCluster(ctx, dir, nil)
	if err != nil {
		return err
	}
	for _, one := range saved.Summary().Stores {
		if one.Content != string(backup.Durable) {
			s.others = append(s.others, one.Content)
		} else if err := s.addStore(filepath.Join(dir, clusterbackup.EntitiesFile)); err != nil {
			return err
		}
	}
	return nil
}

func (s *source) addStore(path string) error {
	opened, err := datadir.OpenCopy(path)
	switch {
	case errors.Is(err, store.ErrLocked):
		return fmt.Errorf("%s is in use; stop all nodes first, with pandoctl shutdown", path)
	case err != nil:
		return err
	case !storeformat.Durable.Owns(opened):
		s.others = append(s.others, path)
		return opened.Close()
	}
	s.stores = append(s.stores, storeformat.File{Store: opened, Path: path})
	return nil
}

func (s *source) close() {
	for _, opened := range s.stores {
		_ = opened.Close() // it was only read
	}
}
