package upgradetest

import (
	"bufio"
	"fmt"
	"net"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/examples/internal/proctest"
)

// TestSystemUpgradeKV rolls a key-value server forward and back under load.
func TestSystemUpgradeKV(t *testing.T) {
	from, to := startParallel(t)
	for _, level := range []string{"quorum", "memory"} {
		t.Run(level, func(t *testing.T) {
			t.Parallel()
			rollKV(t, level, from, to)
		})
	}
}

// TestSystemUpgradeKVAtOnce kills all nodes of a cluster, and starts them with the
// present version. It then returns to the release in the same way.
func TestSystemUpgradeKVAtOnce(t *testing.T) {
	proctest.FullOnly(t)
	from, to := startParallel(t)
	c := newKV(t, "quorum")
	c.form(from)
	kept := &ledger{t: t, addresses: c.public}
	for _, b := range []build{to, from} {
		kept.write("before all nodes ran " + b.version)
		for _, p := range c.process {
			p.Kill()
		}
		c.form(b)
		c.awaitProtocol(protocol)
		kept.check()
		c.tell("%d keys are as they were", len(kept.entries))
	}
}

// newKV is a cluster that keeps on disks what it replicates.
func newKV(t *testing.T, level string) *cluster {
	t.Helper()
	dir := t.TempDir()
	return newCluster(t, "kv", func(c *cluster, node int) []string {
		flags := []string{"-clients", c.public[node], "-level", level}
		if level != "memory" {
			flags = append(flags, "-dir", filepath.Join(dir, fmt.Sprint(node)))
		}
		return flags
	}, slotsSettled)
}

func rollKV(t *testing.T, level string, from, to build) {
	c := newKV(t, level)
	c.form(from)
	kept := &ledger{t: t, addresses: c.public}
	kept.write("before the roll")
	l := startLoad(t, c.public)
	step := func(node int, b build) {
		t.Helper()
		c.replace(node, b)
		if err := l.progress(); err != nil {
			t.Fatal(err)
		}
		kept.write(fmt.Sprintf("once node %d ran %s", node, b.version))
		kept.check()
		c.tell("%s", l.report())
	}
	for node := nodes - 1; node >= 0; node-- {
		step(node, to)
	}
	c.tell("all nodes run %s; now back", to.version)
	for node := range nodes {
		step(node, from)
	}
	l.stop()
	l.check()
	t.Logf("%d keys that were written once are as they were", len(kept.entries))
}

// slotsSettled asks each node whether all slots have a node, and all nodes slots. While
// builds are mixed that is not so: what moves goes to the newest.
func slotsSettled(c *cluster) error {
	wanted := []string{"cluster_state:ok", fmt.Sprintf("cluster_known_nodes:%d", nodes)}
	if !c.mixed() {
		wanted = append(wanted, fmt.Sprintf("cluster_size:%d", nodes))
	}
	for node, address := range c.public {
		info, err := clusterInfo(address)
		if err != nil {
			return err
		}
		for _, want := range wanted {
			if !strings.Contains(info, want+"\n") {
				return fmt.Errorf("node %d: no %s in\n%s", node, want, info)
			}
		}
	}
	return nil
}

func clusterInfo(address string) (string, error) {
	conn, err := net.DialTimeout("tcp", address, time.Second)
	if err != nil {
		return "", err
	}
	defer conn.Close()
	if err := conn.SetDeadline(time.Now().Add(replyTime)); err != nil {
		return "", err
	}
	if _, err := conn.Write([]byte("CLUSTER INFO\r\nQUIT\r\n")); err != nil {
		return "", err
	}
	var text strings.Builder
	for in := bufio.NewScanner(conn); in.Scan(); {
		text.WriteString(in.Text() + "\n")
	}
	return text.String(), nil
}
