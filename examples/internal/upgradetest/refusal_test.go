package upgradetest

import (
	"testing"

	"github.com/pando-go/pando/examples/internal/proctest"
)

// TestSystemUpgradeRefused begins a rolling upgrade of a key-value server that was never finalized. The new node
// refuses to join, and the others go on as before. The operator then upgrades with that node's directory.
func TestSystemUpgradeRefused(t *testing.T) {
	from, to := startParallel(t)
	t.Run("roll back, finalize and roll", func(t *testing.T) {
		t.Parallel()
		c, kept, l := refuseKV(t, 0, from, to) // the first seed, which may form a cluster
		c.replace(0, from)
		c.finalize(from)
		c.replace(0, to) // TestSystemUpgradeKV covers the remaining steps
		checkKV(kept, l)
	})
	t.Run("finalize and roll", func(t *testing.T) {
		proctest.FullOnly(t)
		t.Parallel()
		c, kept, l := refuseKV(t, 2, from, to)
		c.finalize(from)
		c.settle() // the refused node joins without a restart
		c.replace(0, to)
		c.replace(1, to)
		checkKV(kept, l)
	})
	t.Run("restart all", func(t *testing.T) {
		t.Parallel()
		c, kept, l := refuseKV(t, 2, from, to)
		runPandoctl(t, from, "-admin", c.admin[0], "shutdown")
		c.stop(2)
		c.process[0].Ends(stopTime)
		c.process[1].Ends(stopTime)
		c.form(to)
		c.awaitProtocol(protocol)
		checkKV(kept, l)
	})
}

// refuseKV returns a released cluster under load. One node runs the present version, and waits.
func refuseKV(t *testing.T, node int, from, to build) (*cluster, *ledger, *load) {
	c := newKV(t, "quorum")
	c.form(from)
	kept := &ledger{t: t, addresses: c.public}
	kept.write("before the refusal")
	l := startLoad(t, c.public)
	c.replaceRefused(node, to)
	kept.write("after the refusal")
	kept.check()
	c.awaitProtocol(1)
	return c, kept, l
}

// checkKV stops the load, once each of its keys has answered again, and checks all data.
func checkKV(kept *ledger, l *load) {
	l.t.Helper()
	if err := l.progress(); err != nil {
		l.t.Fatal(err)
	}
	l.stop()
	l.check()
	kept.check()
}

// replaceRefused is like replace in a cluster that was never finalized. The new node must name the upgrade step.
func (c *cluster) replaceRefused(node int, present build) {
	c.t.Helper()
	c.stop(node)
	c.start(node, present)
	c.process[node].Says(settleTime, "upgrade is not finalized", "pandoctl finalize", "stop all nodes")
	c.tell("node %d is refused", node)
}
