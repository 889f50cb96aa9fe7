package upgradetest

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"

	"github.com/pando-go/pando/examples/internal/proctest"
)

const adminToken = "token-of-the-upgrade-test"

// awaitProtocol waits until the second node reports a finalized protocol version.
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

// command sends a command to a node's admin service.
func (c *cluster) command(node int, route string) {
	c.t.Helper()
	if _, err := c.request(http.MethodPost, node, route); err != nil {
		c.t.Fatal(err)
	}
}

// ask returns the reply of a node's admin service.
func (c *cluster) ask(node int, route string) ([]byte, error) {
	return c.request(http.MethodGet, node, route)
}

func (c *cluster) request(method string, node int, route string) ([]byte, error) {
	request, err := http.NewRequest(method, "http://"+c.admin[node]+route, nil)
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
	if response.StatusCode/100 != 2 {
		return nil, fmt.Errorf("node %d: %s: %s: %s", node, route, response.Status, strings.TrimSpace(string(body)))
	}
	return body, err
}
