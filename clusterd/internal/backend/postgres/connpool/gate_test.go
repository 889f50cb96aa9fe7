package connpool

import (
	"context"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
)

func TestGateKeepsConnectionForWrites(t *testing.T) {
	for size := 3; size <= 9; size++ {
		synctest.Test(t, func(t *testing.T) {
			g := &gate{size: size}
			for _, class := range []Class{Sink, Read} {
				for range size {
					go g.enter(t.Context(), class)
				}
				synctest.Wait()
			}
			if sinks, reads := g.inUse[Sink], g.inUse[Read]; sinks != size/2 || reads < 1 || reads > size/2 || g.total == size {
				t.Errorf("of %d connections, sinks have %d and reads %d", size, sinks, reads)
			}
		})
	}
}

func TestGateOfOnePrefersWritesAndStarvesNobody(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := &gate{size: 1}
		g.enter(t.Context(), Read)
		var order []Class
		for _, class := range []Class{Sink, Read, Read, Write, Write, Write, Write, Write, Lease} {
			go func() {
				g.enter(t.Context(), class)
				order = append(order, class)
				g.leave(class)
			}()
		}
		synctest.Wait()
		g.leave(Read)
		synctest.Wait()
		if want := []Class{Lease, Write, Write, Write, Read, Sink, Write, Write, Read}; !slices.Equal(order, want) {
			t.Errorf("got the order %v, want %v", order, want)
		}
	})
}

func TestGateLosesNoConnectionToCancelledWaits(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	g := &gate{size: 2}
	var all sync.WaitGroup
	for i := range Class(1000) {
		all.Go(func() {
			if g.enter(ctx, i%classes) == nil {
				g.leave(i % classes)
			}
		})
	}
	if all.Wait(); g.total != 0 || g.next() != classes {
		t.Errorf("connections in use: got %v, want none and no waiter", g.inUse)
	}
}
