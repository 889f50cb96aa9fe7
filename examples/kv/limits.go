package main

import (
	"cmp"
	"maps"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/pando-go/pando/examples/internal/cli"
	"github.com/pando-go/pando/examples/kv/internal/resp"
)

// limits bound the resources that clients may use. The flags have Redis's names.
type limits struct {
	clients int      // maxclients
	output  cli.Size // client-output-buffer-limit: of replies that one client has not read, and of its backlog
	query   cli.Size // client-query-buffer-limit: of one command
	all     cli.Size // maxmemory-clients: of all buffers of all clients
	data    cli.Size // maxmemory: of the replicas on this node; 0 means no limit
}

func defaultLimits() limits {
	return limits{clients: 10_000, output: 256 << 20, query: resp.MaxCommand, all: 1 << 30}
}

func (l limits) check() error {
	switch {
	case l.clients < 1:
		return cli.Usagef("-maxclients %d: want 1 or more", l.clients)
	case l.data > 0 && l.data < 1<<20:
		return cli.Usagef("-maxmemory %s: want at least 1mb, or 0 for no limit", &l.data)
	case l.query < 1<<20 || l.query > resp.MaxCommand:
		return cli.Usagef("-client-query-buffer-limit %s: want 1mb to %s", &l.query, cli.Size(resp.MaxCommand))
	}
	return nil
}

// The buffers that count towards a connection's memory.
const (
	inCommand       = iota // a partly received command
	inBacklog              // commands that wait behind unread replies
	inQueue                // commands after MULTI
	inReplies              // replies that the client has not read
	inMessages             // published messages that it has not read
	inSubscriptions        // its channels and patterns
	inNames                // its name and that of its library
	bufferKinds
)

// memoryUsage is the size of those buffers in bytes. Only the connection's goroutine changes it,
// except for inMessages, which subscriber.mu guards, and inBacklog, which backlog.fill changes too.
type memoryUsage struct {
	byKind  [bufferKinds]int
	sum     atomic.Int64 // any goroutine reads it
	evicted bool         // under clients.mu
}

// trackMemory records the size of one buffer. Sizes up to keepBuffer count as 0.
func (c *client) trackMemory(kind, n int) {
	if n <= keepBuffer {
		n = 0
	}
	more := int64(n - c.byKind[kind])
	if more == 0 {
		return
	}
	c.byKind[kind] = n
	c.sum.Add(more)
	if s := c.srv; s.clients.held.Add(more) > int64(s.limits.all) && more > 0 && s.limits.all > 0 {
		s.evict()
	}
}

// clients are the connections of a node.
type clients struct {
	held atomic.Int64 // bytes, of all connections
	mu   sync.Mutex
	open map[*client]struct{}
}

func (l *clients) add(c *client) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.open == nil {
		l.open = map[*client]struct{}{}
	}
	l.open[c] = struct{}{}
}

func (l *clients) remove(c *client) {
	l.mu.Lock()
	defer l.mu.Unlock()
	delete(l.open, c)
	l.held.Add(-c.sum.Load())
}

// list returns the connections, oldest first.
func (l *clients) list() []*client {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.SortedFunc(maps.Keys(l.open), func(a, b *client) int { return cmp.Compare(a.id, b.id) })
}

// evict closes the connections that use the most memory until the rest fit maxmemory-clients.
func (s *server) evict() {
	s.clients.mu.Lock()
	defer s.clients.mu.Unlock()
	for {
		var sum int64
		var largest *client
		for c := range s.clients.open {
			if c.evicted {
				continue
			}
			n := c.sum.Load()
			sum += n
			if largest == nil || n > largest.sum.Load() {
				largest = c
			}
		}
		if largest == nil || sum <= int64(s.limits.all) {
			return
		}
		largest.evicted = true
		s.log.Warn("client connection closed: -maxmemory-clients exceeded, and this client uses the most memory",
			"from", largest.from, "bytes", largest.sum.Load(), "limit", s.limits.all.String())
		_ = largest.conn.Close() // its own goroutine sees that and ends
	}
}
