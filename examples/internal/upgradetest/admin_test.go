package upgradetest

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os/exec"
	"strings"
	"testing"

	"github.com/pando-go/pando/examples/internal/proctest"
)

const adminToken = "token-of-the-upgrade-test"

// finalize takes the steps that the changelog prescribes before the rolling upgrade of a cluster that was never finalized.
func (c *cluster) finalize(released build) {
	c.t.Helper()
	c.awaitProtocol(1)
	runPandoctl(c.t, released, "-admin", c.admin[1], "finalize")
	proctest.Eventually(c.t, settleTime, func() error {
		if status, err := pandoctl(released, "-admin", c.admin[1], "status"); err != nil || strings.Contains(status, "replicas to the new storage format") {
			return fmt.Errorf("got the status %s, %v; want no conversion", status, err)
		}
		return nil
	})
	c.awaitProtocol(protocol)
	c.tell("the cluster is finalized")
}

// awaitProtocol waits until the second node reports a finalized protocol version. That version never falls.
func (c *cluster) awaitProtocol(want uint32) {
	c.t.Helper()
	proctest.Eventually(c.t, settleTime, func() error {
		var status struct {
			FinalizedProtocol uint32 `json:"finalized_protocol"`
		}
		body, err := c.ask(1, "/cluster")
		if err = cmp.Or(err, json.Unmarshal(body, &status)); err != nil || status.FinalizedProtocol != want {
			return fmt.Errorf("got the finalized version %d, %v; want %d", status.FinalizedProtocol, err, want)
		}
		return nil
	})
}

// safeToStop makes the checks that docs/operations/upgrading.md prescribes between two steps.
func safeToStop(c *cluster) error {
	for _, route := range []string{"/ready", "/safe-to-stop"} {
		for node := range nodes {
			if _, err := c.ask(node, route); err != nil {
				return err
			}
		}
	}
	return nil
}

// ask returns the reply of a node's admin service.
func (c *cluster) ask(node int, route string) ([]byte, error) {
	request, err := http.NewRequest(http.MethodGet, "http://"+c.admin[node]+route, nil)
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

// pandoctl runs the release's pandoctl, and returns what it printed.
func pandoctl(released build, args ...string) (string, error) {
	cmd := exec.Command(released.program("pandoctl"), args...)
	cmd.Env = []string{"PANDO_TOKEN=" + adminToken}
	out, err := cmd.CombinedOutput()
	return string(out), err
}

// runPandoctl is like pandoctl for a command that must succeed.
func runPandoctl(t *testing.T, released build, args ...string) string {
	t.Helper()
	out, err := pandoctl(released, args...)
	if err != nil {
		t.Fatalf("pandoctl %s: %v\n%s", strings.Join(args, " "), err, out)
	}
	return out
}
