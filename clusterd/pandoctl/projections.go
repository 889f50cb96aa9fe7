package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"

	"github.com/urfave/cli/v3"

	"github.com/pando-go/pando/clusterd/internal/operations/inspect"
)

func projectionCommands() []command {
	return []command{{
		name:    "projections",
		about:   "show the status and lag of each projection",
		details: "Exits with 1 if a projection has stopped. With the token, it also lists the events and states at which that happened, and their errors.",
		run:     withToken(listProjections),
	}, {
		name: "resume-projection", args: "NAME", minArgs: 1, maxArgs: 1,
		about:   "make a stopped projection try again now",
		details: "A projection retries errors automatically, but needs this command after it has repeatedly crashed its process.",
		run:     post("/resume-projection", "name"),
	}, {
		name: "skip-event", args: "NAME KIND ID NUMBER", minArgs: 4, maxArgs: 4,
		about:   "make a stopped projection skip its failing event or state",
		details: "The arguments are as pandoctl projections lists them. The projection's results will lack that record; the entity and other projections are not affected.",
		run:     post("/skip-event", "name", "kind", "id", "number"),
	}, {
		name: "rebuild-projection", args: "NAME", minArgs: 1, maxArgs: 1,
		about: "pause a projection for a rebuild, or start that rebuild",
		details: "First run it without -start, which pauses the projection. Then delete the projection's results, such as the rows of its tables. " +
			"Then run it with -start, which replays the histories and states. Results that you do not delete receive their events twice.",
		flags: []cli.Flag{
			&cli.BoolFlag{Name: "start", Usage: "start the rebuild of a paused projection"},
			&cli.BoolFlag{Name: "accept-partial-history", Usage: "rebuild even if a kind does not keep all its events"},
		},
		run: rebuildProjection,
	}, {
		name: "drop-projection", args: "NAME", minArgs: 1, maxArgs: 1,
		about:   "stop a projection and release the events that are kept for it",
		details: "The data that the projection has written elsewhere is not deleted.",
		run:     post("/drop-projection", "name"),
	}}
}

func listProjections(ctx context.Context, c *call) error {
	all, err := fetchAndPrint(ctx, c, "/projections", nil, printProjections)
	for _, p := range all.Projections {
		switch p.Status {
		case "stopped":
			err = errors.Join(err, fmt.Errorf("the projection %s has stopped", p.Name))
		case "paused":
			err = errors.Join(err, fmt.Errorf("the projection %s is paused: once its results are deleted, run pandoctl rebuild-projection -start %[1]s", p.Name))
		}
	}
	return err
}

func printProjections(w io.Writer, all inspect.Projections) {
	row(w, "PROJECTION", "BEHIND", "LAG", "STATUS")
	for _, p := range all.Projections {
		status := strings.TrimSuffix(p.Status+": "+p.Error, ": ")
		if len(p.Missed) > 0 {
			status += "; its results may lack " + strings.Join(p.Missed, ", ")
		}
		row(w, p.Name, p.Behind, formatSeconds(p.Lag), status)
	}
	for _, p := range all.Projections {
		if len(p.Failing) > 0 {
			row(w)
			row(w, "STOPPED", "KIND", "ID", "NUMBER", "EVENT", "ERROR")
		}
		for _, f := range p.Failing {
			row(w, p.Name, f.Kind, f.ID, f.Number, cmp.Or(f.Event, "(state)"), cmp.Or(f.Error, "-"))
		}
	}
}

func rebuildProjection(ctx context.Context, c *call) error {
	if c.flags.Bool("start") {
		return post("/start-rebuild", "name")(ctx, c)
	}
	c.args = append(c.args, strconv.FormatBool(c.flags.Bool("accept-partial-history")))
	return post("/rebuild-projection", "name", "accept-partial-history")(ctx, c)
}
