package router

import (
	"runtime"
	"testing"
	"testing/synctest"
	"unsafe"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/internal/sharding/placement"
	"github.com/pando-go/pando/clusterd/internal/sharding/slotset"
	"github.com/pando-go/pando/clusterd/internal/testsupport/race"
	"github.com/pando-go/pando/seedjoin/member"
)

// TestLongMailboxIsRequeuedInOneCopy counts the bytes that a move allocates. Slices that grow step by step take
// seconds for millions of messages, which delays the node's heartbeats.
func TestLongMailboxIsRequeuedInOneCopy(t *testing.T) {
	if race.Enabled {
		t.Skip("slices.Grow allocates twice under the race detector")
	}
	const queued = 200_000
	synctest.Test(t, func(t *testing.T) {
		a, unblock := newAlone(t, Options{}, 0), make(chan struct{})
		blocked := actor.Func(func(*actor.Context[int], int) error { <-unblock; return nil })
		Host(a.Tokens, actor.NewKind("blocked", func(string) actor.Behavior[int] { return blocked() }), Options{})
		a.Apply(placement.Route{Kind: "blocked", Slots: slotset.All(), To: member.Node{Address: "here:1", UID: 1}, Epoch: 1})
		a.Apply(placement.Run{Kind: "blocked", Slots: slotset.All()})
		to := target{kind: "blocked", id: "busy"}
		a.route(to, 0)
		synctest.Wait()
		for range queued {
			a.route(to, 1)
		}

		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		a.Apply(placement.Release{Kind: "blocked", Slots: slotset.All()})
		synctest.Wait()
		close(unblock)
		<-a.closed
		runtime.ReadMemStats(&after)

		if got := a.Waiting.Load(); got != queued {
			t.Errorf("%d messages wait for the new home, want %d", got, queued)
		}
		oneCopy := queued * uint64(unsafe.Sizeof(bufferedMessage{}))
		if got := after.TotalAlloc - before.TotalAlloc; got > 3*oneCopy {
			t.Errorf("the move allocated %d bytes, want at most three times the %d bytes of one copy", got, oneCopy)
		}
	})
}
