package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/pando-go/pando/clusterd/admin"
)

// query returns a command that GETs path. It prints the raw JSON, or the text that show writes.
func query[T any](path string, show func(w io.Writer, v T), args ...string) func(context.Context, *call) error {
	return func(ctx context.Context, c *call) error {
		var v T
		text, err := c.fetchJSON(ctx, http.MethodGet, path, c.values(args...), &v)
		if err != nil {
			return err
		}
		if c.output == "json" {
			_, err = c.out.Write(text)
			return err
		}
		w := tabwriter.NewWriter(c.out, 0, 0, 2, ' ', 0)
		show(w, v)
		return w.Flush()
	}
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

// withProblems also prints the cluster's problems after a query, and fails if one is urgent. So a
// script can wait until the cluster is healthy.
func withProblems(run func(context.Context, *call) error) func(context.Context, *call) error {
	return func(ctx context.Context, c *call) error {
		if err := run(ctx, c); err != nil {
			return err
		}
		var v admin.Overview
		if _, err := c.fetchJSON(ctx, http.MethodGet, "/overview", nil, &v); err != nil {
			return err
		}
		if len(v.Nodes) == 0 { // a node always reports itself
			return c.notAdminError("/overview")
		}
		var urgent []error
		for _, p := range v.Problems {
			if p.Urgent {
				urgent = append(urgent, errors.New(formatProblem(p)))
			} else if c.output != "json" {
				row(c.out, formatProblem(p))
			}
		}
		return errors.Join(urgent...)
	}
}

func formatProblem(p admin.Problem) string {
	return strings.TrimPrefix(p.Member+": "+p.Text, ": ") + " -> " + p.Remedy
}

// row prints a table row. The cells may contain users' text.
func row(w io.Writer, cells ...any) {
	var line []string
	for _, c := range cells {
		line = append(line, sanitize(fmt.Sprint(c)))
	}
	fmt.Fprintln(w, strings.TrimRight(strings.Join(line, "\t"), "\t"))
}

// sanitize replaces control characters, so that untrusted text cannot control the terminal.
func sanitize(s string) string {
	return strings.Map(func(r rune) rune {
		if r < ' ' || r >= 0x7f && r < 0xa0 {
			return '�'
		}
		return r
	}, s)
}

func printStatus(w io.Writer, v admin.Cluster) {
	if v.ID == "" {
		row(w, v.Node+" has not joined a cluster yet")
		return
	}
	row(w, fmt.Sprintf("cluster %s as %s sees it: members %d, view %d", v.ID, v.Node, len(v.Members), v.View))
	row(w, "ADDRESS", "STATUS", "AGE", "VERSION", "ZONE", "ROLES", "NOTES")
	for _, m := range v.Members {
		var notes []string
		if m.Leader {
			notes = append(notes, "leader")
		}
		if !m.Reachable {
			notes = append(notes, "UNREACHABLE")
		}
		row(w, m.Address, m.Status, m.AgeRank, cmp.Or(m.Version, "-"), cmp.Or(m.Zone, "-"), cmp.Or(strings.Join(m.Roles, ","), "-"), strings.Join(notes, ", "))
	}
	if v.ShuttingDown {
		row(w, "the whole cluster is shutting down")
	} else if !v.Converged {
		row(w, "a new view is pending")
	}
}

func printWhy(w io.Writer, v admin.Explanation) {
	row(w, fmt.Sprintf("%s is %s", v.Address, cmp.Or(v.Status, "not a member")))
	for _, reason := range v.Reasons {
		row(w, "  "+reason)
	}
}

func printNode(w io.Writer, v admin.Report) {
	row(w, "address", v.Address)
	row(w, "health", map[bool]string{true: "healthy", false: v.Reason}[v.Healthy])
	for _, k := range v.Kinds {
		row(w, "entities of "+k.Kind, k.Entities)
	}
	for _, m := range v.Moves {
		row(w, "moves of "+m.Kind, fmt.Sprintf("%d of %d slots left%s", m.SlotsLeft, m.Slots, map[bool]string{true: ", about " + seconds(m.ETA).String()}[m.ETA > 0]))
	}
	row(w, "buffered messages", v.WaitingMessages)
	for _, reason := range slices.Sorted(maps.Keys(v.DeadLetters)) {
		if n := v.DeadLetters[reason]; n > 0 {
			row(w, "dead letters: "+strings.ReplaceAll(reason, "_", " "), n)
		}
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

func printNodes(w io.Writer, v []admin.Report) {
	row(w, "ADDRESS", "ENTITIES", "WAITING", "DEAD LETTERS", "HEALTH")
	for _, n := range v {
		if n.Kinds == nil { // it did not answer
			row(w, n.Address, "-", "-", "-", n.Reason)
			continue
		}
		row(w, n.Address, totalEntities(n), n.WaitingMessages, totalDeadLetters(n.DeadLetters), map[bool]string{true: "healthy", false: n.Reason}[n.Healthy])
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

func printPlacements(w io.Writer, v admin.Shards) {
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
		row(w, "SHARD", "PRIMARY", "OTHER REPLICAS", "MISSING", "MOVES TO")
	}
	for _, s := range v.Shards {
		var missing any = s.Missing
		if s.Primary == "" { // only a primary knows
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
