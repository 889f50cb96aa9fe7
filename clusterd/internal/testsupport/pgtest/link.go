package pgtest

import (
	"bufio"
	"bytes"
	"context"
	"encoding/binary"
	"io"
	"net"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

// Link is a stable address for a changing server, like the host name of a managed database.
type Link struct {
	url string

	mu      sync.Mutex
	target  string // empty if new connections are refused or, if silent is set, ignored
	silent  bool
	streams map[*stream]bool
	marker  []byte // see SilenceAfter
}

// stream is one connection.
type stream struct {
	close  context.CancelFunc
	silent atomic.Bool
}

// NewLink starts a link to a server.
func NewLink(t testing.TB, to *Server) *Link {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	ctx, cancel := context.WithCancel(context.Background())
	l := &Link{url: to.urlAt(listener.Addr().String()), target: to.address(), streams: map[*stream]bool{}}
	var all sync.WaitGroup
	all.Go(func() {
		for {
			client, err := listener.Accept()
			if err != nil {
				return
			}
			all.Go(func() { l.serve(ctx, client) })
		}
	})
	t.Cleanup(func() {
		listener.Close()
		cancel()
		all.Wait()
	})
	return l
}

// URL is like [Server.URL], through the link.
func (l *Link) URL() string { return l.url }

// Route leads new connections to a server. The existing ones stay as they are.
func (l *Link) Route(to *Server) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.target, l.silent = to.address(), false
}

// Refuse closes all connections, and new ones until the next Route.
func (l *Link) Refuse() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.target, l.silent = "", false
	for s := range l.streams {
		s.close()
	}
}

// Silence makes all connections, and new ones until the next Route, lose their data forever. Neither side
// learns that the other has closed.
func (l *Link) Silence() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.target, l.silent, l.marker = "", true, nil
	for s := range l.streams {
		s.silent.Store(true)
	}
}

// SilenceAfter calls Silence in the middle of a round trip: once the server has been told to execute a
// statement whose arguments contain marker.
func (l *Link) SilenceAfter(marker string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.marker = []byte(marker)
}

// Silent reports whether new connections are ignored.
func (l *Link) Silent() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.silent
}

func (l *Link) serve(ctx context.Context, client net.Conn) {
	var copying sync.WaitGroup
	defer copying.Wait()
	defer client.Close()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	s := &stream{close: cancel}
	l.mu.Lock()
	target, silent := l.target, l.silent
	l.streams[s] = true
	l.mu.Unlock()
	defer func() {
		l.mu.Lock()
		defer l.mu.Unlock()
		delete(l.streams, s)
	}()
	if silent {
		<-ctx.Done()
	}
	if target == "" {
		return
	}
	server, err := net.DialTimeout("tcp", target, time.Minute)
	if err != nil {
		return
	}
	defer server.Close()
	copying.Go(func() { l.forwardRequests(streamWriter{s, server}, bufio.NewReader(client)); s.end() })
	copying.Go(func() { io.Copy(streamWriter{s, client}, server); s.end() })
	<-ctx.Done()
}

func (l *Link) forwardRequests(server io.Writer, client io.Reader) {
	const bind, execute = 'B', 'E'
	marked := false
	for msg, err := ReadMessage(client, 4); err == nil; msg, err = ReadMessage(client, 5) {
		server.Write(msg) // after a failure, reading the replies fails too
		switch {
		case msg[0] == bind:
			l.mu.Lock()
			marked = l.marker != nil && bytes.Contains(msg, l.marker)
			l.mu.Unlock()
		case msg[0] == execute && marked:
			l.Silence()
		}
	}
}

// ReadMessage reads a protocol message whose header has the given size and ends with the length.
func ReadMessage(r io.Reader, header int) ([]byte, error) {
	msg := make([]byte, header)
	if _, err := io.ReadFull(r, msg); err != nil {
		return nil, err
	}
	body, err := io.ReadAll(io.LimitReader(r, int64(binary.BigEndian.Uint32(msg[header-4:]))-4))
	return append(msg, body...), err
}

// end passes on that one side has closed.
func (s *stream) end() {
	if !s.silent.Load() {
		s.close()
	}
}

// streamWriter discards the data of a silent stream.
type streamWriter struct {
	stream *stream
	to     io.Writer
}

func (w streamWriter) Write(b []byte) (int, error) {
	if w.stream.silent.Load() {
		return len(b), nil
	}
	return w.to.Write(b)
}
