package main

import (
	"fmt"
	"net/http"
	"slices"
	"syscall"
	"testing"
	"time"

	"github.com/pando-go/pando/examples/internal/proctest"
)

// upTime bounds what takes the protocols about 3 seconds: bootstrap, joining, leaving, a room's
// move. lossTime bounds what takes them about 10: the removal of a node that was killed.
const (
	upTime   = time.Minute
	lossTime = 2 * time.Minute
)

// start runs the chat command, and kills it at the end of the test.
func start(t *testing.T, args ...string) *proctest.Process {
	t.Helper()
	return proctest.Start(t, asChat, args...)
}

// testCluster is a cluster of processes that a test starts and stops one by one.
type testCluster struct {
	t            *testing.T
	listen, http []string
	seeds        string
	nodes        []*proctest.Process // by number; nil = not running
}

// newTestCluster finds addresses for n nodes, sorted, so that a lower number wins
// the lead. The first two are the seeds.
func newTestCluster(t *testing.T, n int) *testCluster {
	t.Helper()
	all := proctest.Ports(t, 2*n)
	g := &testCluster{t: t, listen: all[:n], http: all[n:], nodes: make([]*proctest.Process, n)}
	g.seeds = g.listen[0]
	if n > 1 {
		g.seeds += "," + g.listen[1]
	}
	return g
}

// start starts node i.
func (g *testCluster) start(i int, args ...string) *proctest.Process {
	g.t.Helper()
	p := start(g.t, append([]string{"node", "-listen", g.listen[i], "-seeds", g.seeds, "-http", g.http[i]}, args...)...)
	g.nodes[i] = p
	return p
}

// kill is SIGKILL.
func (g *testCluster) kill(i int) {
	g.nodes[i].Kill()
	g.nodes[i] = nil
}

// stop is SIGTERM, and waits for the end.
func (g *testCluster) stop(i int) {
	g.t.Helper()
	if err := g.nodes[i].Cmd.Process.Signal(syscall.SIGTERM); err != nil {
		g.t.Fatal(err)
	}
	if code := g.nodes[i].Ends(leaveTimeout + upTime); code != 0 {
		g.t.Fatalf("node %d: got exit code %d after SIGTERM, want 0", i, code)
	}
	g.nodes[i] = nil
}

// web is the client of tests: it keeps no connection.
var web = &http.Client{Timeout: 5 * time.Second, Transport: &http.Transport{DisableKeepAlives: true}}

// members asks node i.
func (g *testCluster) members(i int) (clusterState, error) {
	return getMembers(g.t.Context(), web, g.http[i])
}

// agreed checks that exactly the nodes in want are up, reachable and agreed, as
// each of them sees it. It returns the cluster's id.
func (g *testCluster) agreed(want ...int) (id string, err error) {
	var addresses []string
	for _, i := range want {
		addresses = append(addresses, g.listen[i])
	}
	slices.Sort(addresses)
	leader := ""
	for n, i := range want {
		s, err := g.members(i)
		if err != nil {
			return "", err
		}
		var up []string
		for _, m := range s.Members {
			if m.Status != "up" || !m.Reachable {
				return "", fmt.Errorf("node %d: %s is %s, reachable %v", i, m.Address, m.Status, m.Reachable)
			}
			up = append(up, m.Address)
		}
		slices.Sort(up)
		if !slices.Equal(up, addresses) {
			return "", fmt.Errorf("node %d: got %v, want %v", i, up, addresses)
		}
		if n > 0 && (s.ClusterID != id || s.Leader != leader) {
			return "", fmt.Errorf("node %d: got cluster %s led by %s, want %s led by %s", i, s.ClusterID, s.Leader, id, leader)
		}
		if s.Leader == "" || s.ClusterID == "" {
			return "", fmt.Errorf("node %d: got cluster %q led by %q", i, s.ClusterID, s.Leader)
		}
		id, leader = s.ClusterID, s.Leader
	}
	return id, nil
}

// agree waits until agreed.
func (g *testCluster) agree(within time.Duration, want ...int) (id string) {
	g.t.Helper()
	proctest.Eventually(g.t, within, func() (err error) {
		id, err = g.agreed(want...)
		return err
	})
	return id
}
