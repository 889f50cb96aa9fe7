package remote

import (
	"context"
	"errors"
	"net"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

// TestControlMessageArrivesSoonAfterPeerReboots: a control message arrives soon after a machine that was off is on again,
// whenever that is, although a dial that began before hears nothing of it.
func TestControlMessageArrivesSoonAfterPeerReboots(t *testing.T) {
	for off := time.Duration(0); off < 5*time.Second; off += 70 * time.Millisecond {
		bubble(t, func(c *cluster) {
			on := time.Now().Add(off)
			a := c.start("a:1", 1, func(cfg *Config) {
				dial := cfg.Dial
				cfg.Dial = func(ctx context.Context, address string) (net.Conn, error) {
					if time.Now().Before(on) {
						<-ctx.Done()
						return nil, ctx.Err()
					}
					return dial(ctx, address)
				}
			})
			got := c.start("b:1", 2).handle("svc")
			for end := on.Add(hedgeInterval + urgentBackoff); time.Now().Before(end); time.Sleep(10 * time.Millisecond) {
				a.r.Post(Node{"b:1", 0}, "svc", nil)
			}
			if arrived, _ := got.take(); len(arrived) == 0 {
				t.Errorf("off for %v: nothing has arrived %v later", off, time.Since(on))
			}
		})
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
		"slow link": {dial: func(ctx context.Context, _ int32) error { return after(ctx, 5*hedgeInterval) }},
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
			conn, err := dialHedged(t.Context(), "b:1", func(ctx context.Context, _ string) (net.Conn, error) {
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
