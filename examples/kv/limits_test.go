package main

import (
	"fmt"
	"io"
	"net"
	"runtime"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"unsafe"
	"weak"

	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/examples/kv/internal/resp"
)

// pipes is a listener without a network.
type pipes struct {
	next   chan net.Conn
	closed chan struct{}
}

func (p *pipes) Accept() (net.Conn, error) {
	select {
	case c := <-p.next:
		return c, nil
	case <-p.closed:
		return nil, net.ErrClosed
	}
}

func (p *pipes) Close() error {
	select {
	case <-p.closed:
	default:
		close(p.closed)
	}
	return nil
}

func (p *pipes) Addr() net.Addr { return &net.TCPAddr{} }

func (p *pipes) dial() net.Conn {
	here, there := net.Pipe()
	p.next <- there
	return here
}

// served runs one node that answers connections.
func served(t *testing.T, change func(*server), f func(dial func() net.Conn)) {
	withNodes(t, 1, levelMemory, false, func(_ *clustertest.Kit, nodes []*testNode) {
		change(nodes[0].srv)
		l := &pipes{make(chan net.Conn), make(chan struct{})}
		defer nodes[0].srv.serve(l)()
		f(l.dial)
	})
}

// askConn sends a command and returns so many bytes of what comes back.
func askConn(t *testing.T, c net.Conn, command string, want int) string {
	t.Helper()
	if _, err := fmt.Fprintf(c, "%s\r\n", command); err != nil {
		t.Fatal(err)
	}
	b := make([]byte, want)
	n, _ := io.ReadFull(c, b) // a connection that ends shows what came
	return string(b[:n])
}

// heap is what is in use, in MiB.
func heap() int {
	var m runtime.MemStats
	runtime.GC()
	runtime.GC() // empties the pools
	runtime.ReadMemStats(&m)
	return int(m.HeapAlloc >> 20)
}

// TestUnreadReplies: who asks for much and reads nothing makes the server hold little,
// and gets all of it once he reads.
func TestUnreadReplies(t *testing.T) {
	served(t, func(*server) {}, func(dial func() net.Conn) {
		const many, large = 150, 1 << 20
		slow := dial()
		defer slow.Close()
		if got := askConn(t, slow, "setrange big "+fmt.Sprint(large-1)+" x", 10); got != ":1048576\r\n" {
			t.Fatalf("got %q", got)
		}
		before := heap()
		if _, err := io.WriteString(slow, strings.Repeat("get big\r\n", many)); err != nil {
			t.Fatal(err)
		}
		synctest.Wait()
		if more := heap() - before; more > 64 {
			t.Errorf("%d replies of 1 MiB that nobody reads take %d MiB", many, more)
		}
		want := int64(many * (len("$1048576\r\n") + large + 2))
		if n, err := io.CopyN(io.Discard, slow, want); err != nil {
			t.Errorf("got %d bytes of replies, want %d: %v", n, want, err)
		}
		if got := askConn(t, slow, "ping", 7); got != "+PONG\r\n" {
			t.Errorf("then: got %q", got)
		}
	})
}

// TestLimitsOfClients: a connection that makes the server hold more than it may is
// closed, and the others go on.
func TestLimitsOfClients(t *testing.T) {
	config := func(s *server) { s.limits = limits{clients: 3, output: 1 << 20, query: 1 << 20, all: 5 << 18} }
	served(t, config, func(dial func() net.Conn) {
		other := dial()
		defer other.Close()
		askConn(t, other, "hset hash field value", 4)
		askConn(t, other, "setrange some 600000 x", 9)
		askConn(t, other, "setrange more 900000 x", 9)
		for _, c := range []struct{ name, say, end string }{
			{"a reply", "hrandfield hash -200000", ""},
			{"replies of a transaction", "multi\r\nget more\r\nget more\r\nexec", ""},
			{"a command", "*2\r\n$4\r\necho\r\n$1048577", "-ERR Protocol error: command is too large\r\n"},
		} {
			bad := dial()
			if got := askConn(t, bad, c.say, 100); got != c.end {
				t.Errorf("%s: got %q, want %q and the end", c.name, got, c.end)
			}
			bad.Close()
			synctest.Wait() // until it counts no more
			if got := askConn(t, other, "ping", 7); got != "+PONG\r\n" {
				t.Errorf("%s: another client got %q", c.name, got)
			}
		}

		some, more := dial(), dial()
		defer some.Close()
		defer more.Close()
		for c, say := range map[net.Conn]string{some: "get some\r\n", more: "get more\r\n"} {
			if _, err := io.WriteString(c, say); err != nil {
				t.Fatal(err)
			}
		}
		synctest.Wait()
		if n, err := io.CopyN(io.Discard, more, 900_000); err == nil {
			t.Errorf("who holds most got %d bytes, want the end of the connection", n)
		}
		if n, err := io.CopyN(io.Discard, some, 600_000); err != nil {
			t.Errorf("who holds less got %d bytes, want all: %v", n, err)
		}

		synctest.Wait()
		third, fourth := dial(), dial()
		defer third.Close()
		if got, err := io.ReadAll(fourth); string(got) != "-ERR max number of clients reached\r\n" || err != nil {
			t.Errorf("one client too many got %q, %v", got, err)
		}
	})
}

