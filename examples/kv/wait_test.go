package main

import (
	"fmt"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/clustertest"
)

// TestWaitForManySlots: WAIT does not take a round trip for one slot after the other.
func TestWaitForManySlots(t *testing.T) {
	withNodes(t, 2, "async", true, func(k *clustertest.Kit, nodes []*testNode) {
		time.Sleep(time.Minute) // until no slot moves
		k.Slow(1, 2, 5*time.Millisecond)
		var sets []string
		for i := range 500 {
			sets = append(sets, fmt.Sprintf("set key%d 1", i))
		}
		nodes[0].ask(sets...)
		start := time.Now()
		if got := nodes[0].ask("wait 1 1000"); got != ":1\r\n" {
			t.Errorf("got %q after %v, want 1 replica", got, time.Since(start))
		}
	})
}
