package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/pando-go/pando/clusterd/admin"
	"github.com/pando-go/pando/clusterd/sharding/boltstore"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/sharding/store"
	"github.com/pando-go/pando/clusterd/wholefile"
)

// restore asks no node: it makes the folder with which the first node of a new cluster
// starts. The others get their part from there.
func restore(ctx context.Context, c *call) (err error) {
	folder, files := filepath.Clean(c.args[0]), c.args[1:]
	if err := vacant(folder); err != nil {
		return err
	}
	var copies []store.Store
	defer func() {
		for _, s := range copies {
			err = errors.Join(err, s.Close())
		}
	}()
	for _, file := range files {
		s, err := boltstore.OpenCopy(file)
		if err != nil {
			return usagef("%s", err)
		}
		copies = append(copies, s)
	}
	uncertain, err := durable.Uncertain(copies)
	if err != nil {
		return err
	}
	note := ""
	if uncertain > 0 {
		note = fmt.Sprintf("; the last changes may be missing: of %d shards there are copies of too few nodes", uncertain)
	}
	draft := folder + ".part"
	if c.dry {
		if _, err := os.Lstat(draft); err == nil {
			return undone("restore", fmt.Errorf("%s: %w", draft, os.ErrExist))
		}
		return c.tell(admin.Effect{DryRun: true, Text: folder + " gets all shards, which these copies have" + note})
	}
	if err := os.MkdirAll(filepath.Dir(draft), 0o700); err != nil {
		return usagef("%s", err)
	}
	if err := os.Mkdir(draft, 0o700); err != nil {
		return undone("restore", err)
	}
	if err := fill(ctx, draft, copies); err != nil {
		return errors.Join(err, os.RemoveAll(draft))
	}
	if err := wholefile.Rename(draft, folder); err != nil {
		return err
	}
	return c.tell(admin.Effect{Text: folder + " is complete: start the first node of the new cluster with it" + note})
}

// fill makes a store of copies.
func fill(ctx context.Context, folder string, copies []store.Store) error {
	into, err := boltstore.Open(folder)
	if err != nil {
		return err
	}
	return errors.Join(durable.Restore(ctx, []store.Store{into}, copies, nil), into.Close())
}
