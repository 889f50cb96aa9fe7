package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/pando-go/pando/clusterd/internal/operations/inspect"
	"github.com/pando-go/pando/clusterd/internal/operations/inspect/adminapi"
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
// they are all parked again. A send that the cluster refuses does not hold up the others.
func unparkAll(ctx context.Context, c *call, verb string) error {
	page, err := fetchParked(ctx, c, c.values("kind"))
	total, done, tried := page.Total, 0, map[string]bool{}
	if err == nil && c.dry {
		return c.printEffect(adminapi.Effect{DryRun: true, Text: fmt.Sprintf("%s %d parked sends", verb, total)})
	}
	for err == nil && len(tried) < total && len(page.Sends) > 0 {
		id, ok := page.Sends[0].ID, false
		tried[id], page.Sends = true, page.Sends[1:]
		if ok, err = unparkOne(ctx, c, verb, id); ok {
			done++
		}
		if err == nil && len(page.Sends) == 0 && len(tried) < total {
			fmt.Fprintf(c.errs, "%d of %d\n", done, total)
			page, err = awaitParked(ctx, c, c.values("kind"))
			page.Sends = slices.DeleteFunc(page.Sends, func(s inspect.ParkedSend) bool { return tried[s.ID] })
		}
	}
	switch {
	case err != nil:
		return fmt.Errorf("stopped after %d sends: %w", done, err)
	case done < len(tried):
		return fmt.Errorf("%s: done for %d of %d parked sends; pandoctl parked lists the rest", verb, done, total)
	}
	return c.printEffect(adminapi.Effect{Text: fmt.Sprintf("%s: done for %d parked sends", verb, done)})
}

// unparkOne reports whether the send is no longer parked, and otherwise prints why. It tries twice,
// because the shard may have been moving. That is safe, since an ID is never used again.
func unparkOne(ctx context.Context, c *call, verb, id string) (ok bool, err error) {
	values := url.Values{"id": {id}}
	for range 2 {
		_, err = c.fetchJSON(ctx, http.MethodPost, "/"+verb, values, new(adminapi.Effect))
		if err == nil || errors.As(err, new(*unavailableError)) {
			return err == nil, err
		}
		if left, err := awaitParked(ctx, c, values); err != nil || len(left.Sends) == 0 {
			return err == nil, err
		}
	}
	row(c.errs, fmt.Sprintf("cannot %s %s: %s", verb, id, err))
	return false, nil
}

// awaitParked is like fetchParked, but waits up to responseTimeout for shards that cannot be read.
func awaitParked(ctx context.Context, c *call, filter url.Values) (inspect.ParkedSends, error) {
	for deadline := time.Now().Add(responseTimeout); ; {
		p, err := fetchParked(ctx, c, filter)
		if !errors.Is(err, errUnreadShards) || time.Now().After(deadline) {
			return p, err
		}
		select {
		case <-ctx.Done():
			return p, errInterrupted
		case <-time.After(time.Second):
		}
	}
}

func fetchParked(ctx context.Context, c *call, filter url.Values) (p inspect.ParkedSends, err error) {
	if _, err = c.fetchJSON(ctx, http.MethodGet, "/parked", filter, &p); err == nil && isIncomplete(p.Coverage, p.Missing) {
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
