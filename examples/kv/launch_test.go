package main

import (
	"net"
	"os"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"github.com/pando-go/pando/examples/internal/proctest"
)

// rows returns n rows of free loopback addresses for a launcher's nodes.
func rows(t *testing.T, n int) [][]string {
	t.Helper()
	return slices.Collect(slices.Chunk(proctest.ConsecutivePorts(t, n*nodesAtStart), nodesAtStart))
}

// TestSystemLauncher runs the launcher as a person does: three nodes come up, one of
// them is killed, which is told and costs no key, and SIGTERM stops the others.
func TestSystemLauncher(t *testing.T) {
	proctest.LongOnly(t)
	proctest.Skip(t)
	t.Parallel()
	both := rows(t, 2)
	g := &testCluster{t: t, listen: both[0], clients: both[1]}
	p := start(t, "-listen", g.listen[0], "-clients", g.clients[0])
	p.Says(upTime, "all 3 nodes are up and serve all 16384 slots", "redis-cli -c -h 127.0.0.1 -p "+g.port(0))
	if out := g.cli(0, "-c", "set", "foo", "bar"); out != "OK" {
		t.Errorf("set foo: got %q", out)
	}
	if keys := g.checked(upTime, 0, 1, 2); keys != 1 {
		t.Errorf("got %d keys, want 1", keys)
	}

	child, err := os.FindProcess(childAt(t, p.Log.String(), g.clients[1]))
	if err != nil {
		t.Fatal(err)
	}
	if err := child.Kill(); err != nil {
		t.Fatal(err)
	}
	p.Says(upTime, "node "+g.clients[1]+" exited: signal: killed", "the other nodes keep running")
	g.checked(lossTime, 0, 2)
	if out := g.cli(2, "-c", "get", "foo"); out != "bar" {
		t.Errorf("get foo after a node was killed: got %q", out)
	}

	if err := p.Cmd.Process.Signal(syscall.SIGTERM); err != nil {
		t.Fatal(err)
	}
	if code := p.Ends(2*leaveTimeout + upTime); code != 0 {
		t.Errorf("got exit code %d after SIGTERM, want 0", code)
	}
	p.Says(upTime, "stopping all", "node "+g.clients[2]+" has stopped\n", "node "+g.clients[0]+" has stopped\n")
	for _, address := range g.clients {
		if c, err := net.Dial("tcp", address); err == nil {
			c.Close()
			t.Errorf("%s still answers", address)
		}
	}
}

// TestSystemSecureLauncher: the nodes get the launcher's flags on clients, and it knows
// how to ask such nodes.
func TestSystemSecureLauncher(t *testing.T) {
	proctest.Skip(t)
	t.Parallel()
	cert, key := proctest.Certificate(t)
	both := rows(t, 2)
	p := start(t, "-listen", both[0][0], "-clients", both[1][0], "-requirepass", "secret", "-maxclients", "50", "-client-tls-cert", cert, "-client-tls-key", key)
	p.Says(upTime, "all 3 nodes are up", "--tls --cacert "+cert+" --askpass")
	for _, address := range both[1] {
		_, port, _ := net.SplitHostPort(address)
		out, err := tool(t, "redis-cli", "-p", port, "--tls", "--cacert", cert, "--no-auth-warning", "-a", "secret", "config", "get", "maxclients")
		if err != nil || out != "maxclients\n50\n" {
			t.Errorf("%s: got %q, %v", address, out, err)
		}
	}
}

// childAt is the process of the node that serves clients at an address, as the
// launcher has printed it.
func childAt(t *testing.T, printed, clients string) int {
	t.Helper()
	for line := range strings.Lines(printed) {
		if text, ok := strings.CutPrefix(line, "node "+clients+" is process "); ok {
			if pid, err := strconv.Atoi(strings.TrimSpace(text)); err == nil {
				return pid
			}
		}
	}
	t.Fatalf("no process of %s in %q", clients, printed)
	return 0
}
