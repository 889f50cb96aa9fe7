package main

import (
	"fmt"
	"log/slog"
	"net"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/store"
	"github.com/pando-go/pando/examples/internal/proctest"
)

// wire is a connection without a network.
type wire struct {
	net.Conn // for its addresses
	out      []byte
	closed   bool
}

func (w *wire) Close() error {
	w.closed = true
	return nil
}

func (w *wire) Write(b []byte) (int, error) {
	w.out = append(w.out, b...)
	return len(b), nil
}

// say sends commands as one pipeline, words split at spaces, and returns what
// comes back.
func (w *wire) say(c *client, commands ...string) string {
	var list [][][]byte
	for _, text := range commands {
		var args [][]byte
		for word := range strings.FieldsSeq(text) {
			args = append(args, []byte(word))
		}
		list = append(list, args)
	}
	w.out = nil
	c.serve(list)
	return string(w.out)
}

// testNode is one node's server, and a connection to it.
type testNode struct {
	wire
	*client
	backend backend
}

// withNodes runs a cluster of n nodes in virtual time. level is as the flag.
func withNodes(t *testing.T, n int, level string, proxy bool, f func(k *clustertest.Kit, nodes []*testNode)) {
	withDisks(t, n, level, proxy, 0, f)
}

// withDisks is withNodes with disks of room bytes; 0 means no limit.
func withDisks(t *testing.T, n int, level string, proxy bool, room int, f func(k *clustertest.Kit, nodes []*testNode)) {
	withDiskSizes(t, n, level, proxy, func(int) int { return room }, f)
}

// withDiskSizes is withDisks where node i has a disk of room(i) bytes.
func withDiskSizes(t *testing.T, n int, level string, proxy bool, room func(i int) int, f func(k *clustertest.Kit, nodes []*testNode)) {
	withCapacity(t, n, level, proxy, room, 0, f)
}

// withCapacity is withDiskSizes with a value for -maxmemory.
func withCapacity(t *testing.T, n int, level string, proxy bool, room func(i int) int, maxMemory int64, f func(k *clustertest.Kit, nodes []*testNode)) {
	nodes := make([]*testNode, n)
	clustertest.Run(t, n, func(i int) clusterd.Config {
		x := &testNode{}
		var services []clusterd.Service
		if level == levelMemory {
			x.backend, services = newMemory()
		} else {
			l, err := parseLevel(level)
			if err != nil {
				t.Fatal(err)
			}
			const shards = 32 // the heartbeats of the default 256 would take most of the time
			r, _, err := newReplicated(l, min(n, 3), shards, "", maxMemory, nil)
			if err != nil {
				t.Fatal(err)
			}
			r.cfg.Store, r.cfg.InMemory = &store.Memory{Limit: room(i)}, false
			x.backend, services = r, []clusterd.Service{durable.Host(r.cfg, r.kind)}
		}
		nodes[i-1] = x
		meta := map[string]string{metaID: fmt.Sprintf("%040d", i), metaClients: fmt.Sprintf("10.0.0.%d:6379", i)}
		return clusterd.Config{Timing: engine.Fast(), Services: services, Meta: meta}
	}, func(k *clustertest.Kit) {
		for i, x := range nodes {
			x.backend.start(k.Node(i + 1))
			if err := startSurveyActor(k.Node(i+1), x.backend); err != nil {
				t.Fatal(err)
			}
			s := newServer(x.backend, slog.New(slog.DiscardHandler))
			s.sys = k.Node(i + 1).System()
			var err error
			if s.backups, err = startBackupAgent(k.Node(i+1), nil); err != nil {
				t.Fatal(err)
			}
			s.id, s.host, s.port, s.proxy, s.down, s.finalize = fmt.Sprintf("%040d", i+1), fmt.Sprintf("10.0.0.%d", i+1), 6379, proxy, k.Node(i+1).Down, k.Node(i+1).FinalizeUpgrade
			x.wire.Conn, _ = net.Pipe()
			x.client = &client{srv: s, conn: &x.wire, from: "test", id: int64(i + 1), since: time.Now()}
			s.clients.add(x.client)
		}
		k.Eventually("all slots are served", func() bool {
			for _, x := range nodes {
				if !strings.Contains(x.ask("cluster info"), "cluster_state:ok") {
					return false
				}
			}
			return true
		})
		f(k, nodes)
	})
}

func (x *testNode) ask(commands ...string) string { return x.say(x.client, commands...) }

