package main

import (
	"context"
	"fmt"
	"net/http"
	"time"

	"github.com/pando-go/pando/clusterd/internal/operations/inspect"
)

const (
	// maxIndexPollInterval is long because each request asks every shard.
	maxIndexPollInterval = 3 * time.Second
	// indexPatience is how long reindex tolerates errors, as during a failover.
	indexPatience = time.Minute
)

func indexCommands() []command {
	return []command{{
		name: "reindex", args: "KIND INDEX", minArgs: 2, maxArgs: 2,
		about: "compute the entries of an index again, and wait for that",
		details: "The nodes do this slowly after each deployment. Run it to have a changed function take effect sooner. The index keeps serving. " +
			"Progress goes to standard error. Exits with 1 if entities were skipped. Ctrl-C stops the wait, but the nodes continue.",
		run: withToken(reindex),
	}}
}

func reindex(ctx context.Context, c *call) error {
	if err := post("/reindex", "kind", "name")(ctx, c); err != nil || c.dry {
		return err
	}
	status, err := awaitIndex(ctx, c)
	switch {
	case err != nil:
		return fmt.Errorf("%w; the nodes continue to reindex", err)
	case status.Skipped > 0:
		return fmt.Errorf("skipped %d of %d entities, including %.80q; the nodes have logged the errors, and keep trying", status.Skipped, status.Visited, status.SkippedIDs)
	}
	return nil
}

// awaitIndex prints the progress of a backfill until it has finished.
func awaitIndex(ctx context.Context, c *call) (inspect.Index, error) {
	answered, printed := time.Now(), ""
	for pause := pollInterval; ; pause = min(2*pause, maxIndexPollInterval) {
		var status inspect.Index
		select {
		case <-time.After(pause):
		case <-ctx.Done():
			return status, errInterrupted
		}
		if _, err := c.fetchJSON(ctx, http.MethodGet, "/index", c.values("kind", "name"), &status); err != nil {
			if time.Since(answered) > indexPatience {
				return status, err
			}
			continue
		}
		line := fmt.Sprintf("%d of %d shards finished, %d entities visited", status.Finished, status.Shards, status.Visited)
		if line != printed {
			fmt.Fprintln(c.errs, line)
		}
		answered, printed = time.Now(), line
		if status.Finished == status.Shards {
			return status, nil
		}
	}
}
