package tcp

import (
	"context"
	"errors"
	"net"
	"os"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"
)

// TestDialIsRefusedOnlyIfAllAddressesRefuse: one address that is refused does not speak for another that is silent.
func TestDialIsRefusedOnlyIfAllAddressesRefuse(t *testing.T) {
	refused := &net.OpError{Op: "dial", Err: os.NewSyscallError("connect", syscall.ECONNREFUSED)}
	unreachable := &net.OpError{Op: "dial", Err: os.NewSyscallError("connect", syscall.ENETUNREACH)}
	answers := map[string]error{
		"[::1]:1": refused, "[fd00::2]:1": unreachable, "[fd00::3]:1": os.ErrDeadlineExceeded,
		"10.0.0.2:1": os.ErrDeadlineExceeded, "10.0.0.3:1": refused, "10.0.0.4:1": unreachable,
	}
	for _, c := range []struct {
		addresses []string
		nobody    bool
	}{
		{[]string{"[::1]:1", "10.0.0.2:1"}, false},
		{[]string{"10.0.0.2:1", "[::1]:1"}, false},
		{[]string{"[::1]:1", "10.0.0.4:1"}, false},
		{[]string{"[fd00::3]:1", "10.0.0.3:1"}, false},
		{[]string{"[::1]:1", "10.0.0.3:1"}, true},
		{[]string{"10.0.0.3:1", "[fd00::2]:1"}, true}, // this machine has no IPv6
	} {
		_, err := dialEach(refused, c.addresses, func(at string) (net.Conn, error) { return nil, answers[at] })
		if IsNobody(err) != c.nobody {
			t.Errorf("%v: got %v, want that nobody listens: %t", c.addresses, err, c.nobody)
		}
	}
}

type countedClose struct {
	net.Conn
	open *atomic.Int32
}

func (c countedClose) Close() error { c.open.Add(-1); return nil }

// TestDialHedged: a slow link gets its connection, the first try tells why there is none, and no
// second connection stays open.
func TestDialHedged(t *testing.T) {
	errFirst := errors.New("of the first try")
	after := func(ctx context.Context, d time.Duration) error {
		select {
		case <-time.After(d):
			return nil
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	for name, c := range map[string]struct {
		dial func(ctx context.Context, try int32) error
		want error
	}{
		"slow link": {dial: func(ctx context.Context, _ int32) error { return after(ctx, 5*HedgeInterval) }},
		"both open": {dial: func(ctx context.Context, try int32) error {
			if try == 1 {
				<-ctx.Done()
			}
			return nil
		}},
		"short tries fail": {want: errFirst, dial: func(ctx context.Context, try int32) error {
			if try == 1 {
				return errors.Join(errFirst, after(ctx, time.Second))
			}
			return errors.New("of another")
		}},
	} {
		synctest.Test(t, func(t *testing.T) {
			var tries, open atomic.Int32
			conn, err := DialHedged(t.Context(), "b:1", func(ctx context.Context, _ string) (net.Conn, error) {
				if err := c.dial(ctx, tries.Add(1)); err != nil {
					return nil, err
				}
				open.Add(1)
				return countedClose{open: &open}, nil
			})
			if !errors.Is(err, c.want) {
				t.Fatalf("%s: got %v, want %v", name, err, c.want)
			}
			if err == nil {
				conn.Close()
			}
			if n := open.Load(); n != 0 || tries.Load() < 2 {
				t.Errorf("%s: %d connections of %d tries stay open", name, n, tries.Load())
			}
		})
	}
}