// TestRepliesOnOneConnection holds what one connection sees, reply by reply.
func TestRepliesOnOneConnection(t *testing.T) {
	for _, level := range []string{levelMemory, "quorum"} {
		t.Run(level, func(t *testing.T) {
			withNodes(t, 1, level, false, func(_ *clustertest.Kit, nodes []*testNode) { conversation(t, nodes[0]) })
		})
	}
}

func conversation(t *testing.T, x *testNode) {
	for _, c := range []struct{ say, want string }{
		{"ping", "+PONG\r\n"},
		{"ping hi", "$2\r\nhi\r\n"},
		{"ping a b", "-ERR wrong number of arguments for 'ping' command\r\n"},
		{"echo hi", "$2\r\nhi\r\n"},
		{"echo", "-ERR wrong number of arguments for 'echo' command\r\n"},
		{"nonsense a b", "-ERR unknown command 'nonsense', with args beginning with: 'a' 'b' \r\n"},
		{"@flush", "-ERR unknown command '@flush', with args beginning with: \r\n"},
		{"select 0", "+OK\r\n"},
		{"select 1", "-ERR SELECT is not allowed in cluster mode\r\n"},
		{"set a 1", "+OK\r\n"},
		{"get a", "$1\r\n1\r\n"},
		{"mget {a}1 {a}2", "*2\r\n$-1\r\n$-1\r\n"},
		{"mget a b", "-" + errCrossSlot + "\r\n"},
		{"cluster keyslot foo", ":12182\r\n"},
		{"cluster keyslot {user1000}.following", ":3443\r\n"},
		{"cluster countkeysinslot 15495", ":1\r\n"},
		{"cluster getkeysinslot 15495 10", "*1\r\n$1\r\na\r\n"},
		{"cluster getkeysinslot 16384 10", "-ERR Invalid slot or number of keys\r\n"},
		{"cluster myid", "$40\r\n" + fmt.Sprintf("%040d", 1) + "\r\n"},
		{"cluster slots", "*1\r\n*3\r\n:0\r\n:16383\r\n*4\r\n$8\r\n10.0.0.1\r\n:6379\r\n$40\r\n" + fmt.Sprintf("%040d", 1) + "\r\n*0\r\n"},
		{"cluster meet 10.0.0.1 6379", "+OK\r\n"},
		{"cluster meet 10.9.9.9 6379", "-ERR nodes join automatically: start the new node with this cluster's -seeds\r\n"},
		{"cluster finalize-upgrade", "+OK\r\n"},
		{"cluster forget nobody", "-ERR Unknown node nobody\r\n"},
		{"cluster forget " + fmt.Sprintf("%040d", 1), "-ERR I tried hard but I can't forget myself...\r\n"},
		{"cluster failover", "-ERR You should send CLUSTER FAILOVER to a replica\r\n"},
		{"cluster setslot 1 node x", "-ERR CLUSTER SETSLOT is not supported: slots are rebalanced automatically when nodes join or leave\r\n"},
		{"cluster nonsense", "-ERR unknown subcommand 'nonsense'. Try CLUSTER HELP.\r\n"},
		{"dbsize", ":1\r\n"},
		{"scan 0", "*2\r\n$1\r\n0\r\n*1\r\n$1\r\na\r\n"},
		{"scan 0 match b*", "*2\r\n$1\r\n0\r\n*0\r\n"},
		{"scan 0 type list", "*2\r\n$1\r\n0\r\n*0\r\n"},
		{"scan 0 type STRING", "*2\r\n$1\r\n0\r\n*1\r\n$1\r\na\r\n"},
		{"scan x", "-ERR invalid cursor\r\n"},
		{"scan 0 count 0", "-ERR syntax error\r\n"},
		{"keys *", "*1\r\n$1\r\na\r\n"},
		{"randomkey", "$1\r\na\r\n"},
		{"multi", "+OK\r\n"},
		{"multi", "-ERR MULTI calls can not be nested\r\n"},
		{"watch a", "-ERR WATCH inside MULTI is not allowed\r\n"},
		{"incr a", "+QUEUED\r\n"},
		{"ping", "+QUEUED\r\n"},
		{"get a", "+QUEUED\r\n"},
		{"exec", "*3\r\n:2\r\n+PONG\r\n$1\r\n2\r\n"},
		{"exec", "-ERR EXEC without MULTI\r\n"},
		{"discard", "-ERR DISCARD without MULTI\r\n"},
		{"multi", "+OK\r\n"},
		{"incr", "-ERR wrong number of arguments for 'incr' command\r\n"},
		{"exec", "-EXECABORT Transaction discarded because of previous errors.\r\n"},
		{"multi", "+OK\r\n"},
		{"set a 3", "+QUEUED\r\n"},
		{"set b 3", "+QUEUED\r\n"},
		{"exec", "-" + errCrossSlot + "\r\n"},
		{"multi", "+OK\r\n"},
		{"flushall", "-ERR Command not allowed inside a transaction\r\n"}, // it would come after what follows
		{"set a lost", "+QUEUED\r\n"},
		{"exec", "-EXECABORT Transaction discarded because of previous errors.\r\n"},
		{"multi", "+OK\r\n"},
		{"set a 4", "+QUEUED\r\n"},
		{"discard", "+OK\r\n"},
		{"get a", "$1\r\n2\r\n"},
		{"watch a", "+OK\r\n"},
		{"set a changed", "+OK\r\n"},
		{"multi", "+OK\r\n"},
		{"set a 5", "+QUEUED\r\n"},
		{"exec", "*-1\r\n"},
		{"watch a none{a}", "+OK\r\n"},
		{"multi", "+OK\r\n"},
		{"set a 6", "+QUEUED\r\n"},
		{"exec", "*1\r\n+OK\r\n"},
		{"watch a b", "-" + errCrossSlot + "\r\n"},
		{"unwatch", "+OK\r\n"},
		{"readonly", "+OK\r\n"},
		{"asking", "+OK\r\n"},
		{"wait 0 10", ":0\r\n"},
		{"wait x 0", "-ERR value is not an integer or out of range\r\n"},
		{"wait 1 -1", "-ERR timeout is negative\r\n"},
		{"client setname me", "+OK\r\n"},
		{"client getname", "$2\r\nme\r\n"},
		{"client setinfo lib-name x", "+OK\r\n"},
		{"client nonsense", "-ERR unknown subcommand 'nonsense'. Try CLIENT HELP.\r\n"},
		{"config get save", "*2\r\n$4\r\nsave\r\n$0\r\n\r\n"},
		{"config get nonsense", "*0\r\n"},
		{"command getkeys mset a 1 b 2", "*2\r\n$1\r\na\r\n$1\r\nb\r\n"},
		{"command getkeys sintercard 2 a b limit 1", "*2\r\n$1\r\na\r\n$1\r\nb\r\n"},
		{"command info get", "*1\r\n*10\r\n$3\r\nget\r\n:2\r\n*2\r\n+readonly\r\n+fast\r\n:1\r\n:1\r\n:1\r\n*0\r\n*0\r\n*0\r\n*0\r\n"},
		{"role", "*3\r\n$6\r\nmaster\r\n:0\r\n*0\r\n"},
		{"hello 4", "-NOPROTO unsupported protocol version\r\n"},
		{"hello 3 setname x nonsense", "-ERR Syntax error in HELLO option 'nonsense'\r\n"},
		{"flushall", "+OK\r\n"},
		{"dbsize", ":0\r\n"},
		{"hset h f v", ":1\r\n"},
		{"hgetall h", "*2\r\n$1\r\nf\r\n$1\r\nv\r\n"},
		{"hello 3", "%7\r\n$6\r\nserver\r\n$5\r\nredis\r\n$7\r\nversion\r\n$6\r\n7.0.15\r\n$5\r\nproto\r\n:3\r\n$2\r\nid\r\n:1\r\n$4\r\nmode\r\n$7\r\ncluster\r\n$4\r\nrole\r\n$6\r\nmaster\r\n$7\r\nmodules\r\n*0\r\n"},
		{"hgetall h", "%1\r\n$1\r\nf\r\n$1\r\nv\r\n"},
		{"get none", "_\r\n"},
		{"reset", "+RESET\r\n"},
		{"get none", "$-1\r\n"},
	} {
		if got := x.ask(c.say); got != c.want {
			t.Errorf("%s:\n got %q\nwant %q", c.say, got, c.want)
		}
	}
	if got, want := x.ask("set {p}1 a", "set {q}1 b", "get {p}1", "mget {p}1 {q}1", "ping", "get {q}1"),
		"+OK\r\n+OK\r\n$1\r\na\r\n-"+errCrossSlot+"\r\n+PONG\r\n$1\r\nb\r\n"; got != want {
		t.Errorf("pipeline: got %q, want %q", got, want)
	}
	if got := x.ask("ping", "quit", "ping"); got != "+PONG\r\n+OK\r\n" || !x.wire.closed {
		t.Errorf("quit: got %q, closed %v", got, x.wire.closed)
	}
}

