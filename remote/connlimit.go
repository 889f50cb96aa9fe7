package remote

import (
	"net"
	"net/netip"

	"github.com/pando-go/pando/remote/internal/tunnel"
)

// origin is what one machine has open here.
type origin struct{ conns, handshakes int }

// inTunnel is how many connections in a tunnel do not count: for the limits a client is
// one connection, as it is for the machines between.
const inTunnel = 8

// sourceOf names the machine that a connection comes from: its IP address, or the
// /64 of an IPv6 one, since whoever has one such address has them all.
func sourceOf(conn net.Conn) string {
	a := conn.RemoteAddr()
	if a == nil {
		return ""
	}
	host, _, err := net.SplitHostPort(a.String())
	if err != nil {
		return a.String()
	}
	ip, err := netip.ParseAddr(host)
	if err != nil || ip.Unmap().Is4() {
		return host
	}
	prefix, err := ip.WithZone("").Prefix(64)
	if err != nil {
		return host
	}
	return prefix.String()
}

// admit counts a connection in, or says which limit forbids it. What it refuses has cost
// nothing but the accept: no buffer, no goroutine.
func (r *Remote) admit(conn net.Conn) (code, reason string) {
	from := sourceOf(conn)
	r.mu.Lock()
	defer r.mu.Unlock()
	s := r.sources[from]
	if s == nil {
		s = new(origin)
	}
	carrier := carrierOf(conn)
	free := carrier != nil && r.carried[carrier] < inTunnel
	switch {
	case r.closing:
		return CodeClosing, "this node is stopping"
	case !free && r.counted >= r.cfg.MaxConns:
		return CodeBusy, "limit reached: MaxConns"
	case !free && s.conns >= r.cfg.MaxConnsPerHost:
		return CodeBusy, "limit reached: MaxConnsPerHost"
	case r.handshakes >= r.cfg.MaxHandshakes:
		return CodeBusy, "limit reached: MaxHandshakes"
	case s.handshakes >= r.cfg.MaxHandshakesPerHost:
		return CodeBusy, "limit reached: MaxHandshakesPerHost"
	}
	if carrier != nil {
		r.carried[carrier]++
	}
	if !free {
		s.conns++
		r.counted++
	}
	s.handshakes++
	r.sources[from] = s
	r.conns[conn] = struct{}{}
	r.handshakes++
	r.wg.Add(1) // until hangUp
	return "", ""
}

// carrierOf returns the connection of the tunnel that conn is in, nil if it is in none.
func carrierOf(conn net.Conn) net.Conn {
	if c, ok := conn.(*tunnel.Conn); ok {
		return c.Outer()
	}
	return nil
}

// greeted tells that a connection has shaken hands, or failed to.
func (r *Remote) greeted(conn net.Conn) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.handshakes--
	r.sources[sourceOf(conn)].handshakes--
}

// forget counts a connection out.
func (r *Remote) forget(conn net.Conn) {
	r.mu.Lock()
	defer r.mu.Unlock()
	from, carrier := sourceOf(conn), carrierOf(conn)
	s := r.sources[from]
	if carrier == nil || r.carried[carrier] > inTunnel {
		s.conns--
		r.counted--
	}
	if carrier != nil {
		if r.carried[carrier]--; r.carried[carrier] == 0 {
			delete(r.carried, carrier)
		}
	}
	if s != nil && *s == (origin{}) { // nil: an uncounted connection has outlived its tunnel
		delete(r.sources, from)
	}
	delete(r.conns, conn)
}
