package upgradetest

import (
	"fmt"
	"io"
	"net/http"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/pando-go/pando/clusterd/entity/postgres/postgrestest"
	"github.com/pando-go/pando/examples/internal/proctest"
)

// TestSystemUpgradeTyped rolls typed entities forward and back on both backends, while a client of each
// build calls them. No call may fail. After each step, the clients check that every call, timer, send,
// task and event has taken effect exactly once: see testdata/typed.
func TestSystemUpgradeTyped(t *testing.T) {
	fromEach(t, releasesWith(typedProgram), func(t *testing.T, from, to build) {
		t.Run("embedded", func(t *testing.T) {
			t.Parallel()
			dir := t.TempDir()
			rollTyped(t, from, to, func(node int) string { return "-dir=" + filepath.Join(dir, fmt.Sprint(node)) })
		})
		t.Run("postgres", func(t *testing.T) {
			t.Parallel()
			url := postgrestest.Database(t)
			rollTyped(t, from, to, func(int) string { return "-postgres=" + url })
		})
	})
}

func rollTyped(t *testing.T, from, to build, backendFlag func(node int) string) {
	c := newCluster(t, "typed", func(c *cluster, node int) []string {
		return []string{"-admin", c.public[node], backendFlag(node)}
	}, safeToStop)
	c.form(from)
	checkReleased, checkPresent := c.startTypedClient("released", from), c.startTypedClient("present", to)
	checkReleased()
	checkPresent()
	for _, b := range []build{to, from} {
		for node := range nodes {
			c.replace(node, b)
			checkReleased()
			checkPresent()
		}
	}
}

// startTypedClient starts a load. The result makes the client check the effects of all its calls so far.
func (c *cluster) startTypedClient(name string, b build) (check func()) {
	cmd := exec.Command(b.program("typed"), append([]string{"client", name}, c.listen...)...)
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

// safeToStop makes the checks that docs/operations/upgrading.md prescribes between two steps.
func safeToStop(c *cluster) error {
	for _, route := range []string{"/ready", "/safe-to-stop"} {
		for node, address := range c.public {
			response, err := (&http.Client{Timeout: replyTime}).Get("http://" + address + route)
			if err != nil {
				return err
			}
			body, _ := io.ReadAll(response.Body) // only for the message
			if response.Body.Close(); response.StatusCode != http.StatusOK {
				return fmt.Errorf("node %d: %s: %s: %s", node, route, response.Status, strings.TrimSpace(string(body)))
			}
		}
	}
	return nil
}