// TestHTTPRequestIsNotExecuted: what a web page sends is not carried out.
func TestHTTPRequestIsNotExecuted(t *testing.T) {
	for _, line := range []string{"POST / HTTP/1.1", "Host: localhost"} {
		w := &wire{}
		c := &client{srv: newServer(nil, slog.New(slog.DiscardHandler)), conn: w}
		if got := w.say(c, line, "ping"); got != "" || !w.closed {
			t.Errorf("%s: got %q, closed %v, want a closed connection", line, got, w.closed)
		}
	}
}

// TestExpiredKeysAreFreed sees that keys whose time has come leave the memory, and
// are not seen from their millisecond on.
func TestExpiredKeysAreFreed(t *testing.T) {
	for _, level := range []string{levelMemory, "quorum"} {
		t.Run(level, func(t *testing.T) {
			withNodes(t, 1, level, false, func(_ *clustertest.Kit, nodes []*testNode) {
				x, end, done := nodes[0], make(chan struct{}), make(chan struct{})
				go func() { defer close(done); x.srv.sweep(end) }()
				x.ask("set a 1 px 5000", "set b 1")
				time.Sleep(4999 * time.Millisecond)
				if got := x.ask("exists a"); got != ":1\r\n" {
					t.Errorf("a millisecond before: got %q", got)
				}
				time.Sleep(time.Millisecond)
				if got := x.ask("exists a"); got != ":0\r\n" {
					t.Errorf("at its time: got %q", got)
				}
				x.ask("set c 1 px 5000")
				time.Sleep(6 * time.Second)
				if got := x.ask("dbsize"); got != ":1\r\n" {
					t.Errorf("afterwards: got dbsize %q, want 1", got)
				}
				close(end)
				<-done
			})
		})
	}
}

