package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"

	"github.com/pando-go/pando/clusterd/admin"
	"github.com/pando-go/pando/clusterd/internal/inspect"
)

var errUnreadShards = errors.New("some shards could not be read: check pandoctl status, and try again")

// isIncomplete reports whether a listing may lack shards. If no host responded, their number is unknown.
func isIncomplete(c inspect.Coverage, missing []inspect.Missing) bool {
	return c.Unread() > 0 || c.Shards == 0 && len(missing) > 0
}

func printParked(w io.Writer, p inspect.ParkedSends) {
	for _, s := range p.Sends {
		row(w, "id", s.ID)
		row(w, "since", formatTime(s.Since))
		row(w, "from", s.From.Name())
		row(w, "to", s.To.Name())
		row(w, "method", s.Method)
		row(w, "request", s.Request)
		row(w, "error", s.Error)
		row(w)
	}
	if p.Total > len(p.Sends) {
		row(w, fmt.Sprintf("these are the oldest of %d parked sends", p.Total))
	} else if p.Total == 0 {
		row(w, "no parked sends were found")
	}
	printGaps(w, p.Missing, p.Coverage)
}

// unpark returns the command retry or discard.
func unpark(verb string) func(context.Context, *call) error {
	return func(ctx context.Context, c *call) error {
		switch {
		case c.args[0] == "all":
			c.args = c.args[1:]
			return unparkAll(ctx, c, verb)
		case len(c.args) > 1:
			return usagef("%s takes one ID, or all and a KIND", verb)
		}
		return post("/"+verb, "id")(ctx, c)
	}
}

// unparkAll handles as many of the oldest sends as were parked at the start. It therefore ends even if
// they are all parked again.
func unparkAll(ctx context.Context, c *call, verb string) error {
	page, err := fetchParked(ctx, c)
	total, done := page.Total, 0
	if err == nil && c.dry {
		return c.printEffect(admin.Effect{DryRun: true, Text: fmt.Sprintf("%s %d parked sends", verb, total)})
	}
	for err == nil && done < total && len(page.Sends) > 0 {
		if _, err = c.fetchJSON(ctx, http.MethodPost, "/"+verb, url.Values{"id": {page.Sends[0].ID}}, new(admin.Effect)); err != nil {
			break
		}
		done, page.Sends = done+1, page.Sends[1:]
		if len(page.Sends) == 0 && done < total {
			fmt.Fprintf(c.errs, "%d of %d\n", done, total)
			page, err = fetchParked(ctx, c)
		}
	}
	if err != nil {
		return fmt.Errorf("stopped after %d sends: %w", done, err)
	}
	return c.printEffect(admin.Effect{Text: fmt.Sprintf("%s: done for %d parked sends", verb, done)})
}

func fetchParked(ctx context.Context, c *call) (p inspect.ParkedSends, err error) {
	if _, err = c.fetchJSON(ctx, http.MethodGet, "/parked", c.values("kind"), &p); err == nil && isIncomplete(p.Coverage, p.Missing) {
		err = errUnreadShards
	}
	return p, err
}

// listTypes fails if the list is incomplete, because its reader may remove what it does not name.
func listTypes(ctx context.Context, c *call) error {
	s, err := fetchAndPrint(ctx, c, "/types", nil, printTypes)
	if err == nil && isIncomplete(s.Coverage, s.Missing) {
		return errUnreadShards
	}
	return err
}

func printTypes(w io.Writer, s inspect.StoredTypes) {
	row(w, "KIND", "STORED", "STATUS")
	for _, t := range s.Types {
		status := "known"
		if len(t.UnknownOn) > 0 {
			status = "UNKNOWN on " + strings.Join(t.UnknownOn, ", ")
		}
		row(w, t.Kind, t.Name, status)
	}
	printGaps(w, s.Missing, s.Coverage)
}
