package main

import (
	"strings"
	"testing"

	"github.com/pando-go/pando/examples/internal/proctest"
)

// Whoever starts a node with other flags than the rest is told which, and not that it serves.
func TestSystemOtherFlags(t *testing.T) {
	proctest.LongOnly(t)
	proctest.Skip(t)
	t.Parallel()
	g := newTestCluster(t, 2, "quorum", "-fast", "-replicas", "1")
	g.start(0)
	g.nodes[0].Says(upTime, "serving clients")
	g.level, g.flags = "async", []string{"-replicas", "2", "-shards", "16"}
	g.start(1)
	g.nodes[1].Says(upTime, `flags="-fast -level -replicas -shards"`)
	if log := g.nodes[1].Log.String(); strings.Contains(log, "serving clients") {
		t.Errorf("got %s", log)
	}
}
