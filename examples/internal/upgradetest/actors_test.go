package upgradetest

import (
	"os/exec"
	"strings"
	"testing"
)

// TestSystemUpgradeActors rolls a cluster of plain actors on package app forward and back, while a client of
// each build sends to them. The nodes have no store, so a state survives only by moving. No ask may fail. After
// each step, the clients check the values in every state and use its refs: see testdata/actors.
func TestSystemUpgradeActors(t *testing.T) {
	from, to := startParallel(t)
	c := newCluster(t, "actors", nil, safeToStop)
	shared := []string{
		"PANDO_SEEDS=" + strings.Join(c.listen, ","), "PANDO_SECRET=a-join-secret-that-is-not-the-token",
		"PANDO_TOKEN=" + adminToken, "PANDO_ADMIN_PLAINTEXT=1",
	}
	c.env = func(node int) []string {
		return append([]string{"PANDO_ADDRESS=" + c.listen[node], "PANDO_ADMIN=" + c.admin[node]}, shared...)
	}
	startClient := func(name string, b build) (check func()) {
		cmd := exec.Command(b.program("actors"), "client", name)
		cmd.Env = shared
		return c.startCheckingClient(name, cmd)
	}
	c.form(from)
	checkReleased, checkPresent := startClient("released", from), startClient("present", to)
	check := func() {
		checkReleased()
		checkPresent()
	}
	check()
	for node := range nodes {
		c.replace(node, to)
		check()
	}
	c.awaitProtocol(protocol)
	for node := range nodes {
		c.replace(node, from)
		check()
	}
}
