package main

import (
	"context"
	"fmt"
	"io"

	"github.com/pando-go/pando/clusterd/internal/operations/inspect"
)

func stuck(ctx context.Context, c *call) error {
	path := "/stacks"
	if c.token == "" {
		path = "/entities"
	}
	_, err := fetchAndPrint(ctx, c, path, nil, printStuck)
	return err
}

func printStuck(w io.Writer, s inspect.Stacks) {
	for _, h := range s.Stuck {
		printHandler(w, h)
	}
	if rest := s.StuckCount - len(s.Stuck); rest > 0 && len(s.Stuck) > 0 {
		row(w, fmt.Sprintf("and %d more", rest))
	} else if rest > 0 {
		row(w, fmt.Sprintf("stuck handlers: %d; to list them, set $PANDO_TOKEN or use -token-file", rest))
	}
	for _, h := range s.Abandoned {
		printHandler(w, h)
	}
	if s.StuckCount+len(s.Abandoned) == 0 {
		row(w, "no handler is stuck")
	}
	printOverdue(w, s.Overdue)
	printGaps(w, s.Missing, inspect.Coverage{})
}

func printOverdue(w io.Writer, o inspect.Overdue) {
	switch {
	case o.Count == 0:
		row(w, "no work is overdue")
	case len(o.Oldest) == 0:
		row(w, fmt.Sprintf("overdue work: %d; to list it, set $PANDO_TOKEN or use -token-file", o.Count))
	default:
		row(w)
		row(w, "OVERDUE", "KIND", "ID", "WORK", "NODE", "REASON")
		for _, work := range o.Oldest {
			row(w, formatSeconds(work.Seconds), work.Kind, work.ID, work.Describe(), work.Node, work.Reason)
		}
		if rest := o.Count - len(o.Oldest); rest > 0 {
			row(w, fmt.Sprintf("and %d more", rest))
		}
	}
}
