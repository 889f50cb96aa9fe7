package remote

import (
	"sync/atomic"
	"testing"
	"time"
)

// TestSteadyTrafficIsAcknowledgedRarely, unless the sender's queue is small. After a pause a message
// is acknowledged soon again.
func TestSteadyTrafficIsAcknowledgedRarely(t *testing.T) {
	for name, tt := range map[string]struct {
		queue       int
		interval    time.Duration
		least, most int64
	}{
		"default":       {0, time.Millisecond, 20, 30},
		"moderate rate": {0, 7 * time.Millisecond, 20, 30},
		"small queue":   {5 << 20, time.Millisecond, 150, 210},
	} {
		t.Run(name, func(t *testing.T) {
			bubble(t, func(c *cluster) {
				var acks atomic.Int64
				a := c.start("a:1", 1, func(c *Config) {
					c.QueueBytes = tt.queue
					c.Dump = func(f Frame) {
						if f.Kind == "ack" && !f.Written {
							acks.Add(1)
						}
					}
				})
				b := c.start("b:1", 2)
				for range time.Second / tt.interval {
					a.tell(b.pid("box"), "x")
					time.Sleep(tt.interval)
				}
				time.Sleep(2 * steadyAckDelay)
				if n := acks.Swap(0); n < tt.least || n > tt.most {
					t.Errorf("got %d acknowledgements in a second, want %d to %d", n, tt.least, tt.most)
				}
				a.tell(b.pid("box"), "x")
				if time.Sleep(2 * ackDelay); acks.Load() != 1 {
					t.Errorf("got %d acknowledgements for a lone message, want 1", acks.Load())
				}
			})
		})
	}
}
