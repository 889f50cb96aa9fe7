package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/actor/proclimit"
	"github.com/pando-go/pando/clusterd/backup"
	"github.com/pando-go/pando/clusterd/slots"
	"github.com/pando-go/pando/clusterd/store/datadir"
	"github.com/pando-go/pando/examples/kv/internal/resp"
	"github.com/pando-go/pando/examples/kv/internal/store"
	"github.com/pando-go/pando/examples/kv/kvpb"
	"github.com/pando-go/pando/remote"
)

// server serves one node's Redis clients.
type server struct {
	backend  backend
	sys      *actor.System
	down     func(ctx context.Context, address string) error // takes a member out
	finalize func(ctx context.Context) error                 // ends a rolling upgrade
	id       string                                          // node ID, as in CLUSTER MYID
	host     string                                          // for clients
	port     int                                             // for clients
	proxy    bool
	data     datadir.Store // nil: nothing is kept on a disk
	backups  *backup.Agent
	log      *slog.Logger
	limits   limits
	password string // for clients; "" = none
	tls      bool   // with clients

	started        time.Time
	serverCommands commandIndex
	commandInfos   []commandInfo
	ids            atomic.Int64
	open           atomic.Int64
	accepted       atomic.Int64
	commands       atomic.Int64
	clients        clients
	channels       *channels
	combiners      [slots.Count]combiner

	running sync.WaitGroup // connections
}

func newServer(b backend, log *slog.Logger) *server {
	return &server{backend: b, log: proclimit.Logger(log), started: time.Now(), serverCommands: newCommandIndex(), commandInfos: commandInfos(), limits: defaultLimits(), channels: newChannels()}
}

// redirect returns MOVED or CLUSTERDOWN for a slot, or "" if this node serves it. A node without a
// lease still redirects for other nodes' slots.
func (s *server) redirect(slot uint16) (fault string) {
	address, here := s.backend.owner(slot)
	switch {
	case here || s.proxy:
		if !s.backend.serving() {
			return errDown
		}
		return ""
	case address == "":
		return errNotCovered
	}
	p := s.backend.table().byAddress(address)
	if p == nil {
		return errNotCovered
	}
	return fmt.Sprintf("MOVED %d %s", slot, p.clientAddress())
}

// ownSlot returns a slot that this node serves, or 0 if it has none.
func (s *server) ownSlot() uint16 {
	if t := s.backend.table(); t.self != nil && len(t.self.spans) > 0 {
		return t.self.spans[0].first
	}
	return 0
}

// serve answers clients until stop is called. stop waits for running commands.
func (s *server) serve(l net.Listener) (stop func()) {
	done, end := make(chan struct{}), make(chan struct{})
	go func() {
		defer close(done)
		s.accept(l)
	}()
	s.running.Go(func() { s.sweep(end) })
	return sync.OnceFunc(func() {
		close(end)
		l.Close()
		<-done
		for _, c := range s.clients.list() {
			c.conn.Close()
		}
		s.running.Wait()
	})
}

// sweepEvery is the interval of active expiry, which frees the memory of expired keys.
const sweepEvery = 100 * time.Millisecond

// sweep makes slots remove their expired keys, until end is closed.
func (s *server) sweep(end <-chan struct{}) {
	tick := time.NewTicker(sweepEvery)
	defer tick.Stop()
	for {
		select {
		case <-end:
			return
		case now := <-tick.C:
			for _, slot := range s.backend.expired(now) {
				s.backend.tell(slot, &kvpb.Tick{})
			}
		}
	}
}

// accept takes connections until the listener is closed.
func (s *server) accept(l net.Listener) {
	for {
		conn, err := l.Accept()
		if errors.Is(err, net.ErrClosed) {
			return
		}
		if err != nil {
			s.log.Warn("cannot accept a client connection", "error", err)
			time.Sleep(50 * time.Millisecond)
			continue
		}
		s.accepted.Add(1)
		if s.open.Add(1) <= int64(s.limits.clients) {
			s.serveConn(conn)
			continue
		}
		s.open.Add(-1)
		if !s.tls { // a TLS handshake would block the accept loop
			_ = conn.SetWriteDeadline(time.Now().Add(time.Second))              // so would a client that does not read
			_, _ = conn.Write([]byte("-ERR max number of clients reached\r\n")) // it may be gone
		}
		conn.Close()
	}
}

// countedConn stops counting towards maxclients before it closes, so its client can reconnect at
// once.
type countedConn struct {
	net.Conn
	release func()
}

func (c countedConn) Close() error {
	c.release()
	return c.Conn.Close()
}

// serveConn serves one connection on a goroutine of its own.
func (s *server) serveConn(conn net.Conn) {
	conn = countedConn{remote.RawSocket(conn), sync.OnceFunc(func() { s.open.Add(-1) })}
	c := &client{srv: s, from: conn.RemoteAddr().String(), id: s.ids.Add(1), since: time.Now()}
	c.backlog = newBacklog(conn, int64(s.limits.output), func() {
		s.log.Warn("client connection closed: it reads no replies, and its pipeline exceeds -client-output-buffer-limit",
			"from", c.from, "limit", s.limits.output.String())
	}, func(bytes int) { c.trackMemory(inBacklog, bytes) })
	guard := resp.NewGuard(c.backlog, int(s.limits.query))
	c.conn = guard
	guard.OnPartial = func(bytes int) { c.trackMemory(inCommand, bytes) }
	s.clients.add(c)
	s.running.Go(func() {
		err := c.readLoop(resp.NewReader(guard))
		conn.Close()
		c.unsubscribeAll()
		s.clients.remove(c)
		if !errors.Is(err, io.EOF) && !errors.Is(err, net.ErrClosed) {
			s.log.Debug("client connection closed", "from", c.from, "error", err)
		}
	})
}

func matches(pattern []byte, name string) bool {
	return store.Match([]byte(strings.ToLower(string(pattern))), []byte(name))
}
