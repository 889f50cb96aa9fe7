package clusterd

import (
	"context"
	"testing"
)

// TestLeaveAfterTheEnd: a deferred Leave often has a context that has ended by then.
func TestLeaveAfterTheEnd(t *testing.T) {
	nodeTest(t, func(t *testing.T, c *cluster) {
		n := c.startAll("a:1", "b:1")[1]
		if err := n.Close(); err != nil {
			t.Fatal(err)
		}
		ended, cancel := context.WithCancel(t.Context())
		cancel()
		for range 50 {
			if err := n.Leave(ended); err != nil {
				t.Fatalf("Leave() = %v, want nil", err)
			}
		}
	})
}
