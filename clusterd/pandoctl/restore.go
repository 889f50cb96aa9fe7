package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/pando-go/pando/clusterd/admin"
	replicated "github.com/pando-go/pando/clusterd/internal/gossipstore/tables"
	"github.com/pando-go/pando/clusterd/internal/storeformat"
	"github.com/pando-go/pando/clusterd/ring"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/store"
	"github.com/pando-go/pando/clusterd/store/boltstore"
	"github.com/pando-go/pando/clusterd/wholefile"
)

// restorePlan describes how a set of backups is restored.
type restorePlan struct {
	lossWarning string // suffix of any message; "" = the backups are complete
	advice      string // suffix of the success message
	fill        func(into []store.Store) error
}

// restore works offline: it creates the data folders for the first nodes of a new cluster. The
// other nodes replicate from those.
func restore(ctx context.Context, c *call) (err error) {
	folders, err := newFolders(c.args[0])
	if err != nil {
		return err
	}
	var copies []store.Store
	defer func() {
		if errors.Is(err, context.Canceled) {
			err = fmt.Errorf("interrupted, nothing is restored: %w", err)
		}
		err = errors.Join(err, closeAll(copies))
	}()
	for _, file := range c.args[1:] {
		s, err := boltstore.OpenCopy(file)
		if err != nil {
			return usagef("%s", err)
		}
		copies = append(copies, storeformat.File{Store: s, Path: file})
	}
	what, planner := serviceOf(copies[0])
	for i, s := range copies {
		if other, _ := serviceOf(s); other != what {
			return usagef("%s has %s, and %s %s: restore each into a folder of its own", c.args[1], what, c.args[1+i], other)
		}
	}
	plan, err := planner(ctx, c, copies)
	if err != nil {
		return err
	}
	if plan.lossWarning != "" && !c.acceptLoss {
		return fmt.Errorf("nothing is restored%s: add the copies of more nodes, or go on with -accept-loss", plan.lossWarning)
	}
	if c.dry {
		return c.printEffect(admin.Effect{DryRun: true, Text: "restore " + what + " into " + strings.Join(folders, ", ") + plan.lossWarning})
	}
	if err := fillFolders(folders, plan.fill); err != nil {
		return err
	}
	text := " is complete: start the first node of the new cluster with it"
	if len(folders) > 1 {
		text = " are complete: start a node of the new cluster with each"
	}
	return c.printEffect(admin.Effect{Text: strings.Join(folders, ", ") + text + plan.advice + plan.lossWarning})
}

// newFolders parses a comma-separated list of folders, which must be new or empty.
func newFolders(list string) (folders []string, err error) {
	for name := range strings.SplitSeq(list, ",") {
		folder := filepath.Clean(name)
		if name == "" || slices.ContainsFunc(folders, func(other string) bool { return inside(other, folder) || inside(folder, other) }) {
			return nil, usagef("%s: want different folders with commas between them, none inside another", list)
		}
		if folder == "-" {
			return nil, errStandardOutput
		}
		if err := wholefile.CheckDir(folder); err != nil {
			return nil, usagef("%s", err)
		}
		folders = append(folders, folder)
	}
	return folders, nil
}

// inside reports whether a path is a folder itself, or below it.
func inside(folder, path string) bool {
	folder, _ = filepath.Abs(folder) // without a working directory creating the folder fails anyway
	path, _ = filepath.Abs(path)
	rel, err := filepath.Rel(folder, path)
	return err == nil && filepath.IsLocal(rel)
}

// serviceOf returns the name of the service that owns a store, and its restore planner.
func serviceOf(s store.Store) (string, func(context.Context, *call, []store.Store) (restorePlan, error)) {
	switch {
	case ring.IsStore(s):
		return "the ring", planRing
	case storeformat.Replicated.Owns(s):
		return "replicated data", planReplicated
	}
	return "durable entities", planDurable
}

func planDurable(ctx context.Context, c *call, copies []store.Store) (p restorePlan, err error) {
	uncertain, err := durable.UncertainShards(copies)
	if uncertain > 0 {
		p.lossWarning = fmt.Sprintf("; the last changes may be missing: of %d shards there are copies of too few nodes", uncertain)
	}
	p.fill = func(into []store.Store) error { return durable.Restore(ctx, into, copies, c.progress("written")) }
	return p, err
}

func planRing(ctx context.Context, c *call, copies []store.Store) (p restorePlan, err error) {
	b, err := ring.ReadBackup(ctx, copies, c.progress("checked"))
	if err != nil {
		return p, err
	}
	if b.AcceptLoss = c.acceptLoss; b.Lost > 0 {
		p.lossWarning = fmt.Sprintf("; the keys of %d ranges are in none of the copies", b.Lost)
	}
	if b.Uncertain > 0 {
		p.lossWarning += fmt.Sprintf("; changes may be missing: of %d ranges there are undamaged copies of too few nodes", b.Uncertain)
	}
	p.advice = "; a copy of a restored folder is refused"
	p.fill = func(into []store.Store) error { return b.Restore(ctx, into, c.progress("written")) }
	return p, nil
}

func planReplicated(ctx context.Context, c *call, copies []store.Store) (restorePlan, error) {
	if len(copies) > 1 || strings.Contains(c.args[0], ",") {
		return restorePlan{}, usagef("only nodes can merge replicated data: restore each copy alone, into the folder of one node, and start these nodes together")
	}
	if err := replicated.CheckCopy(copies[0]); err != nil {
		return restorePlan{}, storeformat.CopyError(copies, 0, err)
	}
	return restorePlan{fill: func(into []store.Store) error { return replicated.Restore(ctx, into[0], copies[0]) }}, nil
}

// progress returns a callback that prints a percentage every few seconds.
func (c *call) progress(what string) func(done, all int) {
	printed := time.Now()
	return func(done, all int) {
		if time.Since(printed) >= 3*time.Second {
			printed = time.Now()
			fmt.Fprintf(c.errs, "%d %% %s\n", 100*done/all, what)
		}
	}
}

// fillFolders fills new stores in staging folders, and commits these once all are complete.
func fillFolders(folders []string, fill func(into []store.Store) error) (err error) {
	var temps []string
	var into []store.Store
	defer func() {
		err = errors.Join(err, closeAll(into))
		for i, temp := range temps {
			if err == nil {
				err = wholefile.CommitDir(temp, folders[i])
			} else {
				err = errors.Join(err, os.RemoveAll(temp))
			}
		}
	}()
	for _, folder := range folders {
		temp, err := wholefile.StageDir(folder)
		if err != nil {
			return usagef("%s", err)
		}
		temps = append(temps, temp)
		s, err := boltstore.Open(temp)
		if err != nil {
			return err
		}
		into = append(into, s)
	}
	return fill(into)
}

func closeAll(stores []store.Store) (err error) {
	for _, s := range stores {
		err = errors.Join(err, s.Close())
	}
	return err
}
