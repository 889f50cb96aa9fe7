package wire_test

import (
	"bytes"
	"errors"
	"io"
	"testing"

	"github.com/pando-go/pando/remote/internal/wire"
)

// errLater is the error of a read that found nothing for now.
var errLater = errors.New("later")

// drips is a connection on which n bytes come at a time, and nothing between.
type drips struct {
	rest []byte
	n    int
	now  bool
}

func (d *drips) Read(b []byte) (int, error) {
	if d.now = !d.now; !d.now {
		return 0, errLater
	}
	if len(d.rest) == 0 {
		return 0, io.EOF
	}
	n := copy(b, d.rest[:min(d.n, len(d.rest))])
	d.rest = d.rest[n:]
	return n, nil
}

// TestReaderHandlesLargeFrameAmongSmallOnes: a frame that does not fit into one piece may come in the
// middle of much else.
func TestReaderHandlesLargeFrameAmongSmallOnes(t *testing.T) {
	frame := func(n int) []byte {
		b := wire.BeginBatch(nil)
		b = wire.AppendEnvelope(b, &wire.Outgoing{To: wire.Text{S: "a"}, Type: wire.Text{S: "b"}, Payload: make([]byte, n)})
		wire.EndBatch(b, 1)
		return b
	}
	var stream []byte
	var want []int
	for i := range 200 {
		n := 40_000
		if i%7 == 6 {
			n = 200_000 + i
		}
		stream = append(stream, frame(n)...)
		want = append(want, len(frame(n))-wire.HeadLen)
	}
	r := wire.NewReader(bytes.NewReader(stream))
	r.Limit(1 << 20)
	for i, n := range want {
		if _, body, err := r.Next(); err != nil || len(body) != n {
			t.Fatalf("frame %d: %d bytes, %v, want %d", i, len(body), err, n)
		}
	}
}

// TestReaderResumesAfterTemporaryError: an error that passes costs nothing of what has come, be it in
// the head, a short body or one that does not fit into the buffer.
func TestReaderResumesAfterTemporaryError(t *testing.T) {
	var stream []byte
	var want [][]byte
	for _, n := range []int{0, 1, 7, 5000, 128<<10 - 5, 128 << 10, 300 << 10, 3} {
		payload := bytes.Repeat([]byte{byte(n)}, n)
		b := wire.BeginBatch(nil)
		b = wire.AppendEnvelope(b, &wire.Outgoing{To: wire.Text{S: "a"}, Type: wire.Text{S: "b"}, Payload: payload})
		wire.EndBatch(b, uint64(n)+1)
		stream = append(stream, b...)
		want = append(want, b[wire.HeadLen:])
	}
	for _, n := range []int{1, 3, 1000, 1 << 20} {
		r := wire.NewReader(&drips{rest: stream, n: n})
		r.Limit(1 << 20)
		for i, body := range want {
			kind, got, err := r.Next()
			for err == errLater {
				kind, got, err = r.Next()
			}
			if err != nil || kind != wire.KindBatch || !bytes.Equal(got, body) {
				t.Fatalf("%d bytes at a time, frame %d: got %v of %d bytes, %v, want a batch of %d", n, i, kind, len(got), err, len(body))
			}
		}
		_, _, err := r.Next()
		for err == errLater {
			_, _, err = r.Next()
		}
		if err != io.EOF {
			t.Errorf("%d bytes at a time: got %v at the end, want EOF", n, err)
		}
	}
}

// chunkedReader is a connection on which up to n bytes come at a time.
type chunkedReader struct{ n, most int }

func (g *chunkedReader) Read(b []byte) (int, error) {
	g.most = max(g.most, len(b))
	frame := []byte{0, 0, 0, 4, byte(wire.KindAck), 8, 0xac, 2} // a part of any buffer
	n := min(len(b), g.n)
	for i := 0; i < n; i += len(frame) {
		copy(b[i:], frame)
	}
	return n, nil
}

// TestReaderBuffer: a reader asks for more while it cannot keep up, and gives the room
// back when little comes.
func TestReaderBuffer(t *testing.T) {
	g := &chunkedReader{n: 4 << 20}
	r := wire.NewReader(g)
	next := func(n int) {
		t.Helper()
		for range n {
			if _, _, err := r.Next(); err != nil {
				t.Fatal(err)
			}
		}
	}
	next(1)
	if g.most > 4<<10 {
		t.Errorf("the first read asks for %d bytes, want at most 4 KiB", g.most)
	}
	next(1 << 20)
	if g.most < 1<<20 {
		t.Errorf("after much at once a read asks for %d bytes, want 1 MiB or more", g.most)
	}
	g.n = 80
	next(1 << 20)
	g.most = 0
	next(100)
	if g.most > 128<<10 {
		t.Errorf("after little at a time a read asks for %d bytes, want at most 128 KiB", g.most)
	}
}
