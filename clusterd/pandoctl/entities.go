package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/urfave/cli/v3"

	"github.com/pando-go/pando/clusterd/internal/operations/inspect"
)

func entityCommands() []command {
	return []command{{
		name:    "hot",
		about:   "list the entities with the most calls, the most time and the longest calls, and the deepest queues",
		details: "Calls are those of the last 30 to 60 seconds. Above 1,000 calls per second and method, they are estimated from a sample. Requires the token.",
		run:     withToken(listHot),
	}, {
		name:    "methods",
		about:   "show calls, errors and latency by kind and method",
		details: "Covers the last 30 to 60 seconds. Latency is the time in the handler, without the queue and the commit.",
		run:     query("/entities", printMethods),
	}, {
		name:    "stuck",
		about:   "list stuck handlers with their stacks, and overdue work with its reasons",
		details: "A handler is stuck after 10 seconds. Abandoned handlers have ignored their deadline and no longer block anything. A timer, task, job, send or backfill is overdue once it has failed or waited for 10 minutes. Each list has the oldest 20. Without the token, it shows only their numbers. Taking stacks briefly pauses each node that has a stuck handler.",
		run:     withToken(stuck),
	}, {
		name: "entity", args: "KIND ID", minArgs: 2, maxArgs: 2,
		about:   "show an entity's node, state, maps, timers, tasks and history",
		details: "Does not start the entity, and works while it is stuck. Without the token it shows only the node. Put -- before an ID that begins with a dash.",
		run:     withToken(lookUpEntity),
	}, {
		name: "parked", args: "[KIND]", maxArgs: 1,
		about:   "list the sends, timers and outcomes that wait to be retried or discarded",
		details: "Lists the oldest 100 sends, or those to one KIND. Requires the token.",
		run:     withToken(query("/parked", printParked, "kind")),
	}, {
		name: "retry", args: "ID|all [KIND]", minArgs: 1, maxArgs: 2,
		about:   "resume a parked send, timer or outcome",
		details: "With all, retries each parked send once, or each to one KIND. A send that fails again is parked under a new ID.",
		run:     withToken(unpark("retry")),
	}, {
		name: "discard", args: "ID|all [KIND]", minArgs: 1, maxArgs: 2,
		about:   "delete a parked send, timer or outcome",
		details: "With all, deletes each parked send, or each to one KIND. This cannot be undone, so run it with -dry-run first.",
		run:     withToken(unpark("discard")),
	}, {
		name:    "types",
		about:   "list the state versions, methods and messages that are stored",
		details: "A new release of the program must still declare all of them. Exits with 1 if a shard could not be read.",
		run:     listTypes,
	}, {
		name:  "history",
		about: "show recent events, and each node's CPU and memory",
		run:   query("/history", printHistory),
	}, {
		name: "profile", args: "NAME FILE", minArgs: 2, maxArgs: 2, oneNode: true,
		about:   "save a cpu, heap or goroutine profile of the queried node",
		details: "Read FILE with go tool pprof. NAME may be any profile of package runtime/pprof. Requires the token.",
		flags:   []cli.Flag{&cli.IntFlag{Name: "seconds", Value: 10, Usage: "`length` of a cpu profile, at most 25"}},
		run:     withToken(saveProfile),
	}}
}

// withToken makes a command send the token with its queries too.
func withToken(run func(context.Context, *call) error) func(context.Context, *call) error {
	return func(ctx context.Context, c *call) error {
		c.authorizeQueries = true
		return run(ctx, c)
	}
}

func listHot(ctx context.Context, c *call) error {
	a, err := fetchAndPrint(ctx, c, "/entities", nil, printHot)
	if err == nil && a.IDsHidden {
		return errors.New("this command requires the node's token: check $PANDO_TOKEN or -token-file")
	}
	return err
}

func printHot(w io.Writer, a inspect.Activity) {
	printSection(w, a.Stuck, "STUCK\tRUNNING\tWAITING\tNODE", func(h inspect.Handler) {
		row(w, h.Name(), formatSeconds(h.Seconds), h.Queued, h.Node)
	})
	printSection(w, a.Busiest, "BUSIEST\tCALLS/S\tMEAN\tNODE", func(e inspect.Busy) {
		row(w, e.Name(), fmt.Sprintf("%.2f", e.Rate), formatSeconds(e.Mean), e.Node)
	})
	printSection(w, a.Costliest, "MOST TIME\tIN HANDLERS\tNODE", func(e inspect.Costly) {
		row(w, e.Name(), fmt.Sprintf("%.1f%%", 100*e.Share), e.Node)
	})
	printSection(w, a.Slowest, "SLOWEST\tLONGEST\tMETHOD\tNODE", func(e inspect.Slow) {
		row(w, e.Name(), formatSeconds(e.Seconds), e.Method, e.Node)
	})
	printSection(w, a.Queues, "DEEPEST QUEUES\tWAITING\tNODE", func(q inspect.Queue) {
		row(w, q.Describe(), q.Messages, q.Node)
	})
	if len(a.Stuck)+len(a.Busiest)+len(a.Queues) == 0 && !a.IDsHidden {
		row(w, "no entity was called recently")
	}
	printGaps(w, a.Missing, inspect.Coverage{})
}

// printSection prints a table and a blank line, unless there are no rows.
func printSection[T any](w io.Writer, rows []T, heading string, printRow func(T)) {
	if len(rows) == 0 {
		return
	}
	fmt.Fprintln(w, heading)
	for _, r := range rows {
		printRow(r)
	}
	fmt.Fprintln(w)
}

// printGaps names the nodes and shards that a response does not cover.
func printGaps(w io.Writer, missing []inspect.Missing, c inspect.Coverage) {
	for _, m := range missing {
		row(w, fmt.Sprintf("incomplete: %s is not included: %s", m.Node, m.Error))
	}
	if c.Unread() > 0 {
		row(w, fmt.Sprintf("incomplete: %d of %d shards could not be read", c.Unread(), c.Shards))
	}
}

func printMethods(w io.Writer, a inspect.Activity) {
	row(w, "KIND", "METHOD", "CALLS", "CALLS/S", "REJECTED", "FAILED", "MEAN", "P99", "MAX")
	for _, m := range a.Methods {
		row(w, m.Kind, m.Method, m.Calls, fmt.Sprintf("%.2f", m.Rate), m.Rejected, m.Failed, formatSeconds(m.Mean), formatSeconds(m.P99), formatSeconds(m.Max))
	}
	printGaps(w, a.Missing, inspect.Coverage{})
}

func printHandler(w io.Writer, h inspect.Handler) {
	row(w, h.Node+": "+h.Describe())
	printIndented(w, h.Stack)
}

// printIndented prints several lines of untrusted text, and a blank line.
func printIndented(w io.Writer, text string) {
	for line := range strings.Lines(text) {
		row(w, "  "+strings.ReplaceAll(strings.TrimSuffix(line, "\n"), "\t", "    "))
	}
	fmt.Fprintln(w)
}

// formatSeconds returns a duration with three significant digits.
func formatSeconds(s float64) string {
	d, unit := time.Duration(s*float64(time.Second)), time.Duration(1)
	for d/unit >= 1000 && unit < time.Second {
		unit *= 10
	}
	return d.Round(unit).String()
}

func formatTime(t time.Time) string {
	if t.IsZero() {
		return "-"
	}
	return t.Format(time.RFC3339)
}
