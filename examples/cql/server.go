package main

import (
	"container/list"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/netip"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pando-go/pando/actor/proclimit"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/examples/cql/internal/native"
	"github.com/pando-go/pando/examples/internal/cli"
	"github.com/pando-go/pando/remote"
	"github.com/pando-go/pando/seedjoin/member"
)

// limits bounds the resources that clients may use.
type limits struct {
	clients    int      // connections
	frame      cli.Size // of one request
	all        cli.Size // requests and responses of all clients
	statements int      // prepared
}

func defaultLimits() limits {
	return limits{clients: 10_000, frame: 16 << 20, all: 256 << 20, statements: 10_000}
}

func (l limits) check() error {
	switch {
	case l.clients < 1:
		return cli.Usagef("-max-clients %d: want 1 or more", l.clients)
	case l.frame < 1<<16 || l.frame > 256<<20:
		return cli.Usagef("-max-frame %s: want 64kb to 256mb", &l.frame)
	case l.all < l.frame:
		return cli.Usagef("-max-memory %s: want at least -max-frame, %s", &l.all, &l.frame)
	case l.statements < 1:
		return cli.Usagef("-max-statements %d: want 1 or more", l.statements)
	}
	return nil
}

// memoryBudget bounds the bytes of requests and responses that a node holds.
type memoryBudget struct {
	limit int64
	held  atomic.Int64

	// spare lets one batch at a time have its writes in flight beyond the limit. Otherwise a batch
	// whose frame nearly fills the budget could never succeed.
	spare sync.Mutex
}

// Take implements native.Budget.
func (m *memoryBudget) Take(n int) bool {
	if m.held.Add(int64(n)) <= m.limit {
		return true
	}
	m.held.Add(-int64(n))
	return false
}

// Give implements native.Budget.
func (m *memoryBudget) Give(n int) { m.held.Add(-int64(n)) }

// mostlyFree reports whether less than a quarter of the budget is in use.
func (m *memoryBudget) mostlyFree() bool { return m.held.Load() < m.limit/4 }

// server is one node as clients see it.
type server struct {
	name           string // of the cluster
	copies         int    // of each row
	node           *clusterd.Node
	store          store
	schema         *schema
	users          *users // nil: everybody is let in
	limits         limits
	memory         memoryBudget
	statements     *statementCache
	log            *slog.Logger
	lastTimestamp  atomic.Int64 // timestamp that was given to a write, in µs
	lastUUIDTime   atomic.Int64 // see uuidTime
	cancelRequests func()       // ends all requests under way

	mu      sync.Mutex
	clients map[*client]struct{}
	closed  bool
	running sync.WaitGroup // connections and background tasks
}

func newServer(node *clusterd.Node, name string, copies int, l limits, log *slog.Logger) *server {
	s := &server{
		name: name, copies: copies, node: node, limits: l, memory: memoryBudget{limit: int64(l.all)},
		statements: &statementCache{limit: l.statements, byID: map[string]*list.Element{}}, log: proclimit.Logger(log), clients: map[*client]struct{}{},
	}
	s.schema = &schema{node: node, changed: func(c native.SchemaChange) { s.broadcast(c) }}
	s.store = ringStore{node, s.schema}
	return s
}

// timestamp returns the server-side timestamp of a write. It follows the clock and strictly
// increases.
func (s *server) timestamp(now time.Time) int64 { return advance(&s.lastTimestamp, now.UnixMicro()) }

// uuidTime returns the time for now(), in 100 ns since 1970. It strictly increases, as in Cassandra.
func (s *server) uuidTime(now time.Time) int64 { return advance(&s.lastUUIDTime, now.UnixNano()/100) }

// advance moves a clock to now, or by one if it is there already, and returns its time.
func advance(clock *atomic.Int64, now int64) int64 {
	for {
		last := clock.Load()
		if next := max(now, last+1); clock.CompareAndSwap(last, next) {
			return next
		}
	}
}