// anywhere says a command to the nodes in turn until one does not send it on, as
// a cluster client does.
func anywhere(t *testing.T, nodes []*testNode, command string) string {
	t.Helper()
	x := nodes[0]
	for range 5 {
		got := x.ask(command)
		var slot, node int
		if n, _ := fmt.Sscanf(got, "-MOVED %d 10.0.0.%d:6379", &slot, &node); n != 2 {
			return got
		}
		x = nodes[node-1]
	}
	t.Errorf("%s is sent round and round", command)
	return ""
}

// TestMoveKeepsKeys drives a cluster whose nodes come and go by what a client
// sees: at each step all keys are there, and all nodes print the same table.
func TestMoveKeepsKeys(t *testing.T) {
	for _, level := range []string{levelMemory, "quorum"} {
		t.Run(level, func(t *testing.T) {
			withNodes(t, 3, level, false, func(k *clustertest.Kit, nodes []*testNode) { moves(t, k, level, nodes) })
		})
	}
}

func moves(t *testing.T, k *clustertest.Kit, level string, nodes []*testNode) {
	const many = 200
	for i := range many {
		if got := anywhere(t, nodes, fmt.Sprintf("set key%d %d ex 1000000", i, i)); got != "+OK\r\n" {
			t.Fatalf("set key%d: got %q", i, got)
		}
	}
	all := func(nodes []*testNode) {
		t.Helper()
		for i := range many {
			want := fmt.Sprint(i)
			if got := anywhere(t, nodes, fmt.Sprintf("get key%d", i)); got != fmt.Sprintf("$%d\r\n%s\r\n", len(want), want) {
				t.Fatalf("get key%d: got %q", i, got)
			}
		}
	}
	all(nodes)
	k.Eventually("all nodes print the same table, with a third of the slots for each", func() bool {
		text := tableOf(nodes[0])
		return text == tableOf(nodes[1]) && text == tableOf(nodes[2]) && strings.Contains(nodes[0].ask("cluster info"), "cluster_size:3")
	})
	sum := 0
	for _, x := range nodes {
		n := 0
		if _, err := fmt.Sscanf(x.ask("dbsize"), ":%d", &n); err != nil {
			t.Fatal(err)
		}
		sum += n
	}
	if sum != many {
		t.Errorf("got %d keys on all nodes, want %d", sum, many)
	}
	if err := k.Node(2).Leave(k.T.Context()); err != nil {
		t.Fatal(err)
	}
	left := []*testNode{nodes[0], nil, nodes[2]}
	k.Eventually("two nodes have all slots", func() bool {
		return strings.Contains(left[0].ask("cluster info"), "cluster_size:2") && strings.Contains(left[2].ask("cluster info"), "cluster_size:2")
	})
	all(left)
	if level == levelMemory {
		return
	}
	if got := anywhere(t, left, "set last one"); got != "+OK\r\n" {
		t.Errorf("with two nodes left: got %q", got)
	}
}

