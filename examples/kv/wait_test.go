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

// TestWaitWithoutNewWrites: a pool may send WAIT on any connection, and a client may repeat it.
func TestWaitWithoutNewWrites(t *testing.T) {
	for _, write := range []string{"set foo 2", "flushall"} {
		withNodes(t, 2, "async", false, func(k *clustertest.Kit, nodes []*testNode) {
			time.Sleep(time.Minute) // until no slot moves
			x := nodes[0]
			if _, here := x.backend.owner(slotOfKey([]byte("foo"))); !here {
				x = nodes[1]
			}
			expect := func(want string, commands ...string) {
				if got := x.ask(commands...); got != want {
					t.Errorf("%q: got %q, want %q", commands, got, want)
				}
			}
			expect(":1\r\n", "wait 1 100")
			expect("+OK\r\n:1\r\n:1\r\n", "set foo 1", "wait 1 100", "wait 1 100")
			x.wrote = nil // as on a new connection
			k.Slow(1, 2, 50*time.Millisecond)
			expect("+OK\r\n:0\r\n:0\r\n:1\r\n", write, "wait 1 5", "wait 1 5", "wait 1 1000")
		})
	}
}