// TestClientList: each connection sees all of them, by the names that they gave themselves.
func TestClientList(t *testing.T) {
	served(t, func(*server) {}, func(dial func() net.Conn) {
		one, two := dial(), dial()
		defer one.Close()
		defer two.Close()
		askConn(t, one, "client setname one", 5)
		askConn(t, two, "client setname two", 5)
		head := askConn(t, one, "client list", 6)
		size := 0
		if _, err := fmt.Sscanf(head, "$%d", &size); err != nil {
			t.Fatalf("got %q: %v", head, err)
		}
		b := make([]byte, size+2)
		if _, err := io.ReadFull(one, b); err != nil {
			t.Fatal(err)
		}
		if got := string(b); strings.Count(got, "\n") != 4 || !strings.Contains(got, "name=one ") || !strings.Contains(got, "name=two ") {
			t.Errorf("got %q, want a line for each of three connections", got)
		}
		if got := askConn(t, one, "client list type pubsub", 6); got != "$0\r\n\r\n" {
			t.Errorf("pubsub: got %q, want none", got)
		}
	})
}

// TestClosedClientReleasesItsSlot: who sees its connection end can come again at once, also where
// there is room for one client only.
func TestClosedClientReleasesItsSlot(t *testing.T) {
	served(t, func(s *server) { s.limits.clients = 1 }, func(dial func() net.Conn) {
		for range 300 {
			c := dial()
			if got := askConn(t, c, "quit", 100); got != "+OK\r\n" {
				t.Fatalf("got %q, want to be served", got)
			}
			c.Close()
		}
	})
}

// TestOneHugeReply: a short command that names a large value many times is not answered in full
// before the limit of replies is looked at.
func TestOneHugeReply(t *testing.T) {
	withNodes(t, 1, levelMemory, false, func(_ *clustertest.Kit, nodes []*testNode) {
		x, value := nodes[0], strings.Repeat("x", 100<<10)
		x.srv.limits.output = 1 << 20
		x.ask("set a "+value, "sadd set "+value)
		for _, command := range []string{"mget" + strings.Repeat(" a", 1000), "srandmember set -1000"} {
			var before, after runtime.MemStats
			runtime.ReadMemStats(&before)
			x.closing = false
			got := x.ask(command)
			runtime.ReadMemStats(&after)
			if took := (after.TotalAlloc - before.TotalAlloc) >> 20; took > 50 || got != "" || !x.closing {
				t.Errorf("%.12s: took %d MiB and got %.20q, want little and the end", command, took, got)
			}
		}
	})
}

// TestQueuedEmptyWords: words without bytes take memory, so they count in a transaction.
func TestQueuedEmptyWords(t *testing.T) {
	withNodes(t, 1, levelMemory, false, func(_ *clustertest.Kit, nodes []*testNode) {
		x, words := nodes[0], make([][]byte, resp.MaxWords)
		words[0] = []byte("del")
		x.ask("multi")
		for range 100 { // 150 MiB of slices, if each command had its own
			x.client.serve([][][]byte{words})
		}
		if !strings.HasSuffix(string(x.out), "-ERR the transaction is too large\r\n") {
			t.Error("all commands are queued")
		}
	})
}

// TestUnreadShortMessages: the limit for a subscriber that does not read also holds for messages
// that have few bytes of their own.
func TestUnreadShortMessages(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		near, far := net.Pipe()
		defer near.Close()
		closed := false
		l := newSubscriber(far, func() { closed = true }, func(int) {})
		l.writeMu.Lock() // as while a write waits for the client
		for range 1 << 19 {
			l.put(message{name: "c", channel: []byte("c"), text: []byte("x")})
		}
		if !closed {
			t.Errorf("%d messages wait, which take %d MiB", len(l.queue), len(l.queue)*int(unsafe.Sizeof(message{}))>>20)
			l.stop()
		}
		l.writeMu.Unlock()
	})
}

