package browsertest

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os/exec"
	"slices"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/slots"
	"github.com/pando-go/pando/examples/internal/proctest"
)

const (
	root   = "../../.." // of the repository
	upTime = time.Minute
)

// cluster is several processes of the chat command.
type cluster struct {
	t            *testing.T
	listen, http []string
	nodes        []*proctest.Process
}

// startCluster starts a node for each address, and waits until they agree.
func startCluster(t *testing.T, listen, pages []string) *cluster {
	t.Helper()
	program := proctest.Build(t, "examples/chat")
	c := &cluster{t: t, listen: listen, http: pages}
	for i := range c.listen {
		node := exec.Command(program, "node", "-listen", c.listen[i], "-http", c.http[i], "-seeds", c.listen[0]+","+c.listen[1])
		c.nodes = append(c.nodes, proctest.StartCommand(t, node))
	}
	proctest.Eventually(t, upTime, func() error {
		for _, page := range c.http {
			if got, err := members(page); err != nil || len(got) != len(c.listen) {
				return fmt.Errorf("%s: got members %v, %v", page, got, err)
			}
		}
		return nil
	})
	return c
}

// kill is SIGKILL to the node at an address.
func (c *cluster) kill(address string) {
	c.t.Helper()
	i := slices.Index(c.listen, address)
	if i < 0 {
		c.t.Fatalf("no node has the address %q", address)
	}
	c.nodes[i].Kill()
}

// waitForRemoval waits until the last node is gone from the others' lists, and forgets it.
func (c *cluster) waitForRemoval(t *testing.T) {
	t.Helper()
	last := len(c.listen) - 1
	gone := c.listen[last]
	c.listen, c.http, c.nodes = c.listen[:last], c.http[:last], c.nodes[:last]
	for _, page := range c.http {
		proctest.Eventually(t, backTime, func() error {
			if got, err := statuses(page); err != nil || got[gone] != "" {
				return fmt.Errorf("%s: got members %v, %v, want them without %s", page, got, err, gone)
			}
			return nil
		})
	}
}

// roomOn finds a room that node i hosts, once it has its share. The name begins with prefix.
func (c *cluster) roomOn(i int, prefix string) (room string) {
	c.t.Helper()
	proctest.Eventually(c.t, upTime, func() error {
		answer, err := http.Get("http://" + c.http[0] + "/slots")
		if err != nil {
			return err
		}
		defer answer.Body.Close()
		var list []struct {
			First, Last uint16
			Home        string
		}
		if err := json.NewDecoder(answer.Body).Decode(&list); err != nil {
			return err
		}
		shares := map[string]int{}
		for _, r := range list {
			shares[r.Home] += int(r.Last-r.First) + 1
		}
		if len(shares) != len(c.listen) || shares[c.listen[i]] < slots.Count/len(c.listen) {
			return fmt.Errorf("the shares are %v", shares)
		}
		for n := 0; ; n++ {
			room = fmt.Sprint(prefix, n)
			slot := slots.Of(room)
			for _, r := range list {
				if r.First <= slot && slot <= r.Last && r.Home == c.listen[i] {
					return nil
				}
			}
		}
	})
	return room
}

// members asks one node for the addresses of those that are up.
func members(page string) (up []string, err error) {
	all, err := statuses(page)
	for address, status := range all {
		if status == "up" {
			up = append(up, address)
		}
	}
	return up, err
}

// statuses asks one node for the status of each member, by address.
func statuses(page string) (map[string]string, error) {
	web := http.Client{Timeout: 5 * time.Second}
	answer, err := web.Get("http://" + page + "/members")
	if err != nil {
		return nil, err
	}
	defer answer.Body.Close()
	var s struct {
		Members []struct{ Address, Status string }
	}
	if err := json.NewDecoder(answer.Body).Decode(&s); err != nil {
		return nil, err
	}
	all := map[string]string{}
	for _, m := range s.Members {
		all[m.Address] = m.Status
	}
	return all, nil
}
