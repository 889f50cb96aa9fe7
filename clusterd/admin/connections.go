package admin

import (
	"crypto/tls"
	"net"
	"net/http"
	"slices"
	"sync"

	"github.com/pando-go/pando/actor/proclimit"
)

// connections tracks the open connections, oldest first. At the limit it closes an old one. Otherwise
// idle clients could lock out probes, and a node whose probes fail is restarted.
type connections struct {
	mu   sync.Mutex
	open []connection
}

type connection struct {
	net.Conn
	active bool // a request is in progress
}

// trackState is the server's ConnState hook.
func (l *connections) trackState(c net.Conn, state http.ConnState) {
	l.mu.Lock()
	defer l.mu.Unlock()
	switch state {
	case http.StateNew:
		l.open = append(l.open, connection{Conn: c})
		if len(l.open) <= min(maxConns, proclimit.Files().Admin()) {
			return
		}
		oldest := l.evict()
		if encrypted, ok := oldest.(*tls.Conn); ok {
			oldest = encrypted.NetConn() // skip the TLS close_notify, which could block
		}
		_ = oldest.Close() // its handler then fails
	case http.StateActive, http.StateIdle:
		if i := slices.IndexFunc(l.open, func(o connection) bool { return o.Conn == c }); i >= 0 {
			l.open[i].active = state == http.StateActive
		}
	case http.StateClosed:
		l.open = slices.DeleteFunc(l.open, func(o connection) bool { return o.Conn == c })
	}
}

// evict removes the oldest idle connection, so that backups and event streams go on; else the oldest
// of all. It spares the newer half, where a probe may not have sent its request yet. Callers hold mu.
func (l *connections) evict() net.Conn {
	i := max(0, slices.IndexFunc(l.open[:len(l.open)/2], func(o connection) bool { return !o.active }))
	c := l.open[i].Conn
	l.open = slices.Delete(l.open, i, i+1)
	return c
}
