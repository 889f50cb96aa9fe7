package remote

import (
	"crypto/tls"
	"net"
	"time"

	"github.com/pando-go/pando/remote/internal/endpoint"
	"github.com/pando-go/pando/remote/internal/remotepb"
	"github.com/pando-go/pando/remote/internal/wire"
	"github.com/pando-go/pando/remote/rawsocket"
)

// outbound is a connection that this node opened, after its handshake. It is
// written by its lane's goroutine, and read by a goroutine that the lane started.
type outbound struct {
	net.Conn
	l       *lane
	frames  *wire.Reader
	welcome *remotepb.Welcome
	rtt     time.Duration // measured in the handshake
	packer  *packer       // nil: nothing is compressed
}

func newOutbound(conn net.Conn, l *lane, frames *wire.Reader, w *remotepb.Welcome, rtt time.Duration) *outbound {
	return &outbound{Conn: conn, l: l, frames: frames, welcome: w, rtt: rtt, packer: newPacker(l.p.r.cfg, w.Compression)}
}

// node returns the node that has answered.
func (c *outbound) node() endpoint.Node {
	return endpoint.Node{Address: c.welcome.Address, UID: c.welcome.Uid}
}

// send writes all of bufs.
func (c *outbound) send(bufs net.Buffers) (err error) {
	c.recordWrite(bufs)
	if len(bufs) == 1 {
		_, err = c.Write(bufs[0])
	} else {
		conn, left := c.Conn, bufs // WriteTo moves left to the heap
		if raw, ok := conn.(*rawsocket.Conn); ok {
			conn = raw.Conn // a TCP connection writes all buffers with one system call
		}
		_, err = left.WriteTo(conn)
	}
	return err
}

// abort closes the connection at once. Close would send a TLS close_notify, which may block on a
// peer that does not read.
func (c *outbound) abort() {
	if t, ok := c.Conn.(*tls.Conn); ok {
		t.NetConn().Close()
		return
	}
	c.Close()
}

// recordWrite counts what is written.
func (c *outbound) recordWrite(bufs net.Buffers) {
	n := 0
	for _, b := range bufs {
		n += len(b)
	}
	r := c.l.p.r
	r.count.sentBytes.Add(uint64(n))
	c.l.stats.wireBytes.Add(uint64(n))
	if r.cfg.Dump != nil {
		r.dumpWritten(c.l, bufs)
	}
}
