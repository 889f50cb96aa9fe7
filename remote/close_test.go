package remote

import (
	"context"
	"sync"
	"testing"
	"time"
)

// Actors go on sending while their node closes, so some message is always unacknowledged.
func TestCloseUnderSteadyTraffic(t *testing.T) {
	bubble(t, func(c *cluster) {
		a, b := c.start("a:1", 1), c.start("b:1", 2)
		c.Slow("a:1", "b:1", 20*time.Millisecond)
		ctx, cancel := context.WithTimeout(c.t.Context(), 3*time.Second)
		defer cancel()
		var sender sync.WaitGroup
		sent := 0
		sender.Go(func() {
			for ; ctx.Err() == nil; sent++ {
				a.tell(b.pid("box/1"), "x")
				time.Sleep(10 * time.Millisecond)
			}
		})
		time.Sleep(time.Second)
		if err := a.r.Close(ctx); err != nil {
			t.Error(err)
		}
		sender.Wait()
		if got, dead := len(b.mails()), len(a.deads()); got+dead != sent {
			t.Errorf("got %d messages and %d dead letters, want %d in all", got, dead, sent)
		}
	})
}
