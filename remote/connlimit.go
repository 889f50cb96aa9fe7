package remote

import (
	"net"
	"net/netip"

	"github.com/pando-go/pando/remote/internal/tunnel"
)

// hostCounts counts the inbound connections of one host.
type hostCounts struct{ conns, handshakes int }

// freeConnsPerTunnel is how many connections in a tunnel do not count towards the limits. A client
// thus counts as one connection, as it does for the network in between.
const freeConnsPerTunnel = 8

// hostKey identifies the machine that a connection comes from by its IP address. For IPv6 it uses the /64
// prefix, because one machine usually controls all addresses in it.
func hostKey(conn net.Conn) string {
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

// admitConn registers a connection, or returns the limit that forbids it. A refused connection
// costs no buffer and no goroutine.
func (r *Remote) admitConn(conn net.Conn) (code, reason string) {
	from := hostKey(conn)
	r.mu.Lock()
	defer r.mu.Unlock()
	s := r.perHost[from]
	if s == nil {
		s = new(hostCounts)
	}
	carrier := outerConn(conn)
	free := carrier != nil && r.perTunnel[carrier] < freeConnsPerTunnel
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
		r.perTunnel[carrier]++
	}
	if !free {
		s.conns++
		r.counted++
	}
	s.handshakes++
	r.perHost[from] = s
	r.conns[conn] = struct{}{}
	r.handshakes++
	r.wg.Add(1) // closeConn calls Done
	return "", ""
}

// outerConn returns the connection that carries conn's tunnel, or nil if conn is not in a tunnel.
func outerConn(conn net.Conn) net.Conn {
	if c, ok := conn.(*tunnel.Conn); ok {
		return c.Outer()
	}
	return nil
}

// handshakeDone records that a connection's handshake has succeeded or failed.
func (r *Remote) handshakeDone(conn net.Conn) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.handshakes--
	r.perHost[hostKey(conn)].handshakes--
}

// releaseConn takes a connection out of the counts of admitConn.
func (r *Remote) releaseConn(conn net.Conn) {
	r.mu.Lock()
	defer r.mu.Unlock()
	from, carrier := hostKey(conn), outerConn(conn)
	s := r.perHost[from]
	if carrier == nil || r.perTunnel[carrier] > freeConnsPerTunnel {
		s.conns--
		r.counted--
	}
	if carrier != nil {
		r.perTunnel[carrier]--
		if r.perTunnel[carrier] == 0 {
			delete(r.perTunnel, carrier)
		}
	}
	if s != nil && *s == (hostCounts{}) { // s is nil if an uncounted connection has outlived its tunnel
		delete(r.perHost, from)
	}
	delete(r.conns, conn)
}
