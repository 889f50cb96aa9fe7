package main

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/pando-go/pando/clusterd/internal/operations/inspect"
	"github.com/pando-go/pando/clusterd/internal/operations/inspect/adminapi"
)

// This file prints the members and their health, which derives from the admin service's list of problems.

// withProblems returns a command that prints part of the overview, or the JSON at path, and then the
// cluster's problems. It fails if one is urgent, so a script can wait until the cluster is healthy.
func withProblems(path string, show func(io.Writer, overview)) func(context.Context, *call) error {
	return func(ctx context.Context, c *call) error {
		o, err := c.overview(ctx)
		if err != nil {
			return err
		}
		if c.output == "json" {
			err = printJSONWithProblems(ctx, c, path, o.Problems)
		} else {
			err = printTable(c.out, show, o)
		}
		failures := []error{err}
		for _, p := range o.Problems {
			if p.Urgent {
				failures = append(failures, errors.New(formatProblem(p)))
			} else if c.output != "json" {
				row(c.out, formatProblem(p))
			}
		}
		return errors.Join(failures...)
	}
}

// printJSONWithProblems prints the JSON at path. It adds the key "problems" to an object as text, so that the
// other keys keep their order, even those that this release does not know.
func printJSONWithProblems(ctx context.Context, c *call, path string, problems []adminapi.Problem) error {
	text, err := c.fetchJSON(ctx, http.MethodGet, path, nil, new(json.RawMessage))
	if err != nil {
		return err
	}
	if fields, isObject := bytes.CutSuffix(bytes.TrimSpace(text), []byte("}")); isObject {
		list, _ := json.MarshalIndent(append([]adminapi.Problem{}, problems...), "  ", "  ") // it cannot fail for this type
		text = fmt.Appendf(nil, "%s,\n  \"problems\": %s\n}\n", bytes.TrimSpace(fields), list)
	}
	_, err = c.out.Write(text)
	return err
}

// overview is the response to GET /overview.
type overview struct {
	adminapi.Overview
	inspect.AbsentSeeds
}

func (c *client) overview(ctx context.Context) (o overview, err error) {
	if _, err := c.fetchJSON(ctx, http.MethodGet, "/overview", nil, &o); err != nil {
		return o, err
	}
	if len(o.Nodes) == 0 { // a node always reports itself
		return o, c.notAdminError("/overview")
	}
	return o, nil
}

// formatProblem returns one line, whatever the problem quotes.
func formatProblem(p adminapi.Problem) string {
	return sanitize(strings.TrimPrefix(p.Member+": "+p.Text, ": ") + " -> " + p.Remedy)
}

func printStatus(w io.Writer, o overview) {
	v := o.Cluster
	if v.ID == "" {
		row(w, v.Node+" has not joined a cluster yet")
		return
	}
	name := v.ID
	if v.Name != "" {
		name = fmt.Sprintf("%s (%s)", v.Name, v.ID)
	}
	summary := fmt.Sprintf("cluster %s as %s sees it: members %d, view %d", name, v.Node, len(v.Members), v.View)
	keepsData := slices.ContainsFunc(v.Members, func(m adminapi.Member) bool { return inspect.KeepsData(m.Meta) })
	if keepsData { // actors rarely need a finalized version, and then report a problem
		summary += fmt.Sprintf(", finalized protocol %d", v.FinalizedProtocol)
	}
	row(w, summary)
	row(w, "ADDRESS", "STATUS", "AGE", "VERSION", "ZONE", "ROLES", "NOTES")
	for _, m := range v.Members {
		row(w, m.Address, m.Status, formatAge(m.Started), cmp.Or(m.Version, "-"), cmp.Or(m.Zone, "-"), cmp.Or(strings.Join(m.Roles, ","), "-"), memberNotes(m, o.Problems))
	}
	if !keepsData || len(o.Shards.Kinds) > 0 {
		printActors(w, o.Nodes)
	}
	printRemovals(w, v.Removed)
	if len(o.Seeds) > 0 {
		row(w)
		row(w, "seeds that are not members: "+strings.Join(o.Seeds, ", ")+"; start them, or remove them from the list of seeds if they will not return")
	}
}

