package app

import (
	"container/list"
	"context"
	"io"
	"log/slog"
	"net"
	"net/http"
	"sync"
)

// limitedListener bounds the open connections of an HTTP server, including hijacked ones. At the limit, the
// connection that has been idle for longest gives way to a new one. If all are in use, the new one is closed,
// so that its client can try another node.
type limitedListener struct {
	net.Listener
	limit int
	log   *slog.Logger // throttled

	mu       sync.Mutex
	open     int
	idle     list.List             // the *limitedConn without a request in progress, longest idle first
	hijacked map[*limitedConn]bool // the open ones; nil until there is one
}

// limitedConn counts toward its listener's limit until it is closed. The listener's mu guards its state.
type limitedConn struct {
	net.Conn
	listener *limitedListener
	cancel   context.CancelFunc // of its requests; see [connContext]
	idle     *list.Element      // nil while it is in use
	closed   bool
}

// Accept implements net.Listener.
func (l *limitedListener) Accept() (net.Conn, error) {
	for {
		conn, err := l.Listener.Accept()
		if err != nil {
			return nil, err
		}
		c := &limitedConn{Conn: conn, listener: l}
		excess := l.add(c)
		if excess == nil {
			return c, nil
		}
		_ = excess.Close() // its client may have closed it already
		if excess != c {
			return c, nil
		}
		l.log.Warn("HTTP connection refused; raise the limit on open files", "connections", l.limit)
	}
}

// add counts a new connection. Beyond the limit it returns one to close, which may be c.
func (l *limitedListener) add(c *limitedConn) (excess *limitedConn) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.open++
	c.idle = l.idle.PushBack(c)
	if l.open <= l.limit {
		return nil
	}
	return l.idle.Front().Value.(*limitedConn)
}

// trackState is the server's ConnState hook. A connection becomes active only when it has sent its headers.
func (l *limitedListener) trackState(conn net.Conn, state http.ConnState) {
	c := conn.(*limitedConn)
	l.mu.Lock()
	defer l.mu.Unlock()
	switch {
	case state == http.StateActive:
		c.leaveIdle()
	case state == http.StateIdle && !c.closed && c.idle == nil:
		c.idle = l.idle.PushBack(c)
	case state == http.StateHijacked && !c.closed:
		if l.hijacked == nil {
			l.hijacked = map[*limitedConn]bool{}
		}
		l.hijacked[c] = true
	}
}

// Close implements net.Conn.
func (c *limitedConn) Close() error {
	c.listener.mu.Lock()
	if !c.closed {
		c.closed = true
		c.listener.open--
		delete(c.listener.hijacked, c)
		c.leaveIdle()
	}
	c.listener.mu.Unlock()
	return c.Conn.Close()
}

func (c *limitedConn) leaveIdle() {
	if c.idle != nil {
		c.listener.idle.Remove(c.idle)
		c.idle = nil
	}
}

// CloseWrite lets package http deliver a response to a client that is still sending.
func (c *limitedConn) CloseWrite() error {
	if tcp, ok := c.Conn.(*net.TCPConn); ok {
		return tcp.CloseWrite()
	}
	return nil
}

// ReadFrom lets package http send files without copying them.
func (c *limitedConn) ReadFrom(r io.Reader) (int64, error) { return io.Copy(c.Conn, r) }