// tableOf is CLUSTER NODES without the word myself.
func tableOf(x *testNode) string { return strings.ReplaceAll(x.ask("cluster nodes"), "myself,", "") }

// TestProxy sees that any node answers for any key, and that commands with keys
// of many slots do their sum.
func TestProxy(t *testing.T) {
	withNodes(t, 3, levelMemory, true, func(_ *clustertest.Kit, nodes []*testNode) {
		for i, c := range []struct{ say, want string }{
			{"mset a 1 b 2 c 3 d 4 e 5", "+OK\r\n"},
			{"mget e d c b a none", "*6\r\n$1\r\n5\r\n$1\r\n4\r\n$1\r\n3\r\n$1\r\n2\r\n$1\r\n1\r\n$-1\r\n"},
			{"exists a b c none", ":3\r\n"},
			{"rpush l x", ":1\r\n"},
			{"mget a l", "*2\r\n$1\r\n1\r\n$-1\r\n"},
			{"mset a", "-ERR wrong number of arguments for 'mset' command\r\n"},
			{"mset a 1 b", "-ERR wrong number of arguments for 'mset' command\r\n"},
			{"del a b c none", ":3\r\n"},
			{"unlink d e", ":2\r\n"},
			{"sinter x y", "-" + errCrossSlot + "\r\n"},
			{"msetnx x 1 y 2", "-" + errCrossSlot + "\r\n"},
		} {
			if got := nodes[i%3].ask(c.say); got != c.want {
				t.Errorf("%s at node %d: got %q, want %q", c.say, i%3+1, got, c.want)
			}
		}
	})
}

// TestProxyTooLarge: a command that cannot travel to its slot gets no CLUSTERDOWN, which clients retry.
func TestProxyTooLarge(t *testing.T) {
	for _, level := range []string{levelMemory, "quorum"} {
		withNodes(t, 3, level, true, func(_ *clustertest.Kit, nodes []*testNode) {
			refused := 0
			for _, n := range nodes {
				if got := n.ask("exists " + strings.Repeat("x", 5<<20)); got == "-"+errTooLarge+"\r\n" {
					refused++
				} else if got != ":0\r\n" {
					t.Errorf("%s: got %q", level, got)
				}
			}
			if refused == 0 {
				t.Errorf("%s: no node refused the command", level)
			}
		})
	}
}

// TestProxyWait: WAIT knows of what a command with keys of many slots has written.
func TestProxyWait(t *testing.T) {
	withNodes(t, 3, "quorum", true, func(_ *clustertest.Kit, nodes []*testNode) {
		if got, want := nodes[0].ask("mset a 1 b 2", "wait 1 100"), "+OK\r\n:1\r\n"; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	})
}

// TestProxyKeyspace sees that commands about all keys are about the whole cluster's,
// and that a scan returns every key although a node leaves in the middle of it.
func TestProxyKeyspace(t *testing.T) {
	for _, level := range []string{levelMemory, "quorum"} {
		t.Run(level, func(t *testing.T) {
			withNodes(t, 4, level, true, func(k *clustertest.Kit, nodes []*testNode) { wholeKeyspace(t, k, nodes) })
		})
	}
}

func wholeKeyspace(t *testing.T, k *clustertest.Kit, nodes []*testNode) {
	const many = 60
	for i := range many {
		if got := nodes[i%4].ask(fmt.Sprintf("set key%d %d", i, i)); got != "+OK\r\n" {
			t.Fatalf("set key%d: got %q", i, got)
		}
	}
	k.Eventually("all nodes have slots", func() bool { return strings.Contains(nodes[0].ask("cluster info"), "cluster_size:4") })
	for i, x := range nodes {
		// A slot that moves is counted by neither side for a moment.
		k.Eventually(fmt.Sprint("DBSIZE counts all keys at node ", i+1), func() bool {
			return x.ask("dbsize") == fmt.Sprintf(":%d\r\n", many)
		})
		if got := len(bulks([]byte(x.ask("keys *")))); got != many {
			t.Errorf("KEYS at node %d: got %d keys", i+1, got)
		}
	}
	var leaving sync.WaitGroup
	found, cursor := map[string]bool{}, "0"
	for round := 0; round == 0 || cursor != "0"; round++ {
		if round == 3 {
			leaving.Go(func() {
				if err := k.Node(4).Leave(k.T.Context()); err != nil {
					t.Error(err)
				}
			})
		}
		page := bulks([]byte(nodes[round%3].ask("scan " + cursor + " count 7")))
		if len(page) == 0 || round > 10*many {
			t.Fatalf("round %d from %s: got %q", round, cursor, page)
		}
		cursor = string(page[0])
		for _, key := range page[1:] {
			found[string(key)] = true
		}
		time.Sleep(20 * time.Millisecond)
	}
	leaving.Wait()
	if len(found) != many {
		t.Errorf("SCAN: got %d different keys, want %d", len(found), many)
	}
	if got := nodes[0].ask("flushall"); got != "+OK\r\n" {
		t.Errorf("FLUSHALL: got %q", got)
	}
	if got := nodes[1].ask("dbsize"); got != ":0\r\n" {
		t.Errorf("DBSIZE after it: got %q", got)
	}
}

