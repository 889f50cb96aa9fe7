package main

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/urfave/cli/v3"

	"github.com/pando-go/pando/clusterd/internal/inspect"
)

// Sentences that the help of several commands shares.
const (
	selectionHelp = "Give an ID, -prefix or -all. "
	anyKindHelp   = "Works even if the program no longer has the kind. Requires the token."
)

func dataCommands() []command {
	return []command{{
		name: "list", args: "KIND [PREFIX]", minArgs: 1, maxArgs: 2,
		about: "print the IDs of a typed kind's stored entities, in order",
		details: "Lists every entity that has a state, items, timers, tasks, a history or parked sends. " +
			"Control characters are replaced; -o json prints each ID exactly, as one JSON string per line. " + anyKindHelp,
		run: withToken(listIDs),
	}, {
		name: "dump", args: "KIND [ID]", minArgs: 1, maxArgs: 2,
		about: "print what typed entities store, as JSON lines",
		details: selectionHelp + "Prints one line for each state, timer, task, parked send, item and event, but no stored replies. " +
			"The output is not a snapshot, and is complete only if the exit code is 0. " + anyKindHelp,
		flags: []cli.Flag{prefixFlag(), allFlag()},
		run:   withToken(dumpEntities),
	}, {
		name: "purge", args: "KIND [ID]", minArgs: 1, maxArgs: 2,
		about: "remove everything that typed entities store",
		details: selectionHelp + "Removes states, items, timers, tasks, histories, parked sends and stored replies. " +
			"Asks before it removes more than one entity. This cannot be undone, so run it with -dry-run first. If it is interrupted, run it again. " + anyKindHelp,
		flags: []cli.Flag{prefixFlag(), allFlag(), &cli.BoolFlag{Name: "yes", Usage: "do not ask for confirmation"}},
		run:   withToken(purgeEntities),
	}}
}

func prefixFlag() cli.Flag {
	return &cli.StringFlag{Name: "prefix", OnlyOnce: true, Usage: "select the entities whose IDs begin with this `text`"}
}

func allFlag() cli.Flag { return &cli.BoolFlag{Name: "all", Usage: "select all entities of the kind"} }

// selection is one entity or, if id is empty, all entities of a kind that have a prefix.
type selection struct{ kind, id, prefix string }

// selection requires -all for a whole kind, so that a script's unset variable cannot select it.
func (c *call) selection() (selection, error) {
	s := selection{kind: strings.TrimPrefix(c.args[0], "typed:"), id: c.values("kind", "id").Get("id"), prefix: c.flags.String("prefix")}
	if some := s.id != "" || s.prefix != ""; some == c.flags.Bool("all") || s.id != "" && s.prefix != "" {
		return s, usagef("specify exactly one of an ID, -prefix and -all")
	}
	return s, nil
}

// eachPage passes the IDs with the selection's prefix to visit, page by page.
func (c *call) eachPage(ctx context.Context, s selection, visit func(ids []string) error) error {
	values := url.Values{"kind": {s.kind}}
	if s.prefix != "" {
		values.Set("prefix", s.prefix)
	}
	for {
		var page inspect.IDs
		if _, err := c.fetchJSON(ctx, http.MethodGet, "/list", values, &page); err != nil {
			return err
		}
		if page.IDs == nil {
			return c.notAdminError("/list")
		}
		if err := visit(page.IDs); err != nil || page.Next == "" {
			return err
		}
		values.Set("after", page.Next)
	}
}

func listIDs(ctx context.Context, c *call) error {
	listed := c.newCounter("entities listed")
	return c.eachPage(ctx, selection{kind: c.args[0], prefix: c.values("kind", "prefix").Get("prefix")}, func(ids []string) error {
		defer listed.add(len(ids))
		if c.output == "json" {
			return writeJSONLines(c.out, ids)
		}
		var text strings.Builder
		for _, id := range ids {
			text.WriteString(sanitize(id) + "\n")
		}
		_, err := io.WriteString(c.out, text.String())
		return err
	})
}

func writeJSONLines[T string | dumpLine](w io.Writer, lines []T) error {
	var text strings.Builder
	encoder := json.NewEncoder(&text)
	encoder.SetEscapeHTML(false)
	for _, line := range lines {
		if err := encoder.Encode(line); err != nil {
			return err
		}
	}
	_, err := io.WriteString(w, escapeInvisible(text.String()))
	return err
}

// counter shows the progress of a long command.
type counter struct {
	count   int
	what    string
	to      io.Writer
	printed time.Time
}

func (c *call) newCounter(what string) *counter {
	return &counter{what: what, to: c.errs, printed: time.Now()}
}

func (c *counter) add(n int) {
	c.count += n
	if time.Since(c.printed) >= progressInterval {
		c.printed = time.Now()
		fmt.Fprintf(c.to, "%d %s\n", c.count, c.what)
	}
}
