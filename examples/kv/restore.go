package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/store"
	"github.com/pando-go/pando/clusterd/store/boltstore"
	"github.com/pando-go/pando/clusterd/wholefile"

	"github.com/pando-go/pando/examples/internal/cli"
)

const restoreAbout = `kv restore makes the folder of the first node of a new cluster from copies: those of
kv backup, or the folders of nodes that do not run. Of each slot the newest copy
holds. The new cluster may have any number of nodes and any addresses, and has
nothing to do with the one that the copies are from.

Example:
  kv restore -from backups/monday -to data/1
  kv node -dir data/1 -listen 127.0.0.1:7101 -clients 127.0.0.1:7001 -seeds 127.0.0.1:7101
Then start further nodes with new folders: they get their part by themselves. If
one disk has no room for all, give -to a folder for each of several nodes.
`

func restoreMain(args []string, out, errs io.Writer) error {
	var from, to string
	f := cli.Flags("kv restore", restoreAbout, errs)
	f.StringVar(&from, "from", "", "`folders` or files with copies, with commas (required)")
	f.StringVar(&to, "to", "", "`folder` of the first node, new or empty; or several, with commas (required)")
	if err := cli.Parse(f, args); err != nil {
		return err
	}
	if from == "" {
		return cli.Usagef("-from is missing: give it a folder that kv backup made")
	}
	copies, err := openCopies(foldersOf(from))
	defer closeAll(copies)
	if err != nil {
		return cli.Usagef("-from: %s", err)
	}
	folders := foldersOf(to)
	if len(folders) == 0 {
		folders = []string{""}
	}
	uncertain, err := durable.UncertainShards(copies)
	if err != nil {
		return err
	}
	if uncertain > 0 {
		say(errs, "the last changes may be missing: "+tooFewCopies, uncertain)
	}
	ctx, _, release := clusterd.UntilSignal(context.Background())
	defer release()
	if err := restore(ctx, folders, copies, errs); err != nil {
		return err
	}
	for _, folder := range folders {
		say(out, "%s is complete: start a node with -dir %s", folder, shellQuote(folder))
	}
	return nil
}

// foldersOf splits a list at its commas. A name may have blanks within it.
func foldersOf(list string) (folders []string) {
	for name := range strings.SplitSeq(list, ",") {
		if name = strings.TrimSpace(name); name != "" {
			folders = append(folders, name)
		}
	}
	return folders
}

// restore creates all folders or none. A complete staging directory that cannot be renamed is kept.
func restore(ctx context.Context, folders []string, copies []store.Store, log io.Writer) (err error) {
	var stagingDirs []string
	var into []store.Store
	defer func() {
		if err != nil {
			for _, d := range stagingDirs {
				err = errors.Join(err, os.RemoveAll(d))
			}
		}
	}()
	defer func() { closeAll(into) }()
	for _, folder := range folders {
		staging, err := makeStagingDir(folder)
		if err != nil {
			return err
		}
		stagingDirs = append(stagingDirs, staging)
		s, err := boltstore.Open(staging)
		if err != nil {
			return err
		}
		into = append(into, s)
	}
	p := newProgress(log, "restored %d of %d shards", 0)
	err = durable.Restore(ctx, into, copies, func(done, all int) { p.all = all; p.at(done) })
	if err != nil {
		return err
	}
	for _, s := range into {
		if err := s.Close(); err != nil {
			return err
		}
	}
	into = nil
	p.done()
	complete := stagingDirs
	stagingDirs = nil
	for i, staging := range complete {
		if err := wholefile.CommitDir(staging, folders[i]); err != nil {
			return fmt.Errorf("%s is complete, but cannot get its name: %w", staging, err)
		}
	}
	return nil
}
