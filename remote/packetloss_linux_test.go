package remote

import (
	"context"
	"log/slog"
	"net"
	"sync"
	"testing"
	"time"

	"golang.org/x/sys/unix"
)

// deafening is a listener whose connections can be made to drop all packets.
type deafening struct {
	net.Listener
	mu    sync.Mutex
	conns []*net.TCPConn
}

func (l *deafening) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	if err == nil {
		l.mu.Lock()
		defer l.mu.Unlock()
		l.conns = append(l.conns, conn.(*net.TCPConn))
	}
	return conn, err
}

// deafen does that to those that there are, for good.
func (l *deafening) deafen(t *testing.T) {
	l.mu.Lock()
	defer l.mu.Unlock()
	dropAll := &unix.SockFprog{Len: 1, Filter: &unix.SockFilter{Code: unix.BPF_RET | unix.BPF_K}}
	for _, conn := range l.conns {
		raw, err := conn.SyscallConn()
		if err != nil {
			t.Fatal(err)
		}
		_ = raw.Control(func(fd uintptr) { // one that is closed hears nothing anyway
			err = unix.SetsockoptSockFprog(int(fd), unix.SOL_SOCKET, unix.SO_ATTACH_FILTER, dropAll)
		})
		if err != nil {
			t.Skipf("this system filters no packets: %v", err)
		}
	}
}

// TestPacketLossReplacesConnection: connections whose packets are lost are replaced without waiting for TCP or
// for AckTimeout, and what user lanes had under way arrives once, in order.
func TestPacketLossReplacesConnection(t *testing.T) {
	start := func(uid uint64) (*node, *deafening) {
		plain, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		ln := &deafening{Listener: plain}
		n := &node{fakeSystem: newFake("test", ln.Addr().String(), uid), t: t}
		if n.r, err = listen(n, ln, Config{AckTimeout: time.Hour, Expose: []string{"*"}, Logger: slog.New(slog.DiscardHandler)}); err != nil {
			t.Fatal(err)
		}
		t.Cleanup(n.close)
		return n, ln
	}
	a, _ := start(1)
	b, ln := start(2)
	heard := b.handle("svc")
	ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
	defer cancel()
	// await sends heartbeats until one of them and n messages have arrived.
	await := func(n int) {
		t.Helper()
		for beats := 0; beats == 0 || len(b.texts("box/x")) < n; time.Sleep(10 * time.Millisecond) {
			if ctx.Err() != nil {
				t.Fatalf("%d heartbeats and %d of %d messages have arrived", beats, len(b.texts("box/x")), n)
			}
			a.r.Post(b.node, "svc", nil)
			got, _ := heard.take()
			beats += len(got)
		}
	}
	a.tell(b.pid("box/x"), "1")
	await(1)
	ln.deafen(t)
	a.tell(b.pid("box/x"), "2", "3")
	await(3)
	wantTexts(t, "messages", b.texts("box/x"), "1", "2", "3")
}