// serve serves clients until stop is called. Stop waits up to requestTimeout for pending requests.
func (s *server) serve(l net.Listener) (stop func()) {
	ctx, cancel := context.WithCancel(context.Background())
	requests, cancelRequests := context.WithCancel(context.Background())
	s.cancelRequests = cancelRequests
	s.schema.refresh()
	s.running.Go(func() { s.schema.watch(ctx) })
	s.running.Go(func() { s.watchMembers(ctx) })
	s.running.Go(func() { s.sweep(ctx) })
	s.running.Go(func() { s.accept(requests, l) })
	return sync.OnceFunc(func() {
		cancel()
		s.mu.Lock()
		s.closed = true
		for c := range s.clients {
			c.shutdown()
		}
		s.mu.Unlock()
		_ = l.Close() // ends accept
		defer time.AfterFunc(requestTimeout, s.abort).Stop()
		s.running.Wait()
	})
}

// abort cancels pending requests and closes all connections.
func (s *server) abort() {
	s.cancelRequests()
	s.mu.Lock()
	defer s.mu.Unlock()
	for c := range s.clients {
		_ = c.conn.Close() // an error: it has ended
	}
}

func (s *server) accept(ctx context.Context, l net.Listener) {
	for {
		conn, err := l.Accept()
		switch {
		case errors.Is(err, net.ErrClosed):
			return
		case err != nil:
			s.log.Warn("cannot accept a client connection", "error", err)
			time.Sleep(50 * time.Millisecond) // for example, out of file descriptors
			continue
		}
		if !s.admit(ctx, conn) {
			_ = conn.Close() // a client hears of it at once, and tries another node
		}
	}
}

// admit serves a connection if there is room for it.
func (s *server) admit(ctx context.Context, conn net.Conn) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed {
		return false
	}
	if len(s.clients) >= s.limits.clients {
		s.log.Warn("client connection refused: -max-clients reached", "from", conn.RemoteAddr(), "limit", s.limits.clients)
		return false
	}
	c := newClient(s, remote.RawSocket(conn))
	s.clients[c] = struct{}{}
	s.running.Go(func() {
		c.serve(ctx)
		s.mu.Lock()
		delete(s.clients, c)
		s.mu.Unlock()
	})
	return true
}

// broadcast sends an event to the clients that have registered for it.
func (s *server) broadcast(e native.EventBody) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for c := range s.clients {
		c.notify(e)
	}
}

// watchMembers sends topology and status events to clients.
func (s *server) watchMembers(ctx context.Context) {
	for event := range s.node.Events(ctx) {
		switch e := event.(type) {
		case engine.MemberChanged:
			switch {
			case e.Member.Status == member.Up:
				s.broadcastNodeChange(e.Member, "TOPOLOGY_CHANGE", "NEW_NODE")
				s.broadcastNodeChange(e.Member, "STATUS_CHANGE", "UP")
			case e.Member.Status > member.Up && e.Previous == member.Up:
				s.broadcastNodeChange(e.Member, "STATUS_CHANGE", "DOWN")
			}
			if e.Member.Status == member.Removed {
				s.broadcastNodeChange(e.Member, "TOPOLOGY_CHANGE", "REMOVED_NODE")
			}
		case engine.ReachabilityChanged:
			if e.Member.Status != member.Up {
				continue
			}
			change := "DOWN"
			if e.Member.Reachable {
				change = "UP"
			}
			s.broadcastNodeChange(e.Member, "STATUS_CHANGE", change)
		}
	}
}

func (s *server) broadcastNodeChange(m clusterd.Member, kind, change string) {
	if h, ok := hostOf(m); ok && m.Address != s.node.Self().Address {
		s.broadcast(native.NodeChange{Type: kind, Change: change, Address: h.address})
	}
}

// addressOf resolves a host name, since the protocol gives clients IP addresses only.
func addressOf(ctx context.Context, host string, port int) (netip.AddrPort, error) {
	ips, err := net.DefaultResolver.LookupNetIP(ctx, "ip", host)
	if err != nil || len(ips) == 0 {
		return netip.AddrPort{}, fmt.Errorf("find the address of %s: %w", host, err)
	}
	return netip.AddrPortFrom(ips[0].Unmap(), uint16(port)), nil
}