// TestNothingFollowsADroppedReply: the client would take a later reply for the dropped one.
func TestNothingFollowsADroppedReply(t *testing.T) {
	withNodes(t, 1, levelMemory, true, func(_ *clustertest.Kit, nodes []*testNode) {
		x := nodes[0]
		x.srv.limits.output = 1 << 10
		x.ask("setrange large 2000 x")
		for name, rest := range map[string][]string{
			"a server command":      {"echo other"},
			"keys of several slots": {"mset a 1 b 2"},
			"the next chunk":        append(slices.Repeat([]string{"get b"}, firstChunkLen-1), "incr a"),
		} {
			if got := x.ask(append([]string{"get large"}, rest...)...); got != "" || !x.closing {
				t.Errorf("%s: got %q, want the end of the connection", name, got)
			}
			x.closing = false
			if got := x.ask("del a"); got != ":0\r\n" {
				t.Errorf("%s: ran after the end of the connection", name)
			}
		}
	})
}

// TestSubscribersCountAsClientMemory: unread messages and subscriptions count towards
// maxmemory-clients, until they are read or removed.
func TestSubscribersCountAsClientMemory(t *testing.T) {
	var srv *server
	served(t, func(s *server) { srv, s.limits.all = s, 1<<20 }, func(dial func() net.Conn) {
		subscribe := func(name string) net.Conn {
			c := dial()
			askConn(t, c, "subscribe "+name, len("*3\r\n$9\r\nsubscribe\r\n$1\r\na\r\n:1\r\n"))
			return c
		}
		publish := func(name string, times, size int) {
			for range times {
				if _, err := srv.channels.publish([]byte(name), make([]byte, size)); err != nil {
					t.Fatal(err)
				}
				synctest.Wait()
			}
		}
		expect := func(when string, want ...string) {
			t.Helper()
			synctest.Wait()
			if got := srv.channels.names(byName); !slices.Equal(got, want) {
				t.Errorf("%s: got subscribers of %.3q, want %q", when, got, want)
			}
		}
		reader := subscribe("r")
		go func() { _, _ = io.Copy(io.Discard, reader) }()
		publish("r", 20, 100_000)
		subscribe("a")
		subscribe("b")
		publish("a", 1, 700_000) // in a blocked write
		publish("b", 5, 100_000) // most in the queue
		expect("two do not read", "b", "r")
		publish("b", 6, 100_000)
		expect("one does not read", "r")

		long := strings.Repeat("x", 60_000)
		for range 20 {
			fmt.Fprintf(reader, "psubscribe %s\r\npsubscribe %[1]s\r\npunsubscribe %[1]s\r\n", long)
		}
		expect("subscriptions come and go", "r")
		for i := range 20 {
			fmt.Fprintf(reader, "psubscribe %d%s\r\n", i, long)
		}
		expect("subscriptions stay")
		if got := srv.clients.held.Load(); got != 0 {
			t.Errorf("got %d bytes held at the end, want 0", got)
		}
	})
}

// TestLongClientName: the node keeps a name as long as its connection, so it counts as its memory.
func TestLongClientName(t *testing.T) {
	served(t, func(s *server) { s.limits.all = 1 << 20 }, func(dial func() net.Conn) {
		const size = 200_000
		open := []net.Conn{dial(), dial(), dial(), dial(), dial(), dial()}
		for _, c := range open {
			go func() { _, _ = io.Copy(io.Discard, c) }()
			fmt.Fprintf(c, "*3\r\n$6\r\nclient\r\n$7\r\nsetname\r\n$%d\r\n%s\r\n", size, strings.Repeat("x", size))
			synctest.Wait()
		}
		open = slices.DeleteFunc(open, func(c net.Conn) bool {
			_, err := io.WriteString(c, "ping\r\n")
			return err != nil
		})
		if len(open) != 2 {
			t.Errorf("got %d open connections, want the 2 that fit", len(open))
		}
	})
}

// TestTransactionsKeepNoReadBuffers: a short word would keep its whole buffer, which no limit counts.
func TestTransactionsKeepNoReadBuffers(t *testing.T) {
	withNodes(t, 1, levelMemory, false, func(_ *clustertest.Kit, nodes []*testNode) {
		x := nodes[0]
		keepsBuffer := func(command string) bool {
			buffer := make([]byte, 1<<20)
			x.client.serve([][][]byte{{[]byte(command), buffer[:1:1]}})
			kept := weak.Make(&buffer[0])
			synctest.Wait()
			runtime.GC()
			return kept.Value() != nil
		}
		if keepsBuffer("watch") {
			t.Error("a watched key keeps its buffer")
		}
		if x.ask("multi"); keepsBuffer("incr") {
			t.Error("a queued command keeps its buffer")
		}
		if got, want := x.ask("exec"), "*1\r\n:1\r\n"; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	})
}
