package remote

import (
	"errors"
	"fmt"
	"testing"
	"time"
)

// Heartbeats share their connection with watches and stops, which come in bursts.
func TestControlDoesNotWaitForSystemMessages(t *testing.T) {
	bubble(t, func(c *cluster) {
		const burst = 40_000
		a, b := c.start("a:1", 1), c.start("b:1", 2, expose())
		got := b.handle("svc")
		c.Slow("a:1", "b:1", 100*time.Millisecond)
		for i := range burst {
			a.proto.Root.Stop(b.pid(fmt.Sprintf("session/%020d", i)))
		}
		time.Sleep(200 * time.Millisecond)
		a.r.Post(b.node, "svc", []byte("heartbeat"))
		time.Sleep(time.Second)
		posts, _ := got.take()
		wantTexts(t, "after a second", posts, "a:1#1 heartbeat")
		time.Sleep(3 * time.Second)
		if n := len(b.deads()); n != burst {
			t.Errorf("got %d stops, want %d", n, burst)
		}
	})
}

func TestControlTooLargeForReceiver(t *testing.T) {
	bubble(t, func(c *cluster) {
		a, b := c.start("a:1", 1), c.start("b:1", 2, func(c *Config) { c.MaxMessage = 100 << 10 })
		sent, got := a.handle("svc"), b.handle("svc")
		c.Slow("a:1", "b:1", time.Millisecond)
		a.r.Post(b.node, "svc", make([]byte, 900<<10))
		a.r.Post(b.node, "svc", []byte("heartbeat"))
		time.Sleep(time.Second)
		if _, failed := sent.take(); len(failed) != 1 || !errors.Is(failed[0], ErrTooLarge) {
			t.Errorf("got failures %v, want one ErrTooLarge", failed)
		}
		posts, _ := got.take()
		wantTexts(t, "at b", posts, "a:1#1 heartbeat")
	})
}
