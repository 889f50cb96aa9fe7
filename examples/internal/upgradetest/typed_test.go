package upgradetest

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/pando-go/pando/clusterd/admin"
	"github.com/pando-go/pando/clusterd/entity/postgres/postgrestest"
	"github.com/pando-go/pando/examples/internal/proctest"
)

// TestSystemUpgradeTyped rolls typed entities forward and back on both backends, while a client of each
// build calls them. No call may fail. After each step, the clients check that every call, timer, send,
// task and event has taken effect exactly once: see testdata/typed. If the release has no rows, the
// embedded backend then rolls forward again, finalizes and converts its store.
func TestSystemUpgradeTyped(t *testing.T) { onEachBackend(t, releasesWith(typedProgram), rollTyped) }

func rollTyped(c *typedCluster, from, to build) {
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
	if from.protocol == to.protocol {
		c.addKindWithoutVersion(from, to)
	}

	roll := func(b build, order ...int) {
		for _, node := range order {
			c.replace(node, b)
			checkReleased()
			checkPresent()
		}
	}
	roll(to, 2)
	checkListing := c.startListing(2)
	roll(to, 0, 1)
	checkListing()
	roll(from, 2, 0, 1)
	if !c.embedded || c.protocol4 {
		return
	}
	roll(to, 2, 0, 1)
	c.finalize(to)
	for _, p := range c.process {
		p.Says(settleTime, "replicas are converted to rows")
	}
	checkReleased()
	checkPresent()
	c.process[2].Kill()
	c.start(2, to)
	c.settle()
	checkReleased()
	checkPresent()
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

// TestSystemUpgradeTypedFinalize forms a cluster with one released node. It keeps that node's protocol version
// until an operator finalizes, which refuses the release's nodes, but not its clients.
func TestSystemUpgradeTypedFinalize(t *testing.T) {
	older := slices.DeleteFunc(releasesWith(typedProgram), func(r release) bool { return r.protocol == presentProtocol })
	onEachBackend(t, older, finalizeTyped)
}

func finalizeTyped(c *typedCluster, from, to build) {
	c.start(2, from)
	proctest.Eventually(c.t, settleTime, func() error { // a PostgreSQL schema has the version of its creator
		_, err := c.ask(2, http.MethodGet, "/cluster")
		return err
	})
	c.start(0, to)
	c.start(1, to)
	c.settle()
	check := c.startTypedClient("released", from)
	check()
	c.replace(2, to)
	check()
	c.settle()

	c.finalize(to)
	check()
	c.stop(2)
	c.start(2, from)
	c.refused(2, "newer release")
}

const adminToken = "token-of-the-upgrade-test"

// typedCluster runs the program in testdata/typed.
type typedCluster struct {
	*cluster
	embedded  bool
	protocol4 bool   // the flag -protocol4 of all nodes and clients
	finalized int    // the version with which the cluster counts as settled
	lackTypes bool   // the flag -lack-types of the node that starts next
	greetAs   string // and its flag -greet-as
}

func onEachBackend(t *testing.T, releases []release, test func(c *typedCluster, from, to build)) {
	fromEach(t, releases, func(t *testing.T, from, to build) {
		run := func(t *testing.T, embedded bool, backendFlag func(node int) string) {
			c := &typedCluster{embedded: embedded, protocol4: from.protocol >= 4, finalized: from.protocol}
			c.cluster = newCluster(t, "typed", func(_ *cluster, node int) []string {
				return []string{"-admin", c.public[node], "-token", adminToken, fmt.Sprint("-lack-types=", c.lackTypes), fmt.Sprint("-protocol4=", c.protocol4), "-greet-as=" + c.greetAs, backendFlag(node)}
			}, func(*cluster) error { return errors.Join(safeToStop(c.cluster), c.checkFinalized()) })
			test(c, from, to)
		}
		t.Run("embedded", func(t *testing.T) {
			t.Parallel()
			dir := t.TempDir()
			run(t, true, func(node int) string { return "-dir=" + filepath.Join(dir, fmt.Sprint(node)) })
		})
		t.Run("postgres", func(t *testing.T) {
			t.Parallel()
			url := postgrestest.Database(t)
			run(t, false, func(int) string { return "-postgres=" + url })
		})
	})
}

func (c *typedCluster) finalize(b build) {
	c.t.Helper()
	if _, err := c.ask(0, http.MethodPost, "/finalize"); err != nil {
		c.t.Fatal(err)
	}
	c.finalized = b.protocol
	c.settle()
}

func (c *typedCluster) checkFinalized() error {
	for node := range nodes {
		var status admin.Cluster
		body, err := c.ask(node, http.MethodGet, "/cluster")
		if err = cmp.Or(err, json.Unmarshal(body, &status)); err != nil || int(status.FinalizedProtocol) != c.finalized {
			return fmt.Errorf("node %d: got finalized version %d, %v; want %d", node, status.FinalizedProtocol, err, c.finalized)
		}
	}
	return nil
}

func (c *typedCluster) startTypedClient(name string, b build) (check func()) {
	cmd := exec.Command(b.program("typed"), append([]string{"client", fmt.Sprint("-protocol4=", c.protocol4), name}, c.listen...)...)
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
	proctest.StartCommand(c.t, cmd)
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

// startListing lists the counters beside released nodes, which must fail or wait rather than omit any. The
// result checks that, once all nodes are upgraded.
func (c *typedCluster) startListing(node int) (check func()) {
	const route = "/list?kind=counter"
	mixed := make(chan []byte, 1)
	go func() {
		ids, _ := c.ask(node, http.MethodGet, route)
		mixed <- ids
	}()
	return func() {
		got := string(<-mixed)
		want, err := c.ask(node, http.MethodGet, route)
		if err != nil || !strings.Contains(string(want), `"released0"`) || got != "" && got != string(want) {
			c.t.Errorf("got the IDs %q during the upgrade, and %q, %v afterwards", got, want, err)
		}
	}
}

// safeToStop makes the checks that docs/operations/upgrading.md prescribes between two steps.
func safeToStop(c *cluster) error {
	for _, route := range []string{"/ready", "/safe-to-stop"} {
		for node := range nodes {
			if _, err := c.ask(node, http.MethodGet, route); err != nil {
				return err
			}
		}
	}
	return nil
}

// ask returns the reply of a node's admin service.
func (c *cluster) ask(node int, method, route string) ([]byte, error) {
	request, err := http.NewRequest(method, "http://"+c.public[node]+route, nil)
	if err != nil {
		return nil, err
	}
	request.Header.Set("Authorization", "Bearer "+adminToken)
	response, err := (&http.Client{Timeout: replyTime}).Do(request)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	if response.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("node %d: %s: %s: %s", node, route, response.Status, strings.TrimSpace(string(body)))
	}
	return body, err
}
