package remote

import (
	"net"
	"net/netip"

	"github.com/pando-go/pando/remote/internal/remotepb"
	"github.com/pando-go/pando/remote/internal/tunnel"
)

// hostCounts counts the inbound connections of one host.
type hostCounts struct{ conns, dedicated, handshakes int }

// connClass says towards which limits an inbound connection counts.
type connClass uint8

const (
	ordinaryConn  connClass = iota // MaxConns and MaxConnsPerHost
	dedicatedConn                  // the same limits, once more for each dedicated lane
	undecidedConn                  // only the limits of handshakes, until its lane is known
)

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
	full := r.limitReached(conn, ordinaryConn, s)
	switch {
	case r.closing:
		return CodeClosing, "this node is stopping"
	case full != "" && s.conns+s.dedicated <= s.handshakes: // only a connected host may try for a dedicated lane
		return CodeBusy, full
	case r.handshakes >= r.cfg.MaxHandshakes:
		return CodeBusy, "limit reached: MaxHandshakes"
	case s.handshakes >= r.cfg.MaxHandshakesPerHost:
		return CodeBusy, "limit reached: MaxHandshakesPerHost"
	}
	if full == "" {
		r.countConn(conn, ordinaryConn, s)
	} else {
		r.countConn(conn, undecidedConn, s)
	}
	s.handshakes++
	r.perHost[from] = s
	r.handshakes++
	r.wg.Add(1) // closeConn calls Done
	return "", ""
}

// classifyConn counts an authenticated connection towards the limits of its lane, or returns a denial.
func (r *Remote) classifyConn(conn net.Conn, h *remotepb.Hello) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	s, class := r.perHost[hostKey(conn)], ordinaryConn
	if h.Lane == remotepb.Lane_LANE_USER && isDedicatedLane(h.Index) {
		class = dedicatedConn
	}
	r.uncountConn(conn, s)
	if full := r.limitReached(conn, class, s); full != "" {
		return deny(CodeBusy, "%s", full)
	}
	if h.Lane == remotepb.Lane_LANE_TUNNEL && r.counted >= r.cfg.maxClientConns {
		return deny(CodeBusy, "limit reached: the remaining file descriptors are kept for members and stores; raise the limit on open files")
	}
	r.countConn(conn, class, s)
	return nil
}

// limitReached names the limit that forbids another connection of a class, or returns "". r.mu is held.
func (r *Remote) limitReached(conn net.Conn, class connClass, s *hostCounts) string {
	total, ofHost := r.counted, s.conns
	if class == dedicatedConn {
		total, ofHost = r.dedicated/len(dedicatedLaneNames), s.dedicated/len(dedicatedLaneNames)
	} else if carrier := outerConn(conn); carrier != nil && r.perTunnel[carrier] < freeConnsPerTunnel {
		return ""
	}
	switch {
	case total >= r.cfg.MaxConns:
		return "limit reached: MaxConns"
	case ofHost >= r.cfg.MaxConnsPerHost:
		return "limit reached: MaxConnsPerHost"
	}
	return ""
}

// countConn adds a connection to the counts of a class. r.mu is held.
func (r *Remote) countConn(conn net.Conn, class connClass, s *hostCounts) {
	r.conns[conn] = class
	switch carrier := outerConn(conn); class {
	case dedicatedConn:
		s.dedicated++
		r.dedicated++
	case ordinaryConn:
		if carrier != nil {
			r.perTunnel[carrier]++
		}
		if carrier == nil || r.perTunnel[carrier] > freeConnsPerTunnel {
			s.conns++
			r.counted++
		}
	}
}

// uncountConn undoes countConn, and leaves the connection undecided. r.mu is held.
func (r *Remote) uncountConn(conn net.Conn, s *hostCounts) {
	switch carrier := outerConn(conn); r.conns[conn] {
	case dedicatedConn:
		s.dedicated--
		r.dedicated--
	case ordinaryConn:
		if carrier == nil || r.perTunnel[carrier] > freeConnsPerTunnel {
			s.conns--
			r.counted--
		}
		if r.perTunnel[carrier] > 1 {
			r.perTunnel[carrier]--
		} else {
			delete(r.perTunnel, carrier)
		}
	}
	r.conns[conn] = undecidedConn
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
	from := hostKey(conn)
	s := r.perHost[from]
	r.uncountConn(conn, s)
	if s != nil && *s == (hostCounts{}) { // s is nil if an uncounted connection has outlived its tunnel
		delete(r.perHost, from)
	}
	delete(r.conns, conn)
}
