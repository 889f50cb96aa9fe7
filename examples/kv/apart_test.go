package main

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/examples/internal/proctest"
	"github.com/pando-go/pando/seedjoin/member"
)

// TestSystemClustersStayApart starts two clusters of one name, then a node with a seed
// of each, in both orders of addresses. Each keeps its nodes and its data, and says
// whom it met and through whom.
func TestSystemClustersStayApart(t *testing.T) {
	proctest.LongOnly(t)
	proctest.Skip(t)
	for _, lower := range []string{"older", "later"} {
		t.Run("the "+lower+" has the lower addresses", func(t *testing.T) {
			older, later := newTestCluster(t, 2, "quorum", "-fast", "-replicas", "1"), newTestCluster(t, 2, "quorum", "-fast", "-replicas", "1")
			if (member.CompareAddress(older.listen[0], later.listen[0]) < 0) != (lower == "older") {
				older, later = later, older
			}
			sides := map[string]*testCluster{"older": older, "later": later}
			for _, name := range []string{"older", "later"} {
				g := sides[name]
				g.start(0, 1)
				g.checked(upTime, 0, 1)
				if out := g.cli(0, "-c", "set", "name", name); out != "OK" {
					t.Fatalf("set: got %q", out)
				}
			}
			ports := proctest.Ports(t, 2)
			both := start(t, "node", "-fast", "-replicas", "1", "-listen", ports[0], "-clients", ports[1], "-seeds", older.listen[0]+","+later.listen[0])
			time.Sleep(10 * time.Second) // a cluster that would dissolve does so within this time
			for name, g := range sides { // order: each is for itself
				if out, err := tool(t, "redis-cli", "--cluster", "check", g.clients[0]); err != nil || !strings.Contains(out, "[OK] 1 keys in ") || !strings.Contains(out, g.clients[1]) {
					t.Errorf("%s: got %s, %v, want 1 key and both nodes", name, out, err)
				}
				if out := g.cli(1, "-c", "get", "name"); out != name {
					t.Errorf("%s: got the data of %q", name, out)
				}
			}
			both.Says(upTime, "level=ERROR", "of the same name") // it joins neither; or one, where a seed of the other answers late
			for _, g := range sides {                            // order: each is for itself
				g.nodes[0].Says(upTime, "level=ERROR", "another cluster of the same name", ports[0]+" has seeds in both")
			}
		})
	}
}

// TestSystemNodeWithDifferentFlagsIsRefused: a node with another -level or -replicas would serve
// an empty copy of all keys, or keep fewer copies than the others count on.
func TestSystemNodeWithDifferentFlagsIsRefused(t *testing.T) {
	proctest.LongOnly(t)
	proctest.Skip(t)
	g := newTestCluster(t, 2, "quorum", "-fast", "-replicas", "1") // of which one is started
	g.start(0)
	g.checked(upTime, 0)
	for _, tt := range []struct{ level, replicas, want string }{
		{"memory", "1", `kind.slot is \"memory\" here and \"quorum\" in the cluster`},
		{"async", "1", `kind.slot is \"async\" here and \"quorum\" in the cluster`},
		{"quorum", "2", `durable.replicas is \"2\" here and \"1\" in the cluster`},
	} {
		t.Run(fmt.Sprintf("-level %s -replicas %s", tt.level, tt.replicas), func(t *testing.T) {
			ports := proctest.Ports(t, 2)
			start(t, "node", "-fast", "-level", tt.level, "-replicas", tt.replicas, "-listen", ports[0], "-clients", ports[1], "-seeds", g.listen[0]).
				Says(upTime, "refused", tt.want)
		})
	}
}
