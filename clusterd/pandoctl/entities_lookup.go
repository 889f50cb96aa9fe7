package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"io"
	"strconv"
	"strings"

	"github.com/pando-go/pando/clusterd/internal/operations/inspect"
)

func lookUpEntity(ctx context.Context, c *call) error {
	c.args = append(c.args, strconv.FormatBool(c.token != ""))
	e, err := fetchAndPrint(ctx, c, "/entity", c.values("kind", "id", "contents"), printEntity)
	if err == nil && e.Contents != nil && e.Contents.Failed {
		return errors.New("the entity could not be read completely")
	}
	return err
}

func printEntity(w io.Writer, e inspect.Entity) {
	api := e.API
	if api == "plain" {
		api = "in-memory"
	}
	row(w, "entity", e.Name()+" ("+api+")")
	row(w, "node", e.Node)
	row(w, "slot", e.Slot)
	if e.Shard != nil {
		row(w, "shard", *e.Shard)
	}
	if e.Contents == nil {
		row(w)
		row(w, "to see its queue, state, timers, tasks and history, set $PANDO_TOKEN or use -token-file")
		return
	}
	row(w, "waiting", e.Queued)
	row(w)
	for _, h := range e.Running {
		printHandler(w, h)
	}
	printContents(w, e.Contents)
}

func printContents(w io.Writer, c *inspect.Contents) {
	if c.State != nil {
		heading := "STATE"
		if c.Version != 0 {
			heading += " (version " + strconv.Itoa(c.Version) + ")"
		}
		row(w, heading)
		printIndented(w, indentJSON(c.State.String()))
	}
	printSection(w, c.Timers, "TIMER\tMETHOD\tDUE\tREPEATS\tREASON", func(t inspect.Timer) {
		due := formatTime(t.Due)
		if t.Parked {
			due += " (parked)"
		}
		row(w, t.Name, t.Method, due, t.Repeats, t.Reason)
	})
	printSection(w, c.Tasks, "TASK\tMETHOD\tSTATUS\tSTARTED\tREASON", func(t inspect.Task) { row(w, t.Name, t.Method, t.Status, formatTime(t.Started), t.Reason) })
	printSection(w, c.Maps, "MAP\tITEMS\tBYTES", func(m inspect.Map) { row(w, m.Name, m.Count, m.Bytes) })
	printSection(w, c.Maps, "MAP\tKEY\tVALUE", func(m inspect.Map) {
		for _, item := range m.Items {
			row(w, m.Name, item.Key, item.Value)
		}
	})
	printSection(w, c.History, "EVENT\tTIME\tTYPE\tDATA", func(e inspect.Event) { row(w, e.Number, formatTime(e.Time), e.Type, e.Data) })
	for _, note := range c.Notes {
		row(w, note)
	}
}

// indentJSON indents valid JSON unless it is deeply nested, since the result grows with the square of
// the depth.
func indentJSON(text string) string {
	const maxDepth = 32
	tokens := json.NewDecoder(strings.NewReader(text))
	tokens.UseNumber()
	for depth := 0; depth <= maxDepth; {
		switch token, err := tokens.Token(); {
		case err != nil:
			var indented bytes.Buffer
			if json.Indent(&indented, []byte(text), "", "  ") != nil {
				return text
			}
			return indented.String()
		case token == json.Delim('{'), token == json.Delim('['):
			depth++
		case token == json.Delim('}'), token == json.Delim(']'):
			depth--
		}
	}
	return text
}
