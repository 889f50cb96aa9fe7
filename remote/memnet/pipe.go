package memnet

import (
	"io"
	"net"
	"os"
	"sync"
	"sync/atomic"
	"syscall"
	"time"
)

// window is how many bytes one direction of a connection holds.
const window = 64 << 10

// link is one direction between two nodes. Whoever changes it wakes its connections afterwards.
type link struct {
	cut   atomic.Bool
	delay atomic.Int64 // nanoseconds
}

// pipe is one direction of a connection. Reader and writer wait for its changes.
type pipe struct {
	link *link // from the writer to the reader
	back *link // the reverse link, which tells the writer that the reader is gone

	mu            sync.Mutex
	changed       sync.Cond // with mu
	segments      []segment
	size          int
	spare         []byte   // the buffer of a segment that was read, for the next one
	readDeadline  deadline // of the reader
	writeDeadline deadline // of the writer
	closed        bool     // by the writer, or by both ends
	readerClosed  bool

	// The connection was reset at the reader's end, or at the writer's. The other end learns
	// of it only over a link that is not cut.
	readReset, writeReset bool
}

type segment struct {
	buf  []byte
	from int       // the offset of the first unread byte
	due  time.Time // zero = at once
}

func newPipe(l, back *link) *pipe {
	h := &pipe{link: l, back: back}
	h.changed.L = &h.mu
	return h
}

func (h *pipe) wake() { h.update(func() {}) }

func (h *pipe) update(change func()) {
	h.mu.Lock()
	defer h.mu.Unlock()
	change()
	h.changed.Broadcast()
}

// read copies what has arrived, and waits until something has.
func (h *pipe) read(p []byte) (int, error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	for {
		switch {
		case h.readerClosed:
			return 0, net.ErrClosed
		case h.readDeadline.expired():
			return 0, os.ErrDeadlineExceeded
		case h.readReset, h.writeReset && !h.link.cut.Load():
			return 0, syscall.ECONNRESET
		case h.link.cut.Load():
			h.wait(&h.readDeadline, time.Time{})
		case len(h.segments) > 0 && !h.segments[0].due.IsZero() && time.Until(h.segments[0].due) > 0:
			h.wait(&h.readDeadline, h.segments[0].due)
		case len(h.segments) > 0:
			return h.consume(p), nil
		case h.closed:
			return 0, io.EOF
		default:
			h.wait(&h.readDeadline, time.Time{})
		}
	}
}

// consume copies from the first segment. mu is held.
func (h *pipe) consume(p []byte) int {
	s := &h.segments[0]
	n := copy(p, s.buf[s.from:])
	s.from += n
	if s.from == len(s.buf) {
		h.spare, s.buf = s.buf[:0], nil
		if len(h.segments) == 1 {
			h.segments = h.segments[:0] // the next write allocates nothing
		} else {
			h.segments = h.segments[1:]
		}
	}
	if h.size == window {
		h.changed.Broadcast() // the writer may wait for room
	}
	h.size -= n
	return n
}

// write takes all of p, and waits while there is no room.
func (h *pipe) write(p []byte) (total int, err error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	for len(p) > 0 {
		switch {
		case h.closed:
			return total, net.ErrClosed
		case h.writeDeadline.expired():
			return total, os.ErrDeadlineExceeded
		case h.writeReset, h.readReset && !h.back.cut.Load():
			return total, syscall.ECONNRESET
		case h.readerClosed && !h.back.cut.Load():
			return total, syscall.EPIPE
		case h.size == window:
			h.wait(&h.writeDeadline, time.Time{})
		default:
			n := min(len(p), window-h.size)
			h.append(p[:n], total > 0)
			total, p = total+n, p[n:]
		}
	}
	return total, nil
}

// append adds data to the pipe. If goesOn is set, a blocked write is continuing, and it extends the last
// segment where possible. A reader with a small buffer would otherwise cause thousands of segments. mu is
// held.
func (h *pipe) append(p []byte, goesOn bool) {
	var due time.Time
	if delay := h.link.delay.Load(); delay > 0 {
		due = time.Now().Add(time.Duration(delay))
	}
	last := len(h.segments) - 1
	if goesOn && last >= 0 && h.segments[last].due.Equal(due) && len(h.segments[last].buf)+len(p) <= window {
		h.segments[last].buf = append(h.segments[last].buf, p...)
	} else {
		h.segments = append(h.segments, segment{buf: append(h.spare, p...), due: due})
		h.spare = nil
	}
	h.size += len(p)
	h.changed.Broadcast()
}

// wait returns when something has changed, at due, or at the deadline. mu is held.
func (h *pipe) wait(d *deadline, due time.Time) {
	d.wakeAt(h, d.until)
	if !due.IsZero() {
		d.wakeAt(h, due)
	}
	h.changed.Wait()
}

// deadline is the reader's or the writer's deadline.
type deadline struct {
	until   time.Time // zero = none
	timer   *time.Timer
	firesAt time.Time
}

func (d *deadline) expired() bool { return !d.until.IsZero() && time.Until(d.until) <= 0 }

// wakeAt wakes h no later than at. An earlier timer is left alone, because most deadlines are extended
// repeatedly and never expire.
func (d *deadline) wakeAt(h *pipe, at time.Time) {
	if at.IsZero() || time.Until(d.firesAt) > 0 && !d.firesAt.After(at) {
		return
	}
	d.firesAt = at
	if d.timer == nil {
		d.timer = time.AfterFunc(time.Until(at), h.wake)
	} else {
		d.timer.Reset(time.Until(at))
	}
}

func (d *deadline) stop() {
	if d.timer != nil {
		d.timer.Stop()
	}
}
