package main

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"text/tabwriter"
	"time"
	"unicode"

	"github.com/pando-go/pando/clusterd/internal/operations/inspect/adminapi"
)

// query returns a command that GETs path. It prints the raw JSON, or the text that show writes.
func query[T any](path string, show func(w io.Writer, v T), args ...string) func(context.Context, *call) error {
	return func(ctx context.Context, c *call) error {
		_, err := fetchAndPrint(ctx, c, path, c.values(args...), show)
		return err
	}
}

// fetchAndPrint runs a query, and also returns its result.
func fetchAndPrint[T any](ctx context.Context, c *call, path string, values url.Values, show func(io.Writer, T)) (v T, err error) {
	text, err := c.fetchJSON(ctx, http.MethodGet, path, values, &v)
	if err != nil {
		return v, err
	}
	if c.output == "json" {
		_, err = c.out.Write(text)
		return v, err
	}
	return v, printTable(c.out, show, v)
}

// printTable aligns the rows that show writes. An empty row starts a new table.
func printTable[T any](out io.Writer, show func(io.Writer, T), v T) error {
	var aligned, trimmed strings.Builder
	w := tabwriter.NewWriter(&aligned, 0, 0, 2, ' ', 0)
	show(w, v)
	if err := w.Flush(); err != nil {
		return err
	}
	for line := range strings.Lines(aligned.String()) {
		trimmed.WriteString(strings.TrimRight(line, " \n") + "\n")
	}
	_, err := io.WriteString(out, trimmed.String())
	return err
}

// values maps the positional arguments to the named parameters. The parameter "at" makes the
// contacted node relay the request to that member.
func (c *call) values(names ...string) url.Values {
	all := url.Values{}
	for i, name := range names[:min(len(names), len(c.args))] {
		all.Set(name, c.args[i])
	}
	return all
}

// row prints a table row. The cells may contain users' text.
func row(w io.Writer, cells ...any) {
	var line []string
	for _, c := range cells {
		line = append(line, sanitize(fmt.Sprint(c)))
	}
	fmt.Fprintln(w, strings.Join(line, "\t")) // without its empty cells, the row would end their columns
}

// sanitize replaces control characters, so that untrusted text cannot control the terminal or reorder a line.
func sanitize(s string) string {
	return strings.Map(func(r rune) rune {
		if unicode.In(r, unicode.Cc, unicode.Bidi_Control) {
			return '�'
		}
		return r
	}, s)
}

func printWhy(w io.Writer, v adminapi.Explanation) {
	row(w, fmt.Sprintf("%s is %s", v.Address, cmp.Or(v.Status, "not a member")))
	for _, reason := range v.Reasons {
		row(w, "  "+reason)
	}
}

func printNode(w io.Writer, v adminapi.Report, problems []adminapi.Problem) {
	row(w, "address", v.Address)
	row(w, "health", healthOf(v, problems))
	for _, k := range v.Kinds {
		row(w, "entities of "+k.Kind, k.Entities)
	}
	for _, m := range v.Moves {
		row(w, "moves of "+m.Kind, fmt.Sprintf("%d of %d slots left%s", m.SlotsLeft, m.Slots, map[bool]string{true: ", about " + seconds(m.ETA).String()}[m.ETA > 0]))
	}
	row(w, "buffered messages", v.WaitingMessages)
	row(w, "queued messages", v.QueuedMessages)
	for _, reason := range slices.Sorted(maps.Keys(v.DeadLetters)) {
		if n := v.DeadLetters[reason]; n > 0 {
			row(w, "dead letters: "+strings.ReplaceAll(reason, "_", " "), n)
		}
	}
	if db := v.Database; db != nil {
		row(w, "database", db.System+map[bool]string{false: " (unavailable)"}[db.Available])
		row(w, "cached entities", fmt.Sprintf("%d MB", db.CachedBytes>>20))
	}
	if s := v.Store; s != nil {
		room := "no limit"
		if s.Free < 1<<60 { // a store in memory has none of its own
			room = fmt.Sprintf("%d MB free", s.Free>>20)
		}
		row(w, "store", fmt.Sprintf("%d MB used, %s", s.Used>>20, room))
		for _, fault := range []string{s.WaitingFor, s.Fault} {
			if fault != "" {
				row(w, "", fault)
			}
		}
		row(w, "write latency", seconds(s.WriteTime))
		row(w, "replica lag", fmt.Sprintf("%d changes", s.Lag))
	}
}

func shards(ctx context.Context, c *call) error {
	if c.kind != "" {
		if len(c.args) > 0 && c.args[0] != c.kind {
			return usagef("specify one kind, not both %q and %q", c.args[0], c.kind)
		}
		c.args = []string{c.kind}
	}
	return query("/shards", printPlacements, "kind")(ctx, c)
}

func printPlacements(w io.Writer, v adminapi.Shards) {
	switch {
	case len(v.Kinds) > 0:
		row(w, "KIND", "NODE", "SLOTS")
	case len(v.Shards) == 0:
		row(w, "no member hosts entities")
	}
	for _, k := range v.Kinds {
		for _, r := range k.Ranges {
			row(w, k.Kind, r.Address, fmt.Sprintf("%d-%d", r.First, r.Last))
		}
		for _, address := range slices.Sorted(maps.Keys(k.Slots)) {
			if len(k.Ranges) == 0 {
				row(w, k.Kind, address, k.Slots[address])
			}
		}
	}
	if len(v.Shards) > 0 {
		if len(v.Kinds) > 0 {
			row(w)
		}
		row(w, "SHARD", "PRIMARY", "OTHER REPLICAS", "MISSING", "MOVES TO")
	}
	for _, s := range v.Shards {
		var missing any = s.Missing
		if s.Primary == "" && s.Missing == 0 { // its replicas may not be known
			missing = "-"
		}
		row(w, s.Shard, cmp.Or(s.Primary, "-"), cmp.Or(strings.Join(s.Replicas, ","), "-"), missing, s.MovingTo)
	}
}

func watch(ctx context.Context, c *call) error {
	body, err := c.stream(ctx, http.MethodGet, "/events", nil)
	if err != nil {
		return err
	}
	defer body.Close()
	for events := newEventReader(body); ; {
		switch e, data, err := events.next(); {
		case ctx.Err() != nil:
			return ctx.Err()
		case err != nil:
			return err
		case c.output == "json":
			fmt.Fprintln(c.out, data)
		default:
			fmt.Fprintln(c.out, time.Now().Format(time.TimeOnly), sanitize(e.Text))
		}
	}
}
