package admin

import (
	"crypto/tls"
	"net"
	"net/http"
	"slices"
	"sync"
)

// connections tracks the open connections, oldest first. At the limit it closes the oldest. Otherwise
// idle clients could lock out probes, and a node whose probes fail is restarted.
type connections struct {
	mu   sync.Mutex
	open []net.Conn
}

// trackState is the server's ConnState hook.
func (l *connections) trackState(c net.Conn, state http.ConnState) {
	l.mu.Lock()
	defer l.mu.Unlock()
	switch state {
	case http.StateNew:
		if l.open = append(l.open, c); len(l.open) <= maxConns {
			return
		}
		oldest := l.open[0]
		l.open = l.open[1:]
		if encrypted, ok := oldest.(*tls.Conn); ok {
			oldest = encrypted.NetConn() // without a close_notify, which could take its time
		}
		_ = oldest.Close() // its handler sees it
	case http.StateClosed:
		l.open = slices.DeleteFunc(l.open, func(o net.Conn) bool { return o == c })
	}
}
