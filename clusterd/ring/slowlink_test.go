package ring_test

import (
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/clusterd/ring"
)

// sent is how many bytes all nodes have sent.
func (k kit) sent() (n int) {
	for i := range k.Len() {
		n += int(k.Node(i + 1).TransportStats().SentBytes)
	}
	return n
}

// TestWritesOnSlowLinks: writes that wait for their turn on a link of 10 Mbit/s are not sent again.
func TestWritesOnSlowLinks(t *testing.T) {
	run(t, 3, inMemory, func(k kit) {
		k.put(1, "formed", "yes", ring.All)
		k.Slow(1, 2, 50*time.Millisecond)
		k.Slow(1, 3, 50*time.Millisecond)
		const writes, size = 32, 100 << 10
		before := k.sent()
		var users sync.WaitGroup
		for i := range writes {
			users.Go(func() { k.put(1, fmt.Sprint(i), strings.Repeat("x", size)) })
		}
		users.Wait()
		k.put(1, "next", "small")
		if times := float64(k.sent()-before) / (2 * writes * size); times > 1.5 {
			t.Errorf("each copy was sent the values %.1f times", times)
		}
	})
}

// TestJoinBehindASlowLink: a node is filled also where one value takes three seconds to get there.
func TestJoinBehindASlowLink(t *testing.T) {
	longtest.OrRace(t)
	run(t, 3, inMemory, func(k kit) {
		for i := range 4 {
			k.put(1, fmt.Sprint(i), strings.Repeat("x", 900<<10), ring.All)
		}
		far := k.Begin()
		for near := 1; near <= 3; near++ {
			k.Slow(near, far, 200*time.Millisecond)
		}
		time.Sleep(time.Minute)
		if s, err := ring.StatusOf(k.Node(far)); s.Entries == 0 || s.Filling > 0 || err != nil {
			t.Errorf("after a minute: got %+v, %v, want a node that is filled", s, err)
		}
	})
}
