package rawsocket_test

import (
	"bytes"
	"errors"
	"io"
	"net"
	"os"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/pando-go/pando/remote/internal/rawsocket"
	"github.com/pando-go/pando/remote/internal/tcppair"
)

var ways = map[string]func(net.Conn) net.Conn{
	"plain": func(c net.Conn) net.Conn { return c },
	"raw":   rawsocket.New,
	"tried": func(c net.Conn) net.Conn {
		if raw, ok := rawsocket.New(c).(*rawsocket.Conn); ok {
			return trying{raw}
		}
		return c
	},
}

// trying reads by TryRead alone.
type trying struct{ *rawsocket.Conn }

func (c trying) Read(b []byte) (n int, err error) {
	for n == 0 && err == nil && len(b) > 0 {
		n, err = c.TryRead(b)
	}
	return n, err
}

// TestReadMatchesNetConn: what a reader says of data, deadlines and ends is what the
// connection itself says.
func TestReadMatchesNetConn(t *testing.T) {
	ends := map[string]struct {
		end  func(near, far *net.TCPConn)
		want error
	}{
		"end":      {func(_, far *net.TCPConn) { far.Close() }, io.EOF},
		"reset":    {func(_, far *net.TCPConn) { far.SetLinger(0); far.Close() }, syscall.ECONNRESET},
		"deadline": {func(near, _ *net.TCPConn) { near.SetReadDeadline(time.Now()) }, os.ErrDeadlineExceeded},
		"close":    {func(near, _ *net.TCPConn) { near.Close() }, net.ErrClosed},
	}
	for name, test := range ends {
		for way, reader := range ways {
			t.Run(name+"/"+way, func(t *testing.T) {
				near, far := tcppair.New(t)
				r := reader(near)
				if _, err := far.Write([]byte("hello")); err != nil {
					t.Fatal(err)
				}
				b := make([]byte, 5)
				if _, err := io.ReadFull(r, b[:2]); err != nil {
					t.Fatal(err)
				}
				if _, err := io.ReadFull(r, b[2:]); err != nil || string(b) != "hello" {
					t.Fatalf("got %q, %v, want hello", b, err)
				}
				if n, err := r.Read(nil); n != 0 || err != nil {
					t.Errorf("reading nothing: %d, %v", n, err)
				}
				result := make(chan error)
				go func() {
					_, err := r.Read(b)
					result <- err
				}()
				test.end(near, far)
				if err := <-result; !errors.Is(err, test.want) {
					t.Errorf("got %v, want %v", err, test.want)
				}
			})
		}
	}
}

func TestTryReadDoesNotWait(t *testing.T) {
	near, _ := tcppair.New(t)
	raw, ok := rawsocket.New(near).(*rawsocket.Conn)
	if !ok {
		t.Skip("sockets are read the plain way here")
	}
	if n, err := raw.TryRead(make([]byte, 1)); n != 0 || err != nil {
		t.Errorf("got %d, %v, want nothing and no error", n, err)
	}
}

// TestWriteMatchesNetConn: what a writer says of a socket that takes nothing more is what the
// connection itself says.
func TestWriteMatchesNetConn(t *testing.T) {
	ends := map[string]struct {
		end  func(near, far *net.TCPConn)
		want error
	}{
		"deadline": {func(near, _ *net.TCPConn) { near.SetWriteDeadline(time.Now()) }, os.ErrDeadlineExceeded},
		"close":    {func(near, _ *net.TCPConn) { near.Close() }, net.ErrClosed},
		"reset":    {func(_, far *net.TCPConn) { far.SetLinger(0); far.Close() }, syscall.ECONNRESET},
	}
	for name, test := range ends {
		for way, writer := range ways {
			t.Run(name+"/"+way, func(t *testing.T) {
				near, far := tcppair.New(t)
				w := writer(near)
				result := make(chan error)
				go func() {
					for {
						if n, err := w.Write(make([]byte, 10_000)); err != nil {
							if n >= 10_000 {
								t.Errorf("%d bytes were written, and an error", n)
							}
							result <- err
							return
						}
					}
				}()
				time.Sleep(time.Millisecond) // or the socket is not full yet: the error is the same
				test.end(near, far)
				if err := <-result; !errors.Is(err, test.want) {
					t.Errorf("got %v, want %v", err, test.want)
				}
			})
		}
	}
}

// TestConcurrentWritesDoNotInterleave: those of several goroutines do not mix, whatever their size and however
// slowly the other side reads.
func TestConcurrentWritesDoNotInterleave(t *testing.T) {
	near, far := tcppair.New(t)
	w := rawsocket.New(near)
	const writers, size = 4, 100_000
	var running sync.WaitGroup
	for i := range writers {
		running.Go(func() {
			for n := 1; n <= size; n *= 10 {
				if _, err := w.Write(bytes.Repeat([]byte{byte('a' + i)}, n)); err != nil {
					t.Error(err)
				}
			}
		})
	}
	go func() { running.Wait(); near.Close() }()
	all, err := io.ReadAll(far)
	if err != nil {
		t.Fatal(err)
	}
	got := map[string]int{}
	for len(all) > 0 {
		rest := bytes.TrimLeft(all, string(all[:1]))
		got[string(all[:1])] += len(all) - len(rest)
		all = rest
	}
	for i := range writers {
		if n := got[string(rune('a'+i))]; n != 111_111 {
			t.Errorf("%d bytes of writer %d have come, want 111111", n, i)
		}
	}
}
