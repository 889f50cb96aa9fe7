package upgradetest

import (
	"fmt"
	"os/exec"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/pando-go/pando/examples/internal/proctest"
)

// Bounds for what takes a few seconds on a machine that is not busy.
const (
	settleTime = time.Minute     // a node has joined, or left, and all is even again
	stopTime   = 2 * time.Minute // a node hands off its data and exits
)

// nodes is how many a cluster has. One of them may be away at a time.
const nodes = 3

// cluster is nodes of one sample, each of a version of its own.
type cluster struct {
	t              *testing.T
	sample         string
	listen, public []string // addresses: for the other nodes, for users
	admin          []string // addresses of the admin services
	flags          func(c *cluster, node int) []string
	env            func(node int) []string // if set, it replaces all flags
	settled        func(c *cluster) error  // nil once everything is served
	process        [nodes]*proctest.Process
	runs           [nodes]build
	clients        []*proctest.Process
	begun          time.Time
}

// newCluster finds addresses. The first two nodes are the seeds.
func newCluster(t *testing.T, sample string, flags func(c *cluster, node int) []string, settled func(*cluster) error) *cluster {
	t.Helper()
	all := proctest.Ports(t, 3*nodes)
	return &cluster{t: t, sample: sample, listen: all[:nodes], public: all[nodes : 2*nodes], admin: all[2*nodes:], flags: flags, settled: settled, begun: time.Now()}
}

// start starts a node, which joins.
func (c *cluster) start(node int, b build) {
	c.t.Helper()
	cmd := exec.Command(b.program(c.sample), "node")
	if c.env != nil {
		cmd.Env = c.env(node)
	} else {
		cmd.Env = []string{"PANDO_TOKEN=" + adminToken}
		cmd.Args = append(cmd.Args, "-until-eof", "-listen", c.listen[node], "-admin", c.admin[node], "-seeds", strings.Join(c.listen[:2], ","))
		cmd.Args = append(cmd.Args, c.flags(c, node)...)
	}
	if _, err := cmd.StdinPipe(); err != nil { // it ends with this process, however that ends
		c.t.Fatal(err)
	}
	c.process[node], c.runs[node] = proctest.StartCommand(c.t, cmd), b
	c.tell("node %d runs %s as process %d", node, b.version, c.process[node].Cmd.Process.Pid)
}

// form starts all nodes.
func (c *cluster) form(b build) {
	c.t.Helper()
	for node := range nodes {
		c.start(node, b)
	}
	c.settle()
}

// replace stops a node and starts it again with another build.
func (c *cluster) replace(node int, b build) {
	c.t.Helper()
	c.stop(node)
	c.start(node, b)
	c.settle()
	c.tell("node %d is back, and everything is served", node)
}

// mixed tells whether the nodes run different builds.
func (c *cluster) mixed() bool { return c.runs[0] != c.runs[1] || c.runs[1] != c.runs[2] }

// stop asks a node to leave, and waits for its end.
func (c *cluster) stop(node int) {
	c.t.Helper()
	c.tell("node %d is to leave", node)
	if err := c.process[node].Cmd.Process.Signal(syscall.SIGTERM); err != nil {
		c.t.Fatal(err)
	}
	if code := c.process[node].Ends(stopTime); code != 0 {
		c.t.Fatalf("node %d: got exit code %d after SIGTERM, want 0", node, code)
	}
}

func (c *cluster) settle() {
	c.t.Helper()
	proctest.Eventually(c.t, settleTime, func() error { return c.settled(c) })
}

// tell logs when something has happened.
func (c *cluster) tell(format string, args ...any) {
	c.t.Helper()
	c.t.Logf("%s %5.1f s  %s", strings.TrimPrefix(c.t.Name(), "TestSystemUpgrade"), time.Since(c.begun).Seconds(), fmt.Sprintf(format, args...))
}
