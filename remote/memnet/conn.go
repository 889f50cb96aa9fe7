package memnet

import (
	"io"
	"net"
	"sync"
	"time"
)

// conn is one end of a connection.
type conn struct {
	n        *Network
	from, to string
	in, out  *pipe
	once     sync.Once
}

func newConn(n *Network, from, to string, in, out *pipe) *conn {
	return &conn{n: n, from: from, to: to, in: in, out: out}
}

func (c *conn) Read(p []byte) (int, error) {
	if len(p) == 0 {
		return 0, nil
	}
	n, err := c.in.read(p)
	if err != nil && err != io.EOF {
		err = opError("read", c.to, err)
	}
	return n, err
}

func (c *conn) Write(p []byte) (int, error) {
	n, err := c.out.write(p)
	if err != nil {
		err = opError("write", c.to, err)
	}
	return n, err
}

// Close ends both directions. What has been written still arrives.
func (c *conn) Close() error {
	c.once.Do(func() {
		c.out.update(func() {
			c.out.closed = true
			c.out.writeDeadline.stop()
		})
		c.in.update(func() {
			c.in.readerClosed, c.in.segments, c.in.size = true, nil, 0
			c.in.readDeadline.stop()
		})
		c.n.mu.Lock()
		delete(c.n.conns, c)
		c.n.mu.Unlock()
	})
	return nil
}

// CloseWrite ends one direction, as that of *net.TCPConn does: the other side reads
// EOF after what was written, and may go on writing.
func (c *conn) CloseWrite() error {
	c.out.update(func() { c.out.closed = true })
	return nil
}

// reset breaks the connection at this end. What is under way is lost.
func (c *conn) reset() {
	c.in.update(func() { c.in.readReset = true })
	c.out.update(func() { c.out.writeReset = true })
}

func (c *conn) LocalAddr() net.Addr  { return addr(c.from) }
func (c *conn) RemoteAddr() net.Addr { return addr(c.to) }

func (c *conn) SetDeadline(t time.Time) error {
	c.SetReadDeadline(t)
	return c.SetWriteDeadline(t)
}

func (c *conn) SetReadDeadline(t time.Time) error {
	c.in.update(func() { c.in.readDeadline.until = t })
	return nil
}

func (c *conn) SetWriteDeadline(t time.Time) error {
	h := c.out
	h.mu.Lock()
	defer h.mu.Unlock()
	h.writeDeadline.until = t
	if h.size == window {
		h.changed.Broadcast()
	}
	return nil
}
