package wire

import (
	"bytes"
	"encoding/binary"
	"io"
)

// A Reader's buffer starts at bufferMin, because many connections are nearly idle. It grows up to bufferMax
// while reads fill it, so that a busy reader reads more at a time. For a longer frame it grows further, but
// only as the data arrives, so a claimed length allocates nothing. It later shrinks to bufferIdle.
const (
	bufferMin   = 4 << 10
	bufferIdle  = 128 << 10
	bufferMax   = 2 << 20
	shrinkAfter = 64 // reads in a row that fill less than an eighth, after which it shrinks
)

// Reader reads frames.
type Reader struct {
	r           io.Reader
	max         int
	buf         []byte // buf[from:to] has been read and not handed out
	from        int
	to          int
	full        bool // the last read filled the buffer: there is more
	sparseReads int  // reads in a row that left most of it empty
}

// NewReader returns a Reader whose body limit is MaxHandshake.
func NewReader(r io.Reader) *Reader {
	return &Reader{r: r, buf: make([]byte, bufferMin), max: MaxHandshake}
}

// Limit sets the longest body, in bytes.
func (r *Reader) Limit(n int) { r.max = n }

// Buffered returns how many bytes have been read from the connection but not
// handed out.
func (r *Reader) Buffered() int { return r.to - r.from }

// Rest returns a reader of everything after the last returned frame. The Reader must not be used
// afterwards.
func (r *Reader) Rest() io.Reader {
	return io.MultiReader(bytes.NewReader(r.buf[r.from:r.to]), r.r)
}

// Magic reads and checks the other side's magic.
func (r *Reader) Magic() error {
	got, err := r.peek(len(Magic))
	if err != nil {
		return err
	}
	if got[0] == 0x16 && got[1] == 3 { // the head of a TLS record
		return Malformed("the dialing node uses TLS but this node uses plaintext; enable TLS on both nodes or on neither")
	}
	if string(got) != Magic {
		return Malformed("not a Pando connection: it begins with %q", got)
	}
	r.from += len(got)
	return nil
}

// Next returns the next frame. The body is valid until the next call. After a temporary error, such
// as a timeout, the next call resumes the frame.
func (r *Reader) Next() (Kind, []byte, error) {
	head, err := r.peek(HeadLen)
	if err != nil {
		return 0, nil, err
	}
	n, kind := binary.BigEndian.Uint32(head), Kind(head[4])
	if n == 0 || uint64(n) > uint64(r.max)+1 {
		return 0, nil, Malformed("frame of %d bytes, limit %d", n, r.max+1)
	}
	size := HeadLen + int(n) - 1
	frame, err := r.peek(size)
	if err != nil {
		return 0, nil, err
	}
	r.from += size
	return kind, frame[HeadLen:size:size], nil
}

// peek returns the next n bytes and leaves them in the buffer.
func (r *Reader) peek(n int) ([]byte, error) {
	for r.Buffered() < n {
		if err := r.fill(n); err != nil {
			if err == io.EOF && r.Buffered() > 0 {
				err = io.ErrUnexpectedEOF
			}
			return nil, err
		}
	}
	return r.buf[r.from : r.from+n], nil
}

// fill reads once. It grows or compacts the buffer as needed, so that repeated calls yield n contiguous
// bytes.
func (r *Reader) fill(n int) error {
	if r.from == r.to {
		r.from, r.to = 0, 0
		if r.sparseReads >= shrinkAfter && len(r.buf) > bufferIdle {
			r.buf = make([]byte, bufferIdle)
		}
	}
	if size, limit := len(r.buf), max(n, bufferMax); r.full && size < limit {
		r.grow(min(4*size, limit))
	}
	if r.from > 0 && (r.from+n > len(r.buf) || r.to == len(r.buf)) {
		r.to = copy(r.buf, r.buf[r.from:r.to])
		r.from = 0
	}
	k, err := r.r.Read(r.buf[r.to:])
	r.to += k
	r.full = r.to == len(r.buf)
	r.sparseReads++
	if k > len(r.buf)/8 {
		r.sparseReads = 0
	}
	if k > 0 {
		return nil // the next read returns any error again
	}
	if err == nil {
		err = io.ErrNoProgress
	}
	return err
}

func (r *Reader) grow(size int) {
	b := make([]byte, size)
	r.to = copy(b, r.buf[r.from:r.to])
	r.from, r.buf = 0, b
}
