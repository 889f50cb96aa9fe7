package remote

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

// The receiver gathers only so many bytes at a time. Smaller transfers must not take all room
// that becomes free.
func TestLargeMessageAmongSmallerOnes(t *testing.T) {
	bubble(t, func(c *cluster) {
		config := func(c *Config) { c.UserLanes, c.MaxMessage = 1, 1<<20 }
		a, b := c.start("a:1", 1, config), c.start("b:1", 2, config)
		c.Slow("a:1", "b:1", 10*time.Millisecond)
		var arrived atomic.Bool
		b.sink = func(m mail) {
			if m.id == "large" {
				arrived.Store(true)
			} else if !arrived.Load() {
				a.tell(b.pid(m.id), m.msg)
			}
		}
		for i := range 16 {
			a.tell(b.pid(fmt.Sprint(i)), strings.Repeat("x", (200+20*i)<<10))
		}
		time.Sleep(time.Second)
		a.tell(b.pid("large"), make([]byte, 1<<20))
		time.Sleep(5 * time.Second)
		if !arrived.Load() {
			t.Errorf("the large message has not arrived, but %d others have", b.r.Stats().Received)
		}
	})
}

// TestLargeSendAmongSmallerOnes: these must not take all quota that becomes free.
func TestLargeSendAmongSmallerOnes(t *testing.T) {
	bubble(t, func(c *cluster) {
		config := func(c *Config) { c.UserLanes, c.MaxMessage, c.QueueBytes = 1, 1<<20, 2<<20 }
		a, b := c.start("a:1", 1, config), c.start("b:1", 2, config)
		b.sink = func(mail) {}
		c.Slow("a:1", "b:1", 10*time.Millisecond)
		var senders sync.WaitGroup
		defer senders.Wait()
		ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
		defer cancel()
		route := a.r.ensurePeer("b:1").route
		for i := range 60 {
			senders.Go(func() {
				m := strings.Repeat("x", (70+i)<<10)
				for ctx.Err() == nil && route.SendWait(ctx, b.pid(fmt.Sprint(i)), m) == nil {
				}
			})
		}
		time.Sleep(time.Second)
		errs := make(chan error, 3) // more than fit, so some wait for room
		for range cap(errs) {
			senders.Go(func() { errs <- route.SendWait(ctx, b.pid("large"), make([]byte, 1<<20)) })
		}
		for range cap(errs) {
			if err := <-errs; err != nil {
				t.Error(err)
			}
		}
	})
}
