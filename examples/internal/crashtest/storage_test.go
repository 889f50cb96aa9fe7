package crashtest

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/examples/internal/proctest"
)

// documentCount documents need several batches to be transferred.
const documentCount = 20

// TestSystemKillsWhileStoringRowsLoseNothing kills nodes at each stage of a checkpoint and a
// transfer, while a caller edits documents. Each reply must count all earlier edits exactly once.
func TestSystemKillsWhileStoringRowsLoseNothing(t *testing.T) {
	proctest.LongOnly(t)
	t.Parallel()
	c, ports := &storageCluster{t: t}, proctest.Ports(t, 6)
	for i := range c.nodes {
		c.nodes[i] = storageNode{Listen: ports[i], HTTP: ports[3+i], Seeds: ports[:3], Data: t.TempDir()}
		c.restart(never, i)
	}
	c.checkReplica(0)

	c.restart(checkpoint, 0, 1, 2)
	c.editUntilKill()
	c.restart(never, 0, 1, 2)
	c.checkReplica(2)

	c.processes[2].Kill()
	c.nodes[2].Data = t.TempDir()
	c.restart(sending, 0, 1, 2)
	c.editUntilKill()
	c.processes[2].Kill()
	c.restart(never, 0, 1)
	for _, at := range []stage{staging, installation} {
		c.restart(at, 2)
		c.editUntilKill()
	}
	c.restart(never, 2)
	for i := range c.nodes {
		c.checkReplica(i)
	}
}

type storageCluster struct {
	t         *testing.T
	nodes     [3]storageNode
	processes [3]*proctest.Process
	edits     int // acknowledged so far; the documents take turns
}

// restart kills some nodes, and starts them again.
func (c *storageCluster) restart(killAt stage, nodes ...int) {
	for _, i := range nodes {
		if c.processes[i] != nil {
			c.processes[i].Kill()
		}
	}
	for _, i := range nodes {
		c.nodes[i].KillAt = killAt
		config, err := json.Marshal(c.nodes[i])
		cmd := exec.Command(os.Args[0])
		cmd.Env = append(os.Environ(), storageNodeVariable+"="+string(config))
		if err == nil {
			_, err = cmd.StdinPipe()
		}
		if err != nil {
			c.t.Fatal(err)
		}
		c.processes[i] = proctest.StartCommand(c.t, cmd)
	}
}

// edit makes one attempt at the next edit. Its idempotency key makes an unknown outcome safe to repeat.
func (c *storageCluster) edit(timeout time.Duration) error {
	id, want := c.edits%documentCount, c.edits/documentCount+1
	got, err := get(fmt.Sprintf("%s/edit?id=%d&key=%d", c.nodes[0].HTTP, id, want), timeout)
	if err != nil || !strings.HasSuffix(got, "<nil>") {
		return fmt.Errorf("edit document %d: %q, %v", id, got, err)
	}
	if got != fmt.Sprint(want, nil) {
		c.t.Fatalf("document %d: got %q, want %d edits", id, got, want)
	}
	c.edits++
	return nil
}

func (c *storageCluster) editUntilKill() {
	c.t.Helper()
	proctest.Eventually(c.t, patience, func() error {
		for i, p := range c.processes {
			if strings.Contains(p.Log.String(), killMessage) {
				p.Ends(patience)
				c.t.Logf("node %d was killed at %s, after %d edits", i, c.nodes[i].KillAt, c.edits)
				return nil
			}
		}
		time.Sleep(300 * time.Millisecond)
		return fmt.Errorf("no node has reached its stage; the last edit returned %v", c.edit(2*time.Second))
	})
}

// checkReplica makes a node the primary, and edits every document.
func (c *storageCluster) checkReplica(node int) {
	c.t.Helper()
	awaitResponse(c.t, c.nodes[node].HTTP+"/lead", "<nil>")
	for range documentCount {
		proctest.Eventually(c.t, patience, func() error { return c.edit(time.Minute) })
	}
}
