package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/urfave/cli/v3"

	"github.com/pando-go/pando/clusterd/internal/operations/inspect"
)

// Sentences that the help of several commands shares.
const (
	selectionHelp = "Give an ID, -prefix or -all. "
	anyKindHelp   = "Works even if the program no longer has the kind. Requires the token."
)

func dataCommands() []command {
	return []command{{
		name: "list", args: "KIND [PREFIX]", minArgs: 1, maxArgs: 2,
		about: "list the stored entities of a typed kind, or the running ones of an in-memory kind",
		details: "For a typed kind, it prints the sorted IDs of the entities that have a state, items, timers, tasks, a history or parked sends, even if the program no longer has the kind. " +
			"For an in-memory kind, it prints each ID and its node, separated by a tab, in a stable but not alphabetical order. It starts no entity, and exits with 1 if a host is not included. " +
			"If both have the name, it lists the typed kind. " +
			"Control characters are replaced; -o json prints IDs exactly, one per line: as a JSON string, or for an in-memory kind as an object with its node. Put -- before a prefix that begins with a dash. Requires the token.",
		run: withToken(listEntities),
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

// eachPage passes the IDs with the selection's prefix to visit, page by page. It adds to the arguments in values.
func (c *call) eachPage(ctx context.Context, s selection, values url.Values, visit func(inspect.IDs) error) error {
	values.Set("kind", s.kind)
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
		if err := visit(page); err != nil || page.Next == "" {
			return err
		}
		values.Set("after", page.Next)
	}
}

// listEntities tries a typed kind first, because only its listing can tell whether data of a retired kind is
// stored under the name.
func listEntities(ctx context.Context, c *call) error {
	s, listed := selection{kind: c.args[0], prefix: c.values("kind", "prefix").Get("prefix")}, c.newCounter("entities listed so far")
	storedErr := c.listStored(ctx, s, listed)
	notTyped := refusedWith(storedErr, http.StatusBadRequest) || refusedWith(storedErr, http.StatusNotFound)
	if !notTyped || listed.count > 0 || strings.HasPrefix(s.kind, "typed:") {
		return storedErr
	}
	err := c.listRunning(ctx, listed)
	if refusedWith(err, http.StatusNotFound) && listed.count == 0 {
		return storedErr // it names the kinds
	}
	return err
}

// listRunning prints what the responding hosts have, and then fails if any page has lacked a host.
func (c *call) listRunning(ctx context.Context, listed *counter) error {
	values, missing := c.values("kind", "prefix"), map[string]error{}
	values.Set("running", "true")
	for {
		var page inspect.Running
		if _, err := c.fetchJSON(ctx, http.MethodGet, "/list", values, &page); err != nil {
			return err
		}
		if page.Entities == nil {
			return c.notAdminError("/list")
		}
		if err := c.printRunning(page.Entities); err != nil {
			return err
		}
		listed.add(len(page.Entities))
		for _, m := range page.Missing {
			missing[m.Node] = fmt.Errorf("incomplete: %s is not included: %s", m.Node, m.Error)
		}
		if page.Next == "" {
			break
		}
		values.Set("after", page.Next)
	}
	var gaps []error
	for _, node := range slices.Sorted(maps.Keys(missing)) {
		gaps = append(gaps, missing[node])
	}
	return errors.Join(gaps...)
}

func (c *call) printRunning(entities []inspect.RunningEntity) error {
	if c.output == "json" {
		return writeJSONLines(c.out, entities)
	}
	var text strings.Builder
	for _, e := range entities {
		row(&text, e.ID, e.Node)
	}
	_, err := io.WriteString(c.out, text.String())
	return err
}

func (c *call) listStored(ctx context.Context, s selection, listed *counter) error {
	return c.eachPage(ctx, s, url.Values{}, func(page inspect.IDs) error {
		defer listed.add(len(page.IDs))
		if c.output == "json" {
			return writeJSONLines(c.out, page.IDs)
		}
		var text strings.Builder
		for _, id := range page.IDs {
			text.WriteString(sanitize(id) + "\n")
		}
		_, err := io.WriteString(c.out, text.String())
		return err
	})
}

func writeJSONLines[T string | dumpLine | inspect.RunningEntity](w io.Writer, lines []T) error {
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
