package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/pando-go/pando/clusterd/backup"
	"github.com/pando-go/pando/clusterd/internal/operations/inspect/adminapi"
	"github.com/pando-go/pando/clusterd/internal/storage/dirname"
)

// restore works offline: it creates the data directories for the first nodes of a new cluster. The
// other nodes replicate from those.
func restore(ctx context.Context, c *call) error {
	switch err := restoreInto(ctx, c, strings.Split(c.args[0], ",")); {
	case errors.Is(err, backup.ErrInvalid):
		return usagef("%s", err)
	case errors.Is(err, backup.ErrIncomplete):
		return fmt.Errorf("%w; nothing was restored: add the backups of more nodes, or continue with -accept-loss", err)
	case errors.Is(err, context.Canceled):
		return fmt.Errorf("interrupted, nothing was restored: %w", err)
	default:
		return err
	}
}

func restoreInto(ctx context.Context, c *call, dirs []string) error {
	if slices.Contains(dirs, "-") {
		return errStandardOutput
	}
	for i, dir := range dirs {
		if err := dirname.Check(dir); err != nil {
			return usagef("directory %d %s", i+1, err)
		}
	}
	if err := backup.CheckDirs(dirs); err != nil {
		return err
	}
	if slices.ContainsFunc(c.args[1:], backup.IsCluster) {
		return restoreCluster(ctx, c, dirs)
	}
	set, err := backup.Open(ctx, c.args[1:], c.progress("checked"))
	if err != nil {
		return err
	}
	defer set.Close()
	err = set.Restore(ctx, dirs, backup.Options{AcceptLoss: c.acceptLoss, DryRun: c.dry, Progress: c.progress("written")})
	if err != nil {
		return err
	}
	return c.printEffect(adminapi.Effect{DryRun: c.dry, Text: describeRestore(set, dirs, c.dry)})
}

func describeRestore(set *backup.Set, dirs []string, dry bool) string {
	list, state, notes := strings.Join(dirs, ", "), "complete", ""
	if set.Service() == backup.Ring && !dry {
		notes = "; to move a restored directory, use pandoctl relocate"
	}
	if loss := set.Loss(); loss != "" {
		state, notes = "restored", notes+"; "+loss
	}
	switch {
	case dry:
		return fmt.Sprintf("restore %s into %s%s", set.Service(), list, notes)
	case len(dirs) > 1:
		return fmt.Sprintf("%s are %s: start a node of the new cluster with each%s", list, state, notes)
	}
	return fmt.Sprintf("%s is %s: start the first node of the new cluster with it%s", list, state, notes)
}

const progressInterval = 3 * time.Second

// progress returns a callback that prints a percentage every few seconds.
func (c *call) progress(what string) func(done, all int) {
	printed := time.Now()
	return func(done, all int) {
		if time.Since(printed) >= progressInterval {
			printed = time.Now()
			fmt.Fprintf(c.errs, "%d %% %s\n", 100*done/all, what)
		}
	}
}
