package upgradetest

import (
	"bufio"
	"fmt"
	"net"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/store/datadir"
)

// TestSystemUpgradeKV rolls the key-value server forward and back.
func TestSystemUpgradeKV(t *testing.T) { fromEach(t, releases, rollKVAtEachLevel) }

func rollKVAtEachLevel(t *testing.T, from, to build) {
	for _, level := range []string{"quorum", "memory"} {
		t.Run(level, func(t *testing.T) {
			t.Parallel()
			rollKV(t, level, from, to)
		})
	}
}

// TestSystemUpgradeKVAtOnce kills all nodes and starts them with the other version: it
// opens the directories that the first one left.
func TestSystemUpgradeKVAtOnce(t *testing.T) { fromEach(t, releases, restartKV) }

func restartKV(t *testing.T, from, to build) {
	c := newKV(t, "quorum")
	c.form(from)
	kept := &ledger{t: t, addresses: c.public}
	for _, b := range []build{to, from} {
		kept.write("before all nodes ran " + b.version)
		for _, p := range c.process {
			p.Kill()
		}
		c.form(b)
		kept.check()
		c.tell("%d keys are as they were", len(kept.entries))
	}
}

// TestSystemUpgradeFinalized ends an upgrade from the first release, which skips a protocol version. That
// is refused while a released node is a member;
// afterwards such a node is refused, with its data and without.
func TestSystemUpgradeFinalized(t *testing.T) {
	from, to := builds(t, release1)
	t.Parallel()
	c := newKV(t, "quorum")
	c.form(from)
	kept := &ledger{t: t, addresses: c.public}
	kept.write("before the roll")
	finalize := func() string {
		reply, err := (&client{nodes: c.public[:1]}).do("CLUSTER", "FINALIZE-UPGRADE")
		if err != nil {
			t.Fatal(err)
		}
		c.tell("CLUSTER FINALIZE-UPGRADE: %s", reply)
		return reply.String()
	}
	for node := range nodes {
		c.replace(node, to)
		for _, old := range c.listen[node+1:] {
			if told := finalize(); !strings.Contains(told, old) {
				t.Errorf("while %s runs the released version: got %q, want an error that names it", old, told)
			}
		}
	}
	if told := finalize(); told != "OK" {
		t.Fatalf("when all nodes run the present version: got %q, want OK", told)
	}
	kept.write("after the upgrade was finalized")

	c.stop(2)
	c.start(2, from)
	if code := c.process[2].Ends(settleTime); code == 0 {
		t.Error("the released version has opened a directory that it cannot read")
	}
	c.refused(2, "this store needs a newer release")
	flags := c.flags
	c.flags = func(c *cluster, node int) []string { return []string{"-clients", c.public[node]} }
	c.start(2, from)
	c.refused(2, "the cluster 4; its upgrade was finalized, so start this node with a newer release")
	c.process[2].Kill()
	c.flags = flags
	c.start(2, to)
	c.settle()
	kept.check()
	c.tell("%d keys are as they were", len(kept.entries))
}

// TestSystemUpgradeMigrated converts the directories of the releases without Pebble to that engine.
// The release refuses them until they are converted back.
func TestSystemUpgradeMigrated(t *testing.T) { fromEach(t, []release{release1, release2}, migrateKV) }

func migrateKV(t *testing.T, from, to build) {
	c := newKV(t, "quorum")
	migrate := func(engine datadir.Engine) {
		for node, p := range c.process {
			p.Kill()
			flags := c.flags(c, node)
			if err := datadir.Migrate(t.Context(), flags[len(flags)-1], engine); err != nil {
				t.Fatal(err)
			}
		}
	}
	c.form(from)
	kept := &ledger{t: t, addresses: c.public}
	kept.write("on bbolt")
	migrate(datadir.Pebble)
	c.start(0, from)
	if code := c.process[0].Ends(settleTime); code == 0 {
		t.Error("the released version has opened a Pebble directory")
	}
	c.refused(0, "boltstore: ")
	c.form(to)
	kept.check()
	kept.write("on Pebble")
	migrate(datadir.Bolt)
	c.form(from)
	kept.check()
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
	if from.protocol > 1 { // so that the nodes use all formats of their release
		if reply, err := (&client{nodes: c.public[:1]}).do("CLUSTER", "FINALIZE-UPGRADE"); err != nil || reply.String() != "OK" {
			t.Fatalf("finalize: got %q, %v", reply.String(), err)
		}
	}
	kept := &ledger{t: t, addresses: c.public}
	kept.write("before the roll")
	l := startLoad(t, c.public)
	step := func(node int, b build) {
		t.Helper()
		c.replace(node, b)
		if err := l.progress(); err != nil {
			t.Fatal(err)
		}
		if node == nodes-1 && b == to { // the first step
			want := c.listen[0] // in an error that lists the old members
			if from.protocol == to.protocol {
				want = "OK"
			}
			if reply, err := (&client{nodes: c.public[node:]}).do("CLUSTER", "FINALIZE-UPGRADE"); !strings.Contains(reply.String(), want) {
				t.Errorf("finalize during the roll: got %q, %v; want %q in it", reply.String(), err, want)
			}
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
