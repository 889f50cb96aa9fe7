package admin

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"runtime"
	"slices"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/internal/operations/inspect"
	"github.com/pando-go/pando/clusterd/internal/operations/inspect/adminapi"
)

const (
	sampleInterval = 5 * time.Second
	maxSamples     = 120
	maxLogEntries  = 200
)

// timeline remembers a node's recent events and load, for operators who look afterwards.
type timeline struct {
	mu      sync.Mutex
	events  []inspect.LogEntry
	samples []inspect.Sample
}

// start records until the node stops.
func (t *timeline) start(node *clusterd.Node) {
	go t.recordEvents(node)
	go t.recordLoad(node)
}

func (t *timeline) recordEvents(node *clusterd.Node) {
	for e := range node.Events(context.Background()) {
		if text := logText(eventOf(node.Self().Address, e)); text != "" {
			t.log(text)
		}
	}
}

// logText describes an event, or returns "" if it is of no interest to operators.
func logText(e adminapi.Event) string {
	switch e.Type {
	case "Snapshot":
		return fmt.Sprintf("%s began to record events", e.Cluster.Node)
	case "MemberChanged":
		if e.Cause != "" {
			return fmt.Sprintf("%s is %s (%s)", e.Member.Address, e.Member.Status, e.Cause)
		}
		return fmt.Sprintf("%s is %s", e.Member.Address, e.Member.Status)
	case "ReachabilityChanged":
		if e.Member.Reachable {
			return e.Member.Address + " is reachable again"
		}
		return e.Member.Address + " is unreachable"
	case "LeaderChanged", "ClusterShutdown", "SelfRemoved":
		return e.Text
	}
	return ""
}

// logCommand records an operator's command. The history needs no token, so it has the effects only of the
// commands that never name an entity.
func (t *timeline) logCommand(name, effect string) {
	switch name {
	case "leave", "down", "finalize", "shutdown", "recover", "yield", "move", "loglevel",
		"reindex", "drop-projection", "resume-projection", "rebuild-projection", "start-rebuild":
	case "retry", "discard":
		effect = "one or more parked sends"
	default:
		effect = "one or more entities, which this node's log names"
	}
	t.log(name + ": " + effect)
}

// log records an event. A repetition replaces the last entry, so that a bulk command cannot evict the others.
func (t *timeline) log(text string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if last := len(t.events) - 1; last >= 0 && t.events[last].Text == text {
		t.events = t.events[:last]
	}
	t.events = appendBounded(t.events, inspect.LogEntry{Time: time.Now().UTC(), Text: text}, maxLogEntries)
}

func (t *timeline) recordLoad(node *clusterd.Node) {
	process := prometheus.NewRegistry() // its collector knows each operating system
	process.MustRegister(collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
	for before := usageOf(node, process); ; {
		select {
		case <-node.Done():
			return
		case <-time.After(sampleInterval):
		}
		now := usageOf(node, process)
		seconds := now.at.Sub(before.at).Seconds()
		t.mu.Lock()
		t.samples = appendBounded(t.samples, inspect.Sample{
			Time: now.at.UTC().Truncate(time.Second), Memory: now.memory,
			CPU: max(now.cpuSeconds-before.cpuSeconds, 0) / seconds, Calls: float64(now.calls-before.calls) / seconds,
		}, maxSamples)
		t.mu.Unlock()
		before = now
	}
}

// processUsage holds the totals from which samples are derived.
type processUsage struct {
	at            time.Time
	cpuSeconds    float64
	memory, calls uint64
}

func usageOf(node *clusterd.Node, process prometheus.Gatherer) processUsage {
	u := processUsage{at: time.Now()}
	families, _ := process.Gather() // what the system does not report stays zero
	for _, f := range families {
		switch f.GetName() {
		case "process_cpu_seconds_total":
			u.cpuSeconds = f.GetMetric()[0].GetCounter().GetValue()
		case "process_resident_memory_bytes":
			u.memory = uint64(f.GetMetric()[0].GetGauge().GetValue())
		}
	}
	for _, k := range meteredKinds(node) {
		for _, m := range k.Methods() {
			u.calls += m.Total().Calls
		}
	}
	return u
}

// appendBounded appends v, and drops the oldest element beyond limit.
func appendBounded[T any](list []T, v T, limit int) []T {
	return append(list[max(0, len(list)+1-limit):], v)
}

func (t *timeline) read(node string) inspect.History {
	t.mu.Lock()
	defer t.mu.Unlock()
	return inspect.History{
		Events: append([]inspect.LogEntry{}, t.events...),
		Nodes:  []inspect.NodeHistory{{Node: node, Cores: runtime.GOMAXPROCS(0), Samples: append([]inspect.Sample{}, t.samples...)}},
	}
}

func (h *Handler) history(r *http.Request) (any, error) {
	parts, missing, err := gather(h, r, h.reportTimeout(), func() inspect.History { return h.timeline.read(h.node.Self().Address) })
	if err != nil {
		return nil, err
	}
	all := inspect.History{Events: parts[0].Events, Missing: missing}
	for _, part := range parts {
		all.Nodes = append(all.Nodes, part.Nodes...)
	}
	slices.SortFunc(all.Nodes, func(a, b inspect.NodeHistory) int { return cmp.Compare(a.Node, b.Node) })
	return all, nil
}
