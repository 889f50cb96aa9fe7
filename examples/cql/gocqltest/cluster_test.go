package gocqltest

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	gocql "github.com/apache/cassandra-gocql-driver/v2"

	"github.com/pando-go/pando/examples/internal/proctest"
)

const upTime = time.Minute

// cluster is processes of the cql command, each on an address of its own.
type cluster struct {
	t             *testing.T
	program       string
	port, members int // for clients and for the nodes
	dir           string
	flags         []string
	nodes         [4]*node // by number, from 1 on; nil = not running
}

type node struct {
	cmd  *exec.Cmd
	done chan struct{}
	log  strings.Builder // read once done is closed
}

func host(i int) string { return fmt.Sprintf("127.0.0.%d", i) }

// newCluster starts three nodes.
func newCluster(t *testing.T, flags ...string) *cluster {
	t.Helper()
	if testing.Short() {
		t.Skip("starts real processes")
	}
	c := &cluster{t: t, program: proctest.Build(t, "examples/cql"), port: freePort(t), dir: t.TempDir(), flags: flags}
	for c.members = freePort(t); c.members == c.port; {
		c.members = freePort(t)
	}
	for i := 1; i <= 3; i++ {
		c.start(i)
	}
	return c
}

// freePort is one that was free on all addresses a moment ago. It lies below those that systems
// give to connections, which would else take it while its node is down.
func freePort(t *testing.T) int {
	t.Helper()
	var err error
	for range 100 {
		port := 10_000 + rand.IntN(22_000)
		for i := 1; i <= 3; i++ {
			var l net.Listener
			if l, err = net.Listen("tcp", net.JoinHostPort(host(i), strconv.Itoa(port))); err != nil {
				break
			}
			l.Close()
		}
		if err == nil {
			return port
		}
		if errors.Is(err, syscall.EADDRNOTAVAIL) {
			t.Skip("this machine has no 127.0.0.2")
		}
	}
	t.Fatal(err)
	return 0
}

func (c *cluster) start(i int) {
	c.t.Helper()
	address := func(i, port int) string { return net.JoinHostPort(host(i), strconv.Itoa(port)) }
	n := &node{done: make(chan struct{})}
	n.cmd = exec.Command(c.program, append([]string{"node", "-fast", "-listen", address(i, c.members), "-clients", address(i, c.port),
		"-seeds", address(1, c.members) + "," + address(2, c.members), "-dir", filepath.Join(c.dir, strconv.Itoa(i))}, c.flags...)...)
	n.cmd.Stderr = &n.log
	if err := n.cmd.Start(); err != nil {
		c.t.Fatal(err)
	}
	go func() { defer close(n.done); _ = n.cmd.Wait() }()
	c.nodes[i] = n
	c.t.Cleanup(func() {
		_ = n.cmd.Process.Kill() // it may have ended
		<-n.done
		if c.t.Failed() {
			c.t.Logf("output of node %d:\n%s", i, n.log.String())
		}
	})
}

// kill is SIGKILL.
func (c *cluster) kill(i int) {
	_ = c.nodes[i].cmd.Process.Kill()
	<-c.nodes[i].done
}

// stop is SIGTERM, and waits for the end.
func (c *cluster) stop(i int) {
	c.t.Helper()
	if err := c.nodes[i].cmd.Process.Signal(syscall.SIGTERM); err != nil {
		c.t.Fatal(err)
	}
	select {
	case <-c.nodes[i].done:
	case <-time.After(2 * upTime):
		c.t.Fatalf("node %d has not stopped", i)
	}
	if code := c.nodes[i].cmd.ProcessState.ExitCode(); code != 0 {
		c.t.Errorf("node %d: got exit code %d after SIGTERM, want 0", i, code)
	}
}

// connect waits until the nodes answer. change may be nil.
func (c *cluster) connect(change func(*gocql.ClusterConfig)) *gocql.Session {
	c.t.Helper()
	var s *gocql.Session
	eventually(c.t, "the nodes serve clients", func() (err error) {
		cfg := gocql.NewCluster(host(1), host(2), host(3))
		cfg.Port = c.port
		cfg.ReconnectInterval = time.Second
		cfg.PoolConfig.HostSelectionPolicy = gocql.TokenAwareHostPolicy(gocql.RoundRobinHostPolicy())
		if change != nil {
			change(cfg)
		}
		s, err = cfg.CreateSession()
		return err
	})
	c.t.Cleanup(s.Close)
	return s
}

// eventually waits until ok returns nil.
func eventually(t *testing.T, what string, ok func() error) {
	t.Helper()
	for end := time.Now().Add(upTime); ; time.Sleep(100 * time.Millisecond) {
		err := ok()
		if err == nil {
			return
		}
		if time.Now().After(end) {
			t.Fatalf("%s: %v after %v", what, err, upTime)
		}
	}
}

const keyspace = "CREATE KEYSPACE IF NOT EXISTS shop WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}"

func exec1(t *testing.T, s *gocql.Session, text string, values ...any) {
	t.Helper()
	if err := s.Query(text, values...).Exec(); err != nil {
		t.Fatalf("%s: %v", text, err)
	}
}
