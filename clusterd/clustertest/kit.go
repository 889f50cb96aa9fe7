package clustertest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/internal/node/harness"
	"github.com/pando-go/pando/clusterd/store"
	"github.com/pando-go/pando/mailbox"
	"github.com/pando-go/pando/remote/memnet"
)

// waitTimeout is how long, in virtual time, the kit waits before it fails the test. A working
// cluster needs far less: with the slowest preset it replaces a crashed node in half a minute.
const waitTimeout = 3 * time.Minute

// Kit is a running cluster.
type Kit struct {
	// T is the test inside the synctest bubble. Its Context is canceled when the nodes stop.
	T *testing.T

	cfg     func(i int) clusterd.Config
	app     func(i int) func(context.Context) error // nil except in RunApp
	initial int                                     // the number of nodes at the start
	net     *memnet.Network
	nodes   []*node         // node i is nodes[i-1]
	cuts    map[[2]int]bool // one-way links that the test has cut
}

// node is the kit's state for one address. Restart replaces its process.
type node struct {
	address string
	node    *clusterd.Node
	killed  chan struct{}
	gate    *harness.Gate
	down    atomic.Bool // read by the node's dials too
	frozen  bool

	program *program // nil except in RunApp
	disk    store.Memory
}

// stopped reports whether the node was killed or has left.
func (n *node) stopped() bool {
	select {
	case <-n.node.Done():
		return true
	default:
		return false
	}
}

// Run starts n nodes and calls f once all of them are Up. f must use k.T instead of t, and must not
// start parallel tests. Node i is configured by cfg(i); cfg may be nil. By default the cluster is
// named "test", the addresses are "n1:1", "n2:1" and so on, the first two nodes are the seeds, and
// warnings and errors are logged to the test's output. All nodes have stopped when Run returns.
//
// Nodes are numbered from 1. Entities may still be moving when f starts; sleep for a second if that matters.
func Run(t *testing.T, n int, cfg func(i int) clusterd.Config, f func(k *Kit)) {
	t.Helper()
	run(t, n, &Kit{cfg: cfg}, f)
}

func run(t *testing.T, n int, k *Kit, f func(k *Kit)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		k.T, k.initial, k.net, k.cuts = t, n, memnet.New(), make(map[[2]int]bool)
		defer k.close()
		for range n {
			k.start(k.addNode())
		}
		for i := range k.nodes {
			k.awaitUp(i + 1)
		}
		f(k)
	})
}

// addNode adds a node without starting it, and returns its number.
func (k *Kit) addNode() int {
	k.nodes = append(k.nodes, &node{address: fmt.Sprintf("n%d:1", len(k.nodes)+1)})
	return len(k.nodes)
}

// start starts a process for node i.
func (k *Kit) start(i int) {
	k.T.Helper()
	start := k.startNode
	if k.app != nil {
		start = k.startApp
	}
	started, err := start(i)
	if err != nil {
		k.T.Fatalf("node %d: %v", i, err)
	}
	k.nodeAt(i).node = started
}

func (k *Kit) startNode(i int) (*clusterd.Node, error) {
	var cfg clusterd.Config
	if k.cfg != nil {
		cfg = k.cfg(i)
	}
	return clusterd.Start(k.T.Context(), k.configure(i, cfg))
}

// configure completes the configuration of a new process for node i, and connects it to the kit.
func (k *Kit) configure(i int, cfg clusterd.Config) clusterd.Config {
	n := k.nodeAt(i)
	cfg.Name = cmp.Or(cfg.Name, "test")
	cfg.Listen = cmp.Or(cfg.Listen, n.address)
	if cfg.Seeds == nil {
		cfg.Seeds = []string{"n1:1", "n2:1"}
	}
	if cfg.Logger == nil {
		cfg.Logger = slog.New(slog.NewTextHandler(k.T.Output(), &slog.HandlerOptions{Level: slog.LevelWarn}))
	}
	cfg.Plaintext = true // the network is this process
	n.address = cfg.Listen
	n.killed, n.gate = make(chan struct{}), &harness.Gate{}
	cfg.Logger = slog.New(untilKilled{cfg.Logger.Handler(), n.killed})
	n.down.Store(false)
	pool := mailbox.NewPool(0, 0)
	k.T.Cleanup(pool.Close) // not before: it waits for handlers, which the test may hold
	cfg.Harness = harness.Node{
		Listen:     k.net.Listen,
		Dial:       k.dialer(n),
		Lookup:     cfg.Harness.Lookup,
		Killed:     n.killed,
		Gate:       n.gate,
		Dispatcher: &harness.Dispatcher{Gate: n.gate, Next: pool},
		Small:      true,
		Protocol:   cfg.Harness.Protocol,
	}
	return cfg
}

// dialer returns a dial function that fails once n is killed. The node's code keeps running while
// it stops, and would otherwise reconnect.
func (k *Kit) dialer(n *node) func(context.Context, string) (net.Conn, error) {
	return func(ctx context.Context, address string) (net.Conn, error) {
		if n.down.Load() {
			return nil, net.ErrClosed
		}
		conn, err := k.net.Dial(ctx, n.address, address)
		if err == nil && n.down.Load() { // killed meanwhile
			conn.Close()
			return nil, net.ErrClosed
		}
		return conn, err
	}
}

// close kills what still runs.
func (k *Kit) close() {
	for i := range k.nodes {
		k.Kill(i + 1)
	}
}

// nodeAt returns node i, and fails the test if there is none.
func (k *Kit) nodeAt(i int) *node {
	k.T.Helper()
	if i < 1 || i > len(k.nodes) {
		k.T.Fatalf("there is no node %d: nodes are numbered 1 to %d", i, len(k.nodes))
	}
	return k.nodes[i-1]
}

// Len returns how many nodes were started, killed ones included.
func (k *Kit) Len() int { return len(k.nodes) }

// Node returns the current instance of node i. After Kill it returns the stopped instance.
func (k *Kit) Node(i int) *clusterd.Node { return k.nodeAt(i).node }

// Address returns the address of node i.
func (k *Kit) Address(i int) string { return k.nodeAt(i).address }

// Add starts one more node, waits until it is Up, and returns its number.
func (k *Kit) Add() int {
	k.T.Helper()
	i := k.Begin()
	k.awaitUp(i)
	return i
}

// Begin starts one more node and returns its number without waiting. It may never be admitted.
func (k *Kit) Begin() int {
	k.T.Helper()
	i := k.addNode()
	k.start(i)
	for j := range k.nodes {
		k.updateLink(i, j+1)
	}
	return i
}

// awaitUp waits until node i is Up.
func (k *Kit) awaitUp(i int) {
	k.T.Helper()
	ctx, cancel := context.WithTimeout(k.T.Context(), waitTimeout)
	defer cancel()
	n := k.nodeAt(i)
	if err := n.node.Ready(ctx); err != nil {
		if n.stopped() {
			err = errors.Join(err, n.program.wait())
		}
		k.T.Fatalf("node %d is not up: %v", i, err)
	}
}
