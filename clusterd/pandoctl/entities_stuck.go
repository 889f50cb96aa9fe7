package main

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"

	"github.com/pando-go/pando/clusterd/admin"
	"github.com/pando-go/pando/clusterd/internal/inspect"
)

func stuck(ctx context.Context, c *call) error {
	relay, err := c.relayForOverdue(ctx)
	if err != nil {
		return err
	}
	path := "/stacks"
	if c.token == "" {
		path = "/entities"
	}
	_, err = fetchAndPrint(ctx, c, path, relay, printStuck)
	return err
}

// relayForOverdue returns the arguments that make a response include overdue work. A node of an earlier
// release omits that of all members, so it must relay the query to one that reports some.
func (c *client) relayForOverdue(ctx context.Context) (url.Values, error) {
	var own inspect.Activity
	_, err := c.fetchJSON(ctx, http.MethodGet, "/entities", url.Values{"scope": {"node"}}, &own)
	if err != nil || own.Overdue != nil {
		return nil, err
	}
	o, err := c.overview(ctx)
	if i := slices.IndexFunc(o.Problems, func(p admin.Problem) bool { return p.Code == "entity_work_overdue" }); i >= 0 {
		return url.Values{"at": {o.Problems[i].Member}}, nil
	}
	return nil, err
}

func printStuck(w io.Writer, s inspect.Stacks) {
	for _, h := range s.Stuck {
		printHandler(w, h)
	}
	if rest := s.StuckCount - len(s.Stuck); rest > 0 {
		row(w, fmt.Sprintf("and %d more", rest))
	}
	for _, h := range s.Abandoned {
		printHandler(w, h)
	}
	if all := slices.Concat(s.Stuck, s.Abandoned); len(all) == 0 {
		row(w, "no handler is stuck")
	} else if all[0].Stack == "" {
		row(w, "to see the stacks, set $PANDO_TOKEN or use -token-file")
	}
	if s.Overdue != nil {
		printOverdue(w, s.Overdue)
	}
	if s.Overdue == nil || s.Overdue.EarlierNodes > 0 {
		row(w, "nodes of an earlier release do not report their overdue work")
	}
	printGaps(w, s.Missing, inspect.Coverage{})
}

func printOverdue(w io.Writer, o *inspect.Overdue) {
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
