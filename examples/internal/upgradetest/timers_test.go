package upgradetest

import (
	"fmt"
	"io"
	"net/http"
	"path/filepath"
	"testing"
)

// TestSystemUpgradeTimers rolls a cluster that the release has finalized forward and back, while durable
// timers and sends run. The nodes call FinalizeUpgrade at each start, except the last one to be
// upgraded, whose call would end the upgrade.
func TestSystemUpgradeTimers(t *testing.T) { fromEach(t, milestones(timersProgram), rollTimers) }

func rollTimers(t *testing.T, from, to build) {
	c := newTimers(t)
	c.finalize, c.want = [nodes]string{"call", "call", ""}, from.protocol
	c.form(from)
	c.client(from, "start", 0)
	for _, b := range []build{to, from} {
		for node := range nodes {
			c.replace(node, b)
			c.client(from, "check", node)
		}
	}
}

// TestSystemUpgradeTimersFromVersion1: FinalizeUpgrades takes a mixed cluster to version 2, and to
// the present version once the roll is complete. That refuses nodes of the release, but not its clients.
func TestSystemUpgradeTimersFromVersion1(t *testing.T) {
	from, to := builds(t, release2)
	t.Parallel()
	c := newTimers(t)
	c.want = 1
	c.form(from)
	c.finalize, c.want = [nodes]string{"config", "config", "config"}, 2
	for node, b := range []build{to, from, from} { // so the upgraded node becomes the leader
		c.stop(node)
		c.start(node, b)
		c.process[node].Says(settleTime, "ready for the test")
	}
	c.settle()
	c.client(to, "start", 1)

	c.replace(1, to)
	c.want = to.protocol
	c.replace(2, to)
	c.client(from, "check", 2)

	c.stop(0)
	c.start(0, from)
	c.refused(0, fmt.Sprintf("needs protocol version %d, and this release speaks versions up to 2", to.protocol))
	c.process[0].Ends(stopTime)
	c.dir = t.TempDir()
	c.start(0, from)
	c.refused(0, fmt.Sprintf("this node speaks 1 to 2, the cluster %d; its upgrade was finalized", to.protocol))
}

// timersCluster runs the program in testdata/timers.
type timersCluster struct {
	*cluster
	dir      string
	finalize [nodes]string // the flag -finalize of each node at its next start
	want     int           // the finalized version with which the cluster counts as settled
}

func newTimers(t *testing.T) *timersCluster {
	c := &timersCluster{dir: t.TempDir()}
	c.cluster = newCluster(t, "timers", func(_ *cluster, node int) []string {
		return []string{"-status", c.public[node], "-dir", filepath.Join(c.dir, fmt.Sprint(node)), "-finalize", c.finalize[node]}
	}, func(*cluster) error { return c.checkStatus() })
	return c
}

func (c *timersCluster) checkStatus() error {
	want := fmt.Sprintf("members=%d finalized=%d problem=<nil>", nodes, c.want)
	for node, address := range c.public {
		response, err := (&http.Client{Timeout: replyTime}).Get("http://" + address)
		if err != nil {
			return err
		}
		got, err := io.ReadAll(response.Body)
		if response.Body.Close(); string(got) != want {
			return fmt.Errorf("node %d: got %q, %v; want %q", node, got, err, want)
		}
	}
	return nil
}

// client runs a command of the program as a client of one node.
func (c *timersCluster) client(b build, verb string, node int) {
	c.t.Helper()
	if _, err := command(".", b.program("timers"), verb, c.listen[node]); err != nil {
		c.t.Fatal(err)
	}
}
