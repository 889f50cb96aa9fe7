package tunnel

import (
	"bytes"
	"io"
	"net"
	"os"
	"sync"
	"time"

	"github.com/pando-go/pando/remote/internal/wire"
)

// Conn is a connection within a tunnel.
type Conn struct {
	t            *Tunnel
	id           uint32
	framesAtOpen uint64     // Tunnel.framesRead when the connection was opened
	writeMu      sync.Mutex // serializes calls of Write

	mu         sync.Mutex // guards what follows
	changed    sync.Cond
	in         bytes.Buffer // received data that has not been read
	consumed   int          // bytes read and not yet granted back to the other side
	sendWindow int          // bytes that may be sent
	peerClosed bool         // the peer has closed the connection, or the tunnel has ended
	closed     bool         // by this side

	readDeadline, writeDeadline deadline
}

// deadline is a read or write deadline.
type deadline struct {
	at    time.Time
	timer *time.Timer // wakes the blocked call
}

func (d *deadline) expired() bool { return !d.at.IsZero() && time.Until(d.at) <= 0 }

func newConn(t *Tunnel, id uint32) *Conn {
	c := &Conn{t: t, id: id, framesAtOpen: t.framesRead.Load(), sendWindow: window}
	c.changed.L = &c.mu
	return c
}

// Outer is the connection that the tunnel runs on.
func (c *Conn) Outer() net.Conn { return c.t.outer }

// TunnelSilent reports whether nothing has come through the tunnel since the connection was opened.
func (c *Conn) TunnelSilent() bool { return c.t.framesRead.Load() == c.framesAtOpen }

func (c *Conn) handleFrame(k kind, n int, body []byte) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	defer c.changed.Broadcast()
	switch k {
	case kindData:
		if c.in.Len()+c.consumed+n > window {
			return wire.Malformed("tunnel: peer exceeded the flow control window")
		}
		c.in.Write(body)
	case kindRoom:
		c.sendWindow += n
	case kindEnd:
		c.peerClosed = true
	default:
		return wire.Malformed("tunnel: unknown frame kind %d", k)
	}
	return nil
}

// end is called when the tunnel has ended.
func (c *Conn) end() { c.handleFrame(kindEnd, 0, nil) }

// Read reads received data. Once the peer has closed the connection or the tunnel has ended, it returns the
// remaining data and then io.EOF.
func (c *Conn) Read(b []byte) (int, error) {
	n, grant, err := c.readBuffered(b)
	if grant > 0 {
		c.t.send(c.id, kindRoom, grant, nil) // a failure closes the tunnel, so a later call notices
	}
	return n, err
}

func (c *Conn) readBuffered(b []byte) (n, grant int, err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for c.in.Len() == 0 || c.closed || c.readDeadline.expired() {
		switch {
		case c.closed:
			return 0, 0, net.ErrClosed
		case c.readDeadline.expired():
			return 0, 0, os.ErrDeadlineExceeded
		case c.peerClosed:
			return 0, 0, io.EOF
		}
		c.changed.Wait()
	}
	n, _ = c.in.Read(b)
	if c.in.Len() == 0 && c.in.Cap() > dataBytes {
		c.in = bytes.Buffer{}
	}
	c.consumed += n
	if c.consumed >= window/2 {
		grant, c.consumed = c.consumed, 0
	}
	return n, grant, nil
}

// Write returns when all of b has been written to the outer connection.
func (c *Conn) Write(b []byte) (n int, err error) {
	c.writeMu.Lock()
	defer c.writeMu.Unlock()
	for n < len(b) {
		k, err := c.reserve(min(len(b)-n, dataBytes))
		if err != nil {
			return n, err
		}
		if err := c.t.send(c.id, kindData, k, b[n:n+k]); err != nil {
			return n, err
		}
		n += k
	}
	return n, nil
}

// reserve waits until the send window is open, and reserves up to n bytes of it.
func (c *Conn) reserve(n int) (int, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for {
		switch {
		case c.closed:
			return 0, net.ErrClosed
		case c.peerClosed:
			return 0, io.ErrClosedPipe
		case c.writeDeadline.expired():
			return 0, os.ErrDeadlineExceeded
		case c.sendWindow > 0:
			n = min(n, c.sendWindow)
			c.sendWindow -= n
			return n, nil
		}
		c.changed.Wait()
	}
}

// Close ends the connection in both directions. What has been written still arrives. It does
// not wait for a write of another connection that is under way.
func (c *Conn) Close() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.closed {
		return nil
	}
	c.closed = true
	c.in = bytes.Buffer{}
	c.changed.Broadcast()
	for _, d := range []*deadline{&c.readDeadline, &c.writeDeadline} {
		if d.timer != nil {
			d.timer.Stop()
		}
	}
	c.t.forget(c.id)
	go c.t.send(c.id, kindEnd, 0, nil) // the tunnel's write timeout bounds this goroutine
	return nil
}

// LocalAddr is that of the outer connection.
func (c *Conn) LocalAddr() net.Addr { return c.t.outer.LocalAddr() }

// RemoteAddr is that of the outer connection.
func (c *Conn) RemoteAddr() net.Addr { return c.t.outer.RemoteAddr() }

// SetDeadline sets both deadlines.
func (c *Conn) SetDeadline(at time.Time) error {
	c.SetReadDeadline(at)
	return c.SetWriteDeadline(at)
}

// SetReadDeadline sets the deadline for Read, including a call that is already blocked.
func (c *Conn) SetReadDeadline(at time.Time) error { return c.setDeadline(&c.readDeadline, at) }

// SetWriteDeadline bounds how long Write waits for the send window.
func (c *Conn) SetWriteDeadline(at time.Time) error { return c.setDeadline(&c.writeDeadline, at) }

func (c *Conn) setDeadline(d *deadline, at time.Time) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.closed {
		return net.ErrClosed
	}
	if d.timer != nil {
		d.timer.Stop()
	}
	d.at = at
	if !at.IsZero() {
		d.timer = time.AfterFunc(time.Until(at), c.wake)
	}
	c.changed.Broadcast()
	return nil
}

func (c *Conn) wake() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.changed.Broadcast()
}
