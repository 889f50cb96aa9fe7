package main

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"maps"
	"net/http"
	"slices"
	"text/tabwriter"
	"time"

	"github.com/pando-go/pando/clusterd/internal/operations/inspect/adminapi"
)

// This file prints the load of the nodes.

func printEntities(w io.Writer, v []adminapi.Report) {
	row(w, "KIND", "NODE", "ENTITIES", "")
	for _, n := range v {
		stored := "stored"
		if n.Database != nil {
			stored += ", counting only those cached from " + n.Database.System
		}
		for _, k := range n.Kinds {
			row(w, k.Kind, n.Address, k.Entities, map[bool]string{true: stored}[k.Durable])
		}
		if !n.Healthy {
			row(w, "", n.Address, "", n.Reason)
		}
	}
}

func slots(ctx context.Context, c *call) error {
	if c.kind != "" || len(c.args) > 0 {
		return shards(ctx, c)
	}
	return query("/shards", printSlotCounts)(ctx, c)
}

func printSlotCounts(w io.Writer, v adminapi.Shards) {
	row(w, "NODE", "SLOTS", "KIND")
	for _, k := range v.Kinds {
		for _, address := range slices.Sorted(maps.Keys(k.Slots)) {
			row(w, address, k.Slots[address], k.Kind)
		}
	}
	durable := map[string]int{} // whatever the kind: they are in the same shards
	for _, s := range v.Shards {
		durable[cmp.Or(s.Primary, "-")] += int(s.Last-s.First) + 1
	}
	for _, address := range slices.Sorted(maps.Keys(durable)) {
		row(w, address, durable[address], "all stored kinds")
	}
}

func printPeers(w io.Writer, v []adminapi.Peer) {
	row(w, "PEER", "SENT", "RECEIVED", "QUEUED BYTES", "LOST", "LATENCY", "CONNECTS")
	for _, p := range v {
		row(w, p.Address, p.Sent, p.Received, p.Queued, totalDeadLetters(p.Dropped), seconds(p.AckLatency), p.Connects)
	}
}

// totalEntities counts the entities of a node, of all kinds.
func totalEntities(n adminapi.Report) (sum int) {
	for _, k := range n.Kinds {
		sum += k.Entities
	}
	return sum
}

// totalDeadLetters counts dead letters, whatever their reason.
func totalDeadLetters(byReason map[string]uint64) (sum uint64) {
	for _, n := range byReason {
		sum += n
	}
	return sum
}

func seconds(s float64) time.Duration {
	return time.Duration(s * float64(time.Second)).Round(10 * time.Microsecond)
}

// topInterval is the time between two polls of top.
const topInterval = 2 * time.Second

// top prints rates, which it computes from consecutive polls.
func top(ctx context.Context, c *call) error {
	var before map[string]adminapi.Report
	for polled := time.Now(); ; {
		var v adminapi.Overview
		text, err := c.fetchJSON(ctx, http.MethodGet, "/overview", nil, &v)
		if err != nil {
			return err
		}
		now := time.Now()
		if c.output == "json" {
			_, err = c.out.Write(text)
		} else {
			err = printLoad(c.out, v, before, now.Sub(polled).Seconds())
		}
		if err != nil {
			return err
		}
		before, polled = map[string]adminapi.Report{}, now
		for _, n := range v.Nodes {
			before[n.Address] = n
		}
		select {
		case <-time.After(topInterval):
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// printLoad prints the result of one poll, and the problems.
func printLoad(out io.Writer, v adminapi.Overview, before map[string]adminapi.Report, passed float64) error {
	w := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	row(w, "NODE", "OUT/S", "IN/S", "ENTITIES", "WAITING", "QUEUED BYTES", "LATENCY")
	for _, n := range v.Nodes {
		if n.Kinds == nil { // it did not answer
			row(w, n.Address, "-", "-", "-", "-", "-", "-")
			continue
		}
		rate := func(now, old uint64) string {
			if b := before[n.Address]; b.Kinds == nil || now < old { // it did not answer, or has restarted
				return "-"
			}
			return fmt.Sprintf("%.0f", float64(now-old)/passed)
		}
		old := before[n.Address].Traffic
		row(w, n.Address, rate(n.Traffic.Sent, old.Sent), rate(n.Traffic.Received, old.Received), totalEntities(n), n.WaitingMessages+n.QueuedMessages,
			n.Traffic.Queued, seconds(n.Traffic.AckLatency))
	}
	for _, p := range v.Problems {
		row(w, formatProblem(p))
	}
	row(w, "")
	return w.Flush()
}
