package upgradetest

import (
	"fmt"
	"os/exec"
	"strings"
	"testing"

	"github.com/pando-go/pando/clusterd/entity/postgres/postgrestest"
	"github.com/pando-go/pando/examples/internal/proctest"
	"github.com/pando-go/pando/seedjoin/member"
)

// TestSystemUpgradeTyped rolls plain, saved and typed entities forward and back on both backends, while a client of
// each build calls them. No call may fail. After each step, the clients check that every call, timer, send, task and
// event has taken effect exactly once: see testdata/typed. The cluster is then upgraded for good.
func TestSystemUpgradeTyped(t *testing.T) {
	from, to := startParallel(t)
	t.Run("embedded", func(t *testing.T) {
		t.Parallel()
		dirs := []string{t.TempDir(), t.TempDir(), t.TempDir()}
		newTyped(t, func(node int) string { return "-dir=" + dirs[node] }).roll(from, to)
	})
	t.Run("postgres", func(t *testing.T) {
		t.Parallel()
		url := postgrestest.Database(t)
		newTyped(t, func(int) string { return "-postgres=" + url }).roll(from, to)
	})
}

// typedCluster runs the program in testdata/typed.
type typedCluster struct {
	*cluster
	lackTypes bool   // the flag -lack-types of the node that starts next
	greetAs   string // and its flag -greet-as
}

func newTyped(t *testing.T, backendFlag func(node int) string) *typedCluster {
	c := &typedCluster{}
	c.cluster = newCluster(t, "typed", func(_ *cluster, node int) []string {
		return []string{"-token", adminToken, fmt.Sprint("-lack-types=", c.lackTypes), "-greet-as=" + c.greetAs, backendFlag(node)}
	}, safeToStop)
	return c
}

func (c *typedCluster) roll(from, to build) {
	c.form(from)
	checkReleased, checkPresent := c.startTypedClient("released", from), c.startTypedClient("present", to)
	checkReleased()
	checkPresent()

	// The released nodes serve all shards beside a node that lacks the stored types.
	c.stop(2)
	c.lackTypes = true
	c.start(2, to)
	c.process[2].Says(settleTime, "stored entity types are missing from this program")
	checkReleased()
	checkPresent()
	c.lackTypes = false
	c.addKindWithoutVersion(from, to)

	roll := func(b build, order ...int) {
		for _, node := range order {
			c.replace(node, b)
			checkReleased()
			checkPresent()
		}
	}
	roll(to, 2)
	mixed := c.listCounters(2)
	roll(to, 0, 1)
	if upgraded := c.listCounters(2); mixed != upgraded || !strings.Contains(mixed, `"released0"`) {
		c.t.Errorf("got the IDs %s during the upgrade, and %s afterwards", mixed, upgraded)
	}
	c.awaitProtocol(protocol)
	roll(from, 2, 0, 1)
	for _, client := range c.clients { // plain entities do not survive what follows
		client.Kill()
	}
	c.finalizeAfterRestart(from, to)
}

// finalizeAfterRestart checks that a full restart neither finalizes an upgrade nor undoes a finalization.
func (c *typedCluster) finalizeAfterRestart(from, to build) {
	restartAll := func() {
		c.command(1, "/shutdown")
		for _, p := range c.process {
			p.Ends(stopTime)
		}
		c.form(to)
	}
	restartAll()
	c.awaitProtocol(protocol)
	c.command(1, "/finalize")
	c.awaitProtocol(member.Protocol)
	restartAll()
	c.awaitProtocol(member.Protocol)
	if member.Protocol > protocol {
		c.process[2].Kill()
		c.start(2, from)
		c.process[2].Says(settleTime, "use a newer release")
	}
}

// addKindWithoutVersion checks that a client retries the calls of a new kind, although the released nodes
// cannot tell that a deployment is under way.
func (c *typedCluster) addKindWithoutVersion(from, to build) {
	c.greetAs = from.version
	c.replace(2, to)
	c.greetAs = ""
	proctest.Eventually(c.t, settleTime, func() error { // the node must serve a shard
		_, err := command(".", to.program("typed"), "greet", c.listen[0])
		return err
	})
}

func (c *typedCluster) startTypedClient(name string, b build) (check func()) {
	cmd := exec.Command(b.program("typed"), append([]string{"client", name}, c.listen...)...)
	return c.startCheckingClient(name, cmd)
}

// startCheckingClient starts a load. The result makes the client check the effects of all its calls so far.
func (c *cluster) startCheckingClient(name string, cmd *exec.Cmd) (check func()) {
	requests, err := cmd.StdinPipe()
	if err != nil {
		c.t.Fatal(err)
	}
	replies, err := cmd.StdoutPipe()
	if err != nil {
		c.t.Fatal(err)
	}
	c.clients = append(c.clients, proctest.StartCommand(c.t, cmd))
	return func() {
		c.t.Helper()
		fmt.Fprintln(requests) // if the client has exited, reading fails too
		var calls int
		if _, err := fmt.Fscanln(replies, &calls); err != nil {
			c.t.Fatalf("the %s client has failed; see its output: %v", name, err)
		}
		c.tell("the %s client has checked %d calls", name, calls)
	}
}

func (c *typedCluster) listCounters(node int) string {
	ids, err := c.ask(node, "/list?kind=counter")
	if err != nil {
		c.t.Fatal(err)
	}
	return string(ids)
}
