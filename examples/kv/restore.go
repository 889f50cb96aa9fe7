package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/backup"

	"github.com/pando-go/pando/examples/internal/cli"
)

const restoreAbout = `kv restore creates the directory of the first node of a new cluster, from the output
of kv backup or from the directories of stopped nodes. Each slot is restored from its
newest replica. The new cluster can have any number of nodes and any addresses, and
is independent of the old one.

Example:
  kv restore -from backups/monday -to data/1
  kv node -dir data/1 -listen 127.0.0.1:7101 -clients 127.0.0.1:7001 -seeds 127.0.0.1:7101
Then start more nodes with new directories; they receive their share automatically.
If the data does not fit on one disk, pass -to one directory per node.
`

func restoreMain(args []string, out, errs io.Writer) error {
	var from, to string
	f := cli.Flags("kv restore", restoreAbout, errs)
	f.StringVar(&from, "from", "", "comma-separated `paths` of backups or of stopped nodes' directories (required)")
	f.StringVar(&to, "to", "", "new or empty `directory` of the first node, or a comma-separated list (required)")
	if err := cli.Parse(f, args); err != nil {
		return err
	}
	if from == "" {
		return cli.Usagef("-from is missing: pass a directory that kv backup created")
	}
	ctx, _, release := clusterd.UntilSignal(context.Background())
	defer release()
	if err := verifyClusterBackup(ctx, foldersOf(from), errs); err != nil {
		return err
	}
	set, err := backup.Open(ctx, backupFiles(foldersOf(from)), nil)
	if errors.Is(err, backup.ErrInvalid) {
		return cli.Usagef("-from: %s", err)
	}
	if err != nil {
		return err
	}
	defer set.Close()
	if set.Service() != backup.Durable {
		return fmt.Errorf("-from: the backup belongs to %s: use pandoctl restore", set.Service())
	}
	return restore(ctx, set, foldersOf(to), out, errs)
}

// verifyClusterBackup verifies a cluster backup among the paths. Its file of entities is then restored like
// the backup of a single node.
func verifyClusterBackup(ctx context.Context, paths []string, log io.Writer) error {
	if !slices.ContainsFunc(paths, backup.IsCluster) {
		return nil
	}
	if len(paths) > 1 {
		return cli.Usagef("-from: a cluster backup cannot be combined with other paths")
	}
	_, err := backup.OpenCluster(ctx, paths[0], printSteps(log))
	return err
}

// foldersOf splits a list at its commas. A name may have blanks within it.
func foldersOf(list string) (folders []string) {
	for name := range strings.SplitSeq(list, ",") {
		name = strings.TrimSpace(name)
		if name != "" {
			folders = append(folders, name)
		}
	}
	return folders
}

// restore creates the directories. It warns if data may be missing, but still restores.
func restore(ctx context.Context, set *backup.Set, dirs []string, out, log io.Writer) error {
	if len(dirs) == 0 {
		return errNoTarget
	}
	outcome := "is complete"
	if loss := set.Loss(); loss != "" {
		say(log, "%s", loss)
		outcome = "is restored, but data may be missing"
	}
	p := newProgress(log, "restored %d of %d shards", 0)
	err := set.Restore(ctx, dirs, backup.Options{AcceptLoss: true, Progress: func(done, all int) {
		p.all = all
		if done < all {
			p.at(done)
		} else {
			p.done()
		}
	}})
	if errors.Is(err, backup.ErrInvalid) {
		return cli.Usagef("-to: %s", err)
	}
	if err != nil {
		return err
	}
	for _, dir := range dirs {
		say(out, "%s %s: start a node with -dir %s", dir, outcome, shellQuote(dir))
	}
	return nil
}