// TestKeyspaceWaits: commands about all keys wait for a node that has slots and does not
// answer, for as long as those on keys do.
func TestKeyspaceWaits(t *testing.T) {
	withNodes(t, 3, levelMemory, true, func(k *clustertest.Kit, nodes []*testNode) {
		k.Eventually("all nodes have slots", func() bool { return strings.Contains(nodes[0].ask("cluster info"), "cluster_size:3") })
		sys := k.Node(2).System().Proto()
		if err := sys.Root.StopFuture(sys.NewLocalPID(surveyName)).Wait(); err != nil {
			t.Fatal(err)
		}
		began := time.Now()
		if got := nodes[0].ask("flushall"); got != "-"+errNotCovered+"\r\n" || time.Since(began) < clientWait {
			t.Errorf("a node does not answer: got %q after %v", got, time.Since(began))
		}
		time.AfterFunc(clientWait/2, func() {
			if err := startSurveyActor(k.Node(2), nodes[1].backend); err != nil {
				t.Error(err)
			}
		})
		if got := nodes[0].ask("scan 0"); !strings.HasPrefix(got, "*2") {
			t.Errorf("a node answers late: got %q", got)
		}
	})
}

// TestWaitAndFailover uses what only replicated slots have.
func TestWaitAndFailover(t *testing.T) {
	withNodes(t, 3, "async", false, func(k *clustertest.Kit, nodes []*testNode) {
		at := func() (owner *testNode) {
			for _, x := range nodes {
				if _, here := x.backend.owner(12182); here {
					owner = x
				}
			}
			return owner
		}
		k.Eventually("the slot has two replicas", func() bool {
			row, err := durable.RowOf(k.Node(1), 12182)
			return err == nil && len(row.Replicas) == 2 && row.To == ""
		})
		x := at()
		if got := x.ask("set foo 1", "wait 1 5000"); got != "+OK\r\n:1\r\n" {
			t.Errorf("WAIT 1: got %q", got)
		}
		if got := x.ask("set foo 2", "wait 2 5000"); got != "+OK\r\n:2\r\n" {
			t.Errorf("WAIT 2: got %q", got)
		}
		if got := x.ask("set foo 3", "wait 9 100"); !strings.HasPrefix(got, "+OK\r\n:") {
			t.Errorf("WAIT 9: got %q", got)
		}
		other := nodes[0]
		if other == x {
			other = nodes[1]
		}
		if got, want := other.ask("readonly", "get foo", "readwrite"), "+OK\r\n-MOVED 12182 "+x.srv.host+":6379\r\n+OK\r\n"; got != want {
			t.Errorf("a read at a replica: got %q, want %q", got, want)
		}
		if got := other.ask("cluster failover"); got != "+OK\r\n" {
			t.Fatalf("CLUSTER FAILOVER: got %q", got)
		}
		if got := anywhere(t, nodes, "get foo"); got != "$1\r\n3\r\n" {
			t.Errorf("after the failover: got %q", got)
		}
	})
}

