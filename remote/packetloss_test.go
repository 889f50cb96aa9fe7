package remote

import (
	"context"
	"net"
	"testing"
	"time"

	"github.com/pando-go/pando/remote/internal/tcp"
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
			for end := on.Add(tcp.HedgeInterval + urgentBackoff); time.Now().Before(end); time.Sleep(10 * time.Millisecond) {
				a.r.Post(Node{"b:1", 0}, "svc", nil)
			}
			if arrived, _ := got.take(); len(arrived) == 0 {
				t.Errorf("off for %v: nothing has arrived %v later", off, time.Since(on))
			}
		})
	}
}
