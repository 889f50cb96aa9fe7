package main

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"os"
	"runtime"
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/examples/internal/launcher"
	"github.com/pando-go/pando/seedjoin/member"
)

// setup configures a node process.
type setup struct {
	Listen        string
	Seeds         []string
	ReportIslands bool
}

// status is the JSON line that a node process prints after each event.
type status struct {
	At        int64 // nanoseconds of Unix time
	Self      string
	Cluster   string
	Converged bool
	Up        []string      `json:",omitempty"` // members that are Up and reachable, with their UID
	Others    int           `json:",omitempty"` // all other members
	Island    *clusterSizes `json:",omitempty"` // set when a separate cluster was detected
}

// clusterSizes holds the two sizes that SeparateClusterDetected reports.
type clusterSizes struct{ Own, Other int }

// timings returns timings a few times shorter than engine.Fast. Joins are retried every 200 ms, and
// a running cluster probes its seeds as often (Timing.Found/3).
func timings() engine.Timing {
	t := engine.Fast()
	t.Gossip, t.Heartbeat = 50*time.Millisecond, 50*time.Millisecond
	t.Accuse, t.LeaseFor, t.StableAfter = 450*time.Millisecond, 400*time.Millisecond, 200*time.Millisecond
	t.Found, t.Retry = 600*time.Millisecond, 200*time.Millisecond
	t.GiveUp, t.WeaklyUp, t.Leave = 6*time.Second, 2*time.Second, 2*time.Second
	return t
}

// runNode runs a node until ctx ends or the parent is gone.
func runNode(ctx context.Context, text string) error {
	var s setup
	if err := json.Unmarshal([]byte(text), &s); err != nil {
		return err
	}
	runtime.GOMAXPROCS(2) // many run at a time
	ctx = launcher.UntilEOF(ctx, os.Stdin)
	node, err := clusterd.Start(ctx, clusterd.Config{
		Name: "traps", Listen: s.Listen, Seeds: s.Seeds, ReportIslands: s.ReportIslands,
		Timing: timings(), LeaveTimeout: time.Second,
		Logger: slog.New(slog.NewTextHandler(os.Stderr, nil)),
	})
	if err != nil {
		return err
	}
	defer node.Close()
	return printStatuses(ctx, node, os.Stdout)
}

// printStatuses prints the node's status after each event.
func printStatuses(ctx context.Context, node *clusterd.Node, out io.Writer) error {
	enc := json.NewEncoder(out)
	for e := range node.Events(ctx) {
		w := statusOf(node)
		if island, ok := e.(clusterd.SeparateClusterDetected); ok {
			w.Island = &clusterSizes{Own: island.Own, Other: island.Size}
		}
		if err := enc.Encode(w); err != nil {
			return fmt.Errorf("the parent does not listen: %w", err)
		}
	}
	return nil
}

// statusOf returns the node's current view of the cluster.
func statusOf(node *clusterd.Node) status {
	v := node.View()
	w := status{At: time.Now().UnixNano(), Self: node.Self().Node.String(), Cluster: v.ClusterID, Converged: v.Converged}
	for _, m := range v.Members {
		if m.Status == member.Up && m.Reachable {
			w.Up = append(w.Up, m.Node.String())
		} else {
			w.Others++
		}
	}
	slices.Sort(w.Up)
	return w
}