// TestLargeSlot fills one slot with more than one message between nodes may carry,
// and has another node take it over. One value that is too large is refused, and what
// comes after it is not.
func TestLargeSlot(t *testing.T) {
	withNodes(t, 3, "quorum", false, func(k *clustertest.Kit, nodes []*testNode) {
		const many = 32
		value := strings.Repeat("x", 150<<10)
		var line []string
		for i := range 3 * many { // overwritten, so that a snapshot frees room
			line = append(line, fmt.Sprintf("set {foo}%d %s", i%many, value))
		}
		for _, x := range nodes {
			if _, here := x.backend.owner(12182); here {
				if got := x.ask(line...); got != strings.Repeat("+OK\r\n", len(line)) {
					t.Fatalf("one large pipeline: got %q", got)
				}
			}
		}
		if got := anywhere(t, nodes, "set {foo}large "+strings.Repeat("x", 4<<20)); got != "-"+errTooLarge+"\r\n" {
			t.Errorf("a large value: got %q", got)
		}
		for _, x := range nodes {
			if _, here := x.backend.owner(12182); !here {
				if got := x.ask("cluster failover"); got != "+OK\r\n" {
					t.Errorf("CLUSTER FAILOVER: got %q", got)
				}
				break
			}
		}
		for i := range many {
			if got := anywhere(t, nodes, fmt.Sprintf("strlen {foo}%d", i)); got != fmt.Sprintf(":%d\r\n", len(value)) {
				t.Errorf("strlen {foo}%d: got %q", i, got)
			}
		}
	})
}

// TestStateOfLostSlots: as long as the keys of a node that is gone have no other, the
// cluster's state is not ok.
func TestStateOfLostSlots(t *testing.T) {
	withNodes(t, 3, levelMemory, false, func(k *clustertest.Kit, nodes []*testNode) {
		k.Eventually("all nodes have slots", func() bool { return strings.Contains(nodes[0].ask("cluster info"), "cluster_size:3") })
		k.Kill(3)
		k.Eventually("the node is missed", func() bool { return strings.Contains(nodes[0].ask("cluster nodes"), "fail") })
		if got := nodes[0].ask("cluster info"); !strings.Contains(got, "cluster_state:fail") {
			t.Errorf("got %q, want cluster_state:fail", got)
		}
		k.Eventually("others have its slots", func() bool { return strings.Contains(nodes[0].ask("cluster info"), "cluster_state:ok") })
	})
}

// TestStateWithoutMajority: CLUSTER INFO counts as served what can be written to, also
// when the primary of some slots is there and most of their replicas are not.
func TestStateWithoutMajority(t *testing.T) {
	proctest.LongOnly(t)
	withNodes(t, 5, "quorum", false, func(k *clustertest.Kit, nodes []*testNode) {
		k.Eventually("all nodes have slots", func() bool { return strings.Contains(nodes[0].ask("cluster info"), "cluster_size:5") })
		table := func() []durable.Row {
			rows, err := durable.Table(k.Node(1))
			if err != nil {
				t.Fatal(err)
			}
			return rows
		}
		rows := table()
		i := slices.IndexFunc(rows, func(r durable.Row) bool { return r.Primary == "n1:1" && len(r.Replicas) == 2 })
		for _, address := range rows[i].Replicas {
			n := 0
			fmt.Sscanf(address, "n%d:1", &n)
			k.Kill(n)
		}
		k.Eventually("they are removed", func() bool { return strings.Contains(nodes[0].ask("cluster info"), "cluster_known_nodes:3") })
		time.Sleep(time.Minute) // what can be repaired is
		rows = table()
		tags, written, stuck := slotIDs(), 0, 0
		for _, row := range rows {
			if got := anywhere(t, nodes, "set "+tags[row.First]+" x"); got == "+OK\r\n" {
				written += int(row.Last-row.First) + 1
			} else {
				stuck++
			}
		}
		if stuck == 0 {
			t.Fatal("no shard has lost most of its replicas")
		}
		got := nodes[0].ask("cluster info")
		if want := fmt.Sprintf("cluster_slots_ok:%d\r\n", written); !strings.Contains(got, want) || !strings.Contains(got, "cluster_state:fail") {
			t.Errorf("got %q, want %q and cluster_state:fail", got, want)
		}
	})
}

// TestCommandsReplyWithAnyArgumentCount: each command gets a reply whatever its number of words, also on a connection
// that has subscribed and within a transaction.
func TestCommandsReplyWithAnyArgumentCount(t *testing.T) {
	withNodes(t, 1, levelMemory, false, func(_ *clustertest.Kit, nodes []*testNode) {
		x := nodes[0]
		var names []string
		for _, e := range x.srv.commandInfos {
			names = append(names, e.name)
		}
		for _, v := range serverCommands() {
			for _, s := range v.subs {
				names = append(names, strings.ReplaceAll(s.name, "|", " "))
			}
		}
		for _, first := range []string{"ping", "subscribe news", "multi"} {
			for _, name := range names {
				for words := range 6 {
					command := name + strings.Repeat(" 1", words)
					if x.ask(first); x.ask(command) == "" {
						t.Errorf("%s, then %s: got no reply", first, command)
					}
					for _, cleanup := range []string{"exec", "reset"} {
						x.closing = false // a queued command can close the connection too
						x.ask(cleanup)
					}
				}
			}
		}
	})
}