// printActors prints the messages and in-memory entities of the nodes that have replied.
func printActors(w io.Writer, nodes []adminapi.Report) {
	row(w)
	row(w, "NODE", "WAITING", "DEAD LETTERS", "IN-MEMORY ENTITIES")
	for _, n := range nodes {
		if n.Kinds == nil {
			continue
		}
		var counts []string
		for _, k := range n.Kinds {
			if !k.Durable {
				counts = append(counts, fmt.Sprintf("%s %d", k.Kind, k.Entities))
			}
		}
		row(w, n.Address, n.WaitingMessages+n.QueuedMessages, totalDeadLetters(n.DeadLetters), cmp.Or(strings.Join(counts, ", "), "-"))
	}
}

func memberNotes(m adminapi.Member, problems []adminapi.Problem) string {
	var notes []string
	if m.Leader {
		notes = append(notes, "leader")
	}
	if m.AgeRank == 1 {
		notes = append(notes, "oldest")
	}
	if !m.Reachable {
		notes = append(notes, "UNREACHABLE")
	} else if slices.ContainsFunc(problems, func(p adminapi.Problem) bool { return p.Urgent && p.Member == m.Address }) {
		notes = append(notes, "UNHEALTHY: "+healthOf(adminapi.Report{Address: m.Address}, problems))
	}
	return strings.Join(notes, ", ")
}

// printRemovals omits orderly restarts.
func printRemovals(w io.Writer, all []adminapi.Removal) {
	const maxRows = 10
	all = slices.DeleteFunc(slices.Clone(all), func(r adminapi.Removal) bool { return r.Rejoined && r.Cause == "left" })
	if len(all) == 0 {
		return
	}
	row(w)
	row(w, "REMOVED", "CAUSE", "TIME", "AGO", "NOTES")
	for _, r := range all[:min(len(all), maxRows)] {
		row(w, r.Address, r.Cause, r.Time.Format(time.RFC3339), formatAge(r.Time), map[bool]string{true: "rejoined"}[r.Rejoined])
	}
	if len(all) > maxRows {
		row(w, fmt.Sprintf("and %d earlier removals, which -o json lists", len(all)-maxRows))
	}
}

// formatAge returns the time since t in one unit, or "-" if t is not known.
func formatAge(t time.Time) string {
	const day = 24 * time.Hour
	switch d := max(time.Since(t), 0); {
	case t.IsZero():
		return "-"
	case d < 2*time.Minute:
		return fmt.Sprintf("%ds", d/time.Second)
	case d < 2*time.Hour:
		return fmt.Sprintf("%dm", d/time.Minute)
	case d < 2*day:
		return fmt.Sprintf("%dh", d/time.Hour)
	default:
		return fmt.Sprintf("%dd", d/day)
	}
}

func printNodes(w io.Writer, o overview) {
	row(w, "ADDRESS", "ENTITIES", "WAITING", "DEAD LETTERS", "HEALTH")
	for _, n := range o.Nodes {
		if n.Kinds == nil { // it did not reply
			row(w, n.Address, "-", "-", "-", n.Reason)
			continue
		}
		row(w, n.Address, totalEntities(n), n.WaitingMessages+n.QueuedMessages, totalDeadLetters(n.DeadLetters), healthOf(n, o.Problems))
	}
}

// showNode prints the report of one node. Its health depends on the reports of the others too.
func showNode(ctx context.Context, c *call) error {
	o, err := c.overview(ctx)
	if err != nil {
		return err
	}
	return query("/node", func(w io.Writer, n adminapi.Report) { printNode(w, n, o.Problems) }, "at")(ctx, c)
}

// healthOf returns a node's most urgent problem, or "healthy".
func healthOf(n adminapi.Report, problems []adminapi.Problem) string {
	switch own := slices.DeleteFunc(slices.Clone(problems), func(p adminapi.Problem) bool { return p.Member != n.Address }); len(own) {
	case 0:
		return cmp.Or(n.Reason, "healthy")
	case 1:
		return own[0].Text
	default:
		return fmt.Sprintf("%s (and %d more)", own[0].Text, len(own)-1)
	}
}
