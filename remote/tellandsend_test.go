package remote

import (
	"context"
	"net"
	"sync"
	"testing"
	"time"
)

// slowConn writes at 125 MB/s: a link of 1 Gb/s.
type slowConn struct{ net.Conn }

func (c slowConn) Write(b []byte) (int, error) {
	time.Sleep(time.Duration(len(b)) * 8 * time.Nanosecond)
	return c.Conn.Write(b)
}

// TestSendLeavesQueueSpaceForTell: a goroutine that sends as fast as it may, and waits, leaves room for
// those who cannot wait.
func TestSendLeavesQueueSpaceForTell(t *testing.T) {
	bubble(t, func(c *cluster) {
		dial := c.Dialer("a:1")
		a := c.start("a:1", 1, func(cfg *Config) {
			cfg.Dial = func(ctx context.Context, address string) (net.Conn, error) {
				conn, err := dial(ctx, address)
				if err != nil {
					return nil, err
				}
				return slowConn{conn}, nil
			}
		})
		b := c.start("b:1", 2)
		a.tell(b.pid("box/1"), "first")
		time.Sleep(time.Second)
		ctx, cancel := context.WithCancel(c.t.Context())
		var sender sync.WaitGroup
		sender.Go(func() {
			for text := string(make([]byte, 1000)); ctx.Err() == nil; {
				if a.r.ensurePeer("b:1").route.SendWait(ctx, b.pid("box/1"), text) != nil {
					return
				}
			}
		})
		time.Sleep(200 * time.Millisecond)
		const told = 200
		for range told {
			a.tell(b.pid("box/1"), make([]byte, 1000))
			time.Sleep(time.Millisecond)
		}
		cancel()
		sender.Wait()
		time.Sleep(3 * time.Second)
		if dead := a.deads(); len(dead) > 0 {
			t.Errorf("%d of %d messages beside the stream are dead letters: %v", len(dead), told, dead[0].Reason)
		}
	})
}