// TestWatchExpiredKey: of two clients that take a lock whose time is over, only one gets it.
func TestWatchExpiredKey(t *testing.T) {
	withNodes(t, 1, levelMemory, false, func(_ *clustertest.Kit, nodes []*testNode) {
		x, w := nodes[0], &wire{}
		other := &client{srv: x.srv, conn: w}
		x.ask("set lock old px 100")
		time.Sleep(time.Second)
		x.ask("watch lock")
		w.say(other, "set lock other px 100")
		if got, want := x.ask("multi", "set lock mine", "exec"), "+OK\r\n+QUEUED\r\n*-1\r\n"; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	})
}

// TestKeyspaceCommandsSeeAcknowledgedWrites: commands about all keys see a write as soon as it is acknowledged, which at
// the level async is before any replica has applied it.
func TestKeyspaceCommandsSeeAcknowledgedWrites(t *testing.T) {
	withNodes(t, 3, "async", false, func(_ *clustertest.Kit, nodes []*testNode) {
		time.Sleep(time.Minute) // until no slot moves
		x := nodes[slices.IndexFunc(nodes, func(x *testNode) bool { return x.ask("get foo") == "$-1\r\n" })]
		for range 20 {
			if got, want := x.ask("set foo 1", "dbsize", "flushall", "get foo"), "+OK\r\n:1\r\n+OK\r\n$-1\r\n"; got != want {
				t.Fatalf("got %q, want %q", got, want)
			}
			time.Sleep(time.Second)
		}
	})
}

// TestProxyLostAnswer: a command whose reply is too large for a message between nodes was
// carried out, so its client is not told CLUSTERDOWN, after which it would repeat it.
func TestProxyLostAnswer(t *testing.T) {
	withNodes(t, 2, levelMemory, true, func(_ *clustertest.Kit, nodes []*testNode) {
		time.Sleep(time.Minute) // until no slot moves
		x := nodes[slices.IndexFunc(nodes, func(x *testNode) bool { _, here := x.backend.owner(12182); return !here })]
		x.ask("setrange foo 5000000 x")
		if got, want := x.ask("incr {foo}n", "get foo"), strings.Repeat("-"+errOutcome+"\r\n", 2); got != want {
			t.Errorf("got %.200q, want %q", got, want)
		}
		if got := x.ask("get {foo}n"); got != "$1\r\n1\r\n" {
			t.Errorf("the counter: got %q", got)
		}
	})
}

// TestRefusedChangeIsNotCounted: DBSIZE does not count the key of a change that was undone.
func TestRefusedChangeIsNotCounted(t *testing.T) {
	withNodes(t, 1, "quorum", false, func(_ *clustertest.Kit, nodes []*testNode) {
		got := nodes[0].ask("set foo 1", "dbsize", "set {foo}large "+strings.Repeat("x", 4<<20), "dbsize")
		if want := "+OK\r\n:1\r\n-" + errTooLarge + "\r\n:1\r\n"; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	})
}

// TestWaitCountsReplicasThatExist: once a cluster has fewer nodes than -replicas, WAIT does not
// tell of copies that nobody has.
func TestWaitCountsReplicasThatExist(t *testing.T) {
	withNodes(t, 3, "quorum", true, func(k *clustertest.Kit, nodes []*testNode) {
		if err := k.Node(3).Leave(k.T.Context()); err != nil {
			t.Fatal(err)
		}
		time.Sleep(time.Minute) // until no slot moves
		if got := nodes[0].ask("set foo 1", "wait 2 1000"); got != "+OK\r\n:1\r\n" {
			t.Errorf("got %q, want 1 replica", got)
		}
	})
}

// TestProxyThatHasLeft: its clients stay for another second, and are told that they may repeat
// their commands elsewhere.
func TestProxyThatHasLeft(t *testing.T) {
	for _, level := range []string{levelMemory, "quorum"} {
		t.Run(level, func(t *testing.T) {
			withNodes(t, 3, level, true, func(k *clustertest.Kit, nodes []*testNode) {
				if err := leave(nil, k.Node(3), nodes[2].backend, slog.New(slog.DiscardHandler)); err != nil {
					k.T.Fatal(err)
				}
				if got := nodes[2].ask("incr a"); !strings.HasPrefix(got, "-CLUSTERDOWN ") {
					k.T.Errorf("got %q, want CLUSTERDOWN", got)
				}
			})
		})
	}
}
