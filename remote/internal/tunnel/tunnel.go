package tunnel

import (
	"bufio"
	"encoding/binary"
	"fmt"
	"io"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pando-go/pando/remote/internal/wire"
)

const (
	headBytes = 9
	dataBytes = 32 << 10  // limit per frame, so that one connection cannot hold up the others
	window    = 256 << 10 // limit on the unread bytes of a connection
	maxConns  = 256       // limit on open connections
)

// kind is the type of a frame.
type kind byte

const (
	kindData kind = 1 + iota
	kindRoom
	kindEnd
)

// Tunnel is one side of a connection that carries others.
type Tunnel struct {
	outer      net.Conn
	timeout    time.Duration // the time limit for a write
	accepted   chan *Conn
	done       chan struct{} // closed when the outer connection has ended
	framesRead atomic.Uint64

	// writing is a lock that is held during a write, and guards what follows. It is a channel
	// because synctest's clock stops while a goroutine waits for a mutex.
	writing       chan struct{}
	out           []byte
	deadlineSetAt time.Time // when the outer connection's deadline was set

	mu          sync.Mutex // guards what follows
	conns       map[uint32]*Conn
	lastLocalID uint32
	lastPeerID  uint32
	err         error
}

// New starts a tunnel that writes to outer and reads from in. dialled is true on the side that opened
// outer. A write that blocks for longer than timeout closes the tunnel.
func New(outer net.Conn, in io.Reader, dialled bool, timeout time.Duration) *Tunnel {
	t := &Tunnel{
		outer: outer, timeout: timeout, writing: make(chan struct{}, 1),
		accepted: make(chan *Conn, maxConns), done: make(chan struct{}), conns: make(map[uint32]*Conn),
	}
	if dialled {
		t.lastLocalID = 1 // the next is 3
	} else {
		t.lastPeerID = 1
	}
	go t.readLoop(bufio.NewReader(in))
	return t
}

// Dial opens a connection. The other side is told at once, since it treats unknown numbers below
// the highest seen as closed.
func (t *Tunnel) Dial() (net.Conn, error) {
	t.writing <- struct{}{}
	defer func() { <-t.writing }()
	c, err := t.open()
	if err == nil {
		err = t.write(c.id, kindData, 0, nil)
	}
	if err != nil {
		return nil, err
	}
	return c, nil
}

func (t *Tunnel) open() (*Conn, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.err != nil {
		return nil, t.err
	}
	t.lastLocalID += 2
	return t.add(t.lastLocalID), nil
}

// Accept waits for the next connection that the other side opens.
func (t *Tunnel) Accept() (net.Conn, error) {
	select {
	case c := <-t.accepted:
		return c, nil
	case <-t.done:
		return nil, t.err
	}
}

// Close ends the tunnel and all connections in it.
func (t *Tunnel) Close() error { return t.outer.Close() }

// readLoop passes incoming frames to their connections. It never waits for a reader or for a write, because
// the two sides could then deadlock.
func (t *Tunnel) readLoop(in *bufio.Reader) {
	err := t.readFrames(in)
	t.outer.Close()
	t.mu.Lock()
	t.err = fmt.Errorf("tunnel: %w", err)
	conns := t.conns
	t.conns = nil
	t.mu.Unlock()
	close(t.done)
	for _, c := range conns {
		c.end()
	}
}

func (t *Tunnel) readFrames(r *bufio.Reader) error {
	head, buf := make([]byte, headBytes), make([]byte, dataBytes)
	for {
		if _, err := io.ReadFull(r, head); err != nil {
			return err
		}
		t.framesRead.Add(1)
		id, k, n := binary.BigEndian.Uint32(head), kind(head[4]), binary.BigEndian.Uint32(head[5:])
		var body []byte
		if k == kindData {
			if n > dataBytes {
				return wire.Malformed("tunnel: frame of %d bytes, limit %d", n, dataBytes)
			}
			body = buf[:n]
			if _, err := io.ReadFull(r, body); err != nil {
				return err
			}
		}
		c, err := t.find(id, k)
		if err == nil && c != nil {
			err = c.handleFrame(k, int(n), body)
		}
		if err != nil {
			return err
		}
	}
}

// find returns the connection with a number, a new one if this is its first frame, or nil
// if it has been closed here.
func (t *Tunnel) find(id uint32, k kind) (*Conn, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if c := t.conns[id]; c != nil || k != kindData || id%2 != t.lastPeerID%2 || id <= t.lastPeerID {
		return c, nil
	}
	if len(t.conns) >= maxConns {
		return nil, wire.Malformed("tunnel: more than %d connections", maxConns)
	}
	t.lastPeerID = id
	c := t.add(id)
	select {
	case t.accepted <- c:
		return c, nil
	default:
		return nil, wire.Malformed("tunnel: accept backlog exceeded")
	}
}

// add creates a connection. t.mu is held.
func (t *Tunnel) add(id uint32) *Conn {
	c := newConn(t, id)
	t.conns[id] = c
	return c
}

func (t *Tunnel) forget(id uint32) {
	t.mu.Lock()
	defer t.mu.Unlock()
	delete(t.conns, id)
}

// send writes a frame: n is the length of its body, if it has one.
func (t *Tunnel) send(id uint32, k kind, n int, body []byte) error {
	t.writing <- struct{}{}
	defer func() { <-t.writing }()
	return t.write(id, k, n, body)
}

// write writes a frame. The caller holds t.writing.
func (t *Tunnel) write(id uint32, k kind, n int, body []byte) error {
	t.out = binary.BigEndian.AppendUint32(t.out[:0], id)
	t.out = append(t.out, byte(k))
	t.out = binary.BigEndian.AppendUint32(t.out, uint32(n))
	t.out = append(t.out, body...)
	if now := time.Now(); now.Sub(t.deadlineSetAt) > t.timeout/4 { // setting it for each write would be too slow
		t.deadlineSetAt = now
		t.outer.SetWriteDeadline(now.Add(t.timeout + t.timeout/4))
	}
	_, err := t.outer.Write(t.out)
	if err != nil {
		t.outer.Close() // part of the frame may have been sent
	}
	return err
}
