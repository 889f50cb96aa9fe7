package clienttest

import (
	"bufio"
	"fmt"
	"net"
	"os/exec"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/pando-go/pando/examples/internal/proctest"
)

const upTime = 40 * time.Second

// cluster is processes of the kv command.
type cluster struct {
	t               *testing.T
	program         string
	listen, clients []string
	flags           []string
	nodes           []*proctest.Process // by number; nil = not running
}

// newCluster finds addresses for n nodes. The first two are the seeds.
func newCluster(t *testing.T, n int, level string, flags ...string) *cluster {
	t.Helper()
	all := proctest.Ports(t, 2*n)
	c := &cluster{t: t, program: proctest.Build(t, "examples/kv"), flags: append(flags, "-level", level), nodes: make([]*proctest.Process, n), listen: all[:n], clients: all[n:]}
	return c
}

// start starts nodes.
func (c *cluster) start(nodes ...int) {
	c.t.Helper()
	for _, i := range nodes {
		cmd := exec.Command(c.program, append([]string{"node", "-listen", c.listen[i], "-clients", c.clients[i],
			"-seeds", strings.Join(c.listen[:2], ",")}, c.flags...)...)
		c.nodes[i] = proctest.StartCommand(c.t, cmd)
	}
}

// kill is SIGKILL.
func (c *cluster) kill(i int) {
	c.nodes[i].Kill()
	c.nodes[i] = nil
}

// stop is SIGTERM, and waits for the end.
func (c *cluster) stop(i int) {
	c.t.Helper()
	if err := c.nodes[i].Cmd.Process.Signal(syscall.SIGTERM); err != nil {
		c.t.Fatal(err)
	}
	if code := c.nodes[i].Ends(2 * upTime); code != 0 {
		c.t.Fatalf("node %d: got exit code %d after SIGTERM, want 0", i, code)
	}
	c.nodes[i] = nil
}

// settled waits until each of the nodes says that exactly so many nodes have all
// slots.
func (c *cluster) settled(nodes ...int) {
	c.t.Helper()
	proctest.Eventually(c.t, upTime, func() error {
		for _, i := range nodes {
			info, err := clusterInfo(c.clients[i])
			if err != nil {
				return err
			}
			for _, want := range []string{"cluster_state:ok", fmt.Sprintf("cluster_size:%d", len(nodes)), fmt.Sprintf("cluster_known_nodes:%d", len(nodes))} {
				if !strings.Contains(info, want+"\n") {
					return fmt.Errorf("node %d: no %s in\n%s", i, want, info)
				}
			}
		}
		return nil
	})
}

func clusterInfo(address string) (string, error) {
	conn, err := net.DialTimeout("tcp", address, time.Second)
	if err != nil {
		return "", err
	}
	defer conn.Close()
	if err := conn.SetDeadline(time.Now().Add(5 * time.Second)); err != nil {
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
