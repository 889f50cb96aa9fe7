package main

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"

	"github.com/pando-go/pando/clusterd/internal/operations/inspect"
)

func repairCommands() []command {
	return []command{{
		name: "cancel", args: "KIND ID NAME", minArgs: 3, maxArgs: 3,
		about: "remove a timer or cancel a task of a typed entity",
		details: "NAME is as pandoctl entity lists it. The outcome handler of a cancelled task still runs: with the result if a running attempt completes, " +
			"and otherwise with ErrUnknownOutcome. To cancel the current run of a job, use: pandoctl cancel pando.job JOB run",
		run: post("/cancel", "kind", "id", "name"),
	}, {
		name: "state", args: "KIND ID", minArgs: 2, maxArgs: 2,
		about:   "print a typed entity's whole state as JSON, for replace-state",
		details: "Redirect the output to a file, keep a copy, and edit the field \"state\". Works while the entity is stuck. Requires the token.",
		run:     withToken(printState),
	}, {
		name: "replace-state", args: "KIND ID FILE", minArgs: 3, maxArgs: 3,
		about: "replace a typed entity's state, unless it has changed meanwhile",
		details: "FILE is the edited output of pandoctl state. The state must fit the program's type: unknown fields are errors, and omitted fields become zero. " +
			"No handler runs and no event is emitted. Timers and tasks are kept. Use -dry-run to check the file.",
		run: replaceState,
	}, {
		name: "delete", args: "KIND ID", minArgs: 2, maxArgs: 2,
		about: "delete a typed entity's state, maps and timers; with PurgeOnDelete, purge it",
		details: "Works even if the state cannot be decoded, or the program no longer has the kind. " +
			"If the program defines the kind with PurgeOnDelete, this also erases the history, unfinished tasks, parked sends and stored replies. " +
			"Otherwise those are kept and the tasks continue, so cancel them first. " +
			"This cannot be undone, so run it with -dry-run first.",
		run: post("/delete", "kind", "id"),
	}, {
		name: "delete-item", args: "KIND ID MAP KEY", minArgs: 4, maxArgs: 4, emptyLast: true,
		about:   "delete one item of a typed entity's map",
		details: "Works even if the value cannot be decoded. No handler runs. Put -- before a key that begins with a dash. The key may be empty.",
		run:     post("/delete-item", "kind", "id", "map", "key"),
	}, {
		name: "clear-map", args: "KIND ID MAP", minArgs: 3, maxArgs: 3,
		about:   "delete all items of a typed entity's map",
		details: "Works even if the program no longer has the map. This cannot be undone, so run it with -dry-run first.",
		run:     post("/clear-map", "kind", "id", "map"),
	}}
}

func printState(ctx context.Context, c *call) error {
	var s inspect.EditableState
	if _, err := c.fetchJSON(ctx, http.MethodGet, "/state", c.values("kind", "id"), &s); err != nil {
		return err
	}
	text, err := formatStateFile(s)
	if err != nil || s.Revision == "" {
		return c.notAdminError("/state")
	}
	if _, err := io.WriteString(c.out, text); err != nil || s.Error == "" {
		return err
	}
	return fmt.Errorf("the state cannot be shown as JSON: %s\nto replace it anyway, add the field \"state\" to the output", s.Error)
}

func replaceState(ctx context.Context, c *call) error {
	kind, id, path := strings.TrimPrefix(c.args[0], "typed:"), c.args[1], c.args[2]
	f, err := readStateFile(path)
	if err != nil {
		return usagef("%s: %s", path, err)
	}
	if f.Kind != kind || f.ID != id {
		return usagef("%s has the state of %.600q, not of %q", path, f.Kind+"/"+f.ID, kind+"/"+id)
	}
	c.args = []string{kind, id, strconv.Itoa(f.Version), f.Revision, string(f.State)}
	return post("/replace-state", "kind", "id", "version", "revision", "state")(ctx, c)
}
