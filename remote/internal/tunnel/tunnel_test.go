package tunnel_test

import (
	"bytes"
	"errors"
	"io"
	"math/rand/v2"
	"net"
	"os"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pando-go/pando/remote/internal/tunnel"
	"github.com/pando-go/pando/remote/internal/wire"
)

// between returns both ends of a tunnel.
func between() (a, b *tunnel.Tunnel) {
	x, y := net.Pipe()
	return tunnel.New(x, x, true, time.Second), tunnel.New(y, y, false, time.Second)
}

// TestTunnelMultiplexesConnections: many connections, opened from both sides and written in
// both directions at once, each bring what a connection of its own would have brought.
func TestTunnelMultiplexesConnections(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a, b := between()
		defer a.Close()
		var wg sync.WaitGroup
		check := func(seed byte, c net.Conn) { // writes more than the window, and reads what the other side writes
			data := make([]byte, 600_000)
			rand.NewChaCha8([32]byte{seed}).Read(data)
			wg.Go(func() {
				r := rand.New(rand.NewPCG(uint64(seed), 1))
				for rest := data; len(rest) > 0; {
					n := min(len(rest), 1+r.IntN(100_000))
					if _, err := c.Write(rest[:n]); err != nil {
						t.Error(err)
						return
					}
					rest = rest[n:]
				}
			})
			wg.Go(func() {
				got := make([]byte, len(data))
				if _, err := io.ReadFull(c, got); err != nil || !bytes.Equal(got, data) {
					t.Errorf("connection %d: %v, or other bytes than were written", seed, err)
				}
			})
		}
		for i := range 4 {
			from, to := a, b
			if i%2 == 1 {
				from, to = b, a
			}
			near, err := from.Dial()
			if err != nil {
				t.Fatal(err)
			}
			if _, err := near.Write([]byte{byte(i)}); err != nil {
				t.Fatal(err)
			}
			far, err := to.Accept()
			if err != nil {
				t.Fatal(err)
			}
			if _, err := io.ReadFull(far, make([]byte, 1)); err != nil {
				t.Fatal(err)
			}
			check(byte(i), near)
			check(byte(i), far)
		}
		wg.Wait()
	})
}

func TestStalledReaderBlocksOnlyItsConnection(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a, b := between()
		defer a.Close()
		full, _ := a.Dial()
		full.SetWriteDeadline(time.Now().Add(time.Minute))
		if n, err := full.Write(make([]byte, 1<<20)); !errors.Is(err, os.ErrDeadlineExceeded) || n != 256<<10 {
			t.Errorf("got %d bytes written, %v, want the window and a time-out", n, err)
		}
		other, _ := a.Dial()
		other.Write([]byte("x"))
		b.Accept()
		far, _ := b.Accept()
		if _, err := io.ReadFull(far, make([]byte, 1)); err != nil {
			t.Error(err)
		}
		other.Close()
		if _, err := far.Read(make([]byte, 1)); err != io.EOF {
			t.Errorf("got %v, want the end", err)
		}
		a.Close()
		if _, err := b.Accept(); err == nil {
			t.Error("got a connection of a tunnel that is closed")
		}
	})
}

// TestConnectionsMayOpenOutOfOrder: of two connections that one side opens at once, the later one may
// be written first.
func TestConnectionsMayOpenOutOfOrder(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a, b := between()
		defer a.Close()
		first, _ := a.Dial()
		second, _ := a.Dial()
		second.Write([]byte("2"))
		first.Write([]byte("1"))
		got := map[byte]bool{}
		for range 2 {
			time.AfterFunc(time.Minute, func() { a.Close() })
			c, err := b.Accept()
			if err != nil {
				t.Fatalf("%v; got %v, want both connections", err, got)
			}
			text := make([]byte, 1)
			if _, err := io.ReadFull(c, text); err != nil {
				t.Fatal(err)
			}
			got[text[0]] = true
		}
	})
}

// TestWritesTimeOutWhenPeerStalls: when the other side takes nothing, all who write are told so in time.
func TestWritesTimeOutWhenPeerStalls(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		x, y := net.Pipe()
		defer y.Close()
		a := tunnel.New(x, x, true, time.Second)
		var wg sync.WaitGroup
		for range 3 {
			wg.Go(func() {
				if _, err := a.Dial(); err == nil {
					t.Error("got a connection")
				}
			})
		}
		wg.Wait()
	})
}

// after returns why a tunnel ends in which b arrives.
func after(b []byte) error {
	x, y := net.Pipe()
	defer y.Close()
	t := tunnel.New(x, bytes.NewReader(b), false, time.Second)
	for {
		if _, err := t.Accept(); err != nil {
			return err
		}
	}
}

var malformed = []string{
	"\x00\x00\x00\x03\x01\x00\x00\x80\x01",                                     // data that is too long
	"\x00\x00\x00\x03\x01\x00\x00\x00\x00\x00\x00\x00\x03\x09\x00\x00\x00\x00", // an unknown kind
}

func TestMalformedFrames(t *testing.T) {
	for _, b := range malformed {
		if err := after([]byte(b)); !errors.As(err, new(*wire.MalformedError)) {
			t.Errorf("%q: got %v", b, err)
		}
	}
}

// FuzzFrames: whatever arrives, the tunnel goes on or ends. It neither panics nor hangs.
func FuzzFrames(f *testing.F) {
	f.Add([]byte("\x00\x00\x00\x03\x01\x00\x00\x00\x01x\x00\x00\x00\x03\x03\x00\x00\x00\x00"))
	for _, b := range malformed {
		f.Add([]byte(b))
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		if after(b) == nil {
			t.Error("got no error at the end")
		}
	})
}
