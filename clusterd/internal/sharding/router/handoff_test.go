package router

import (
	"testing"
	"testing/synctest"

	"github.com/pando-go/pando/clusterd/internal/sharding/placement"
	"github.com/pando-go/pando/clusterd/internal/sharding/slotset"
	"github.com/pando-go/pando/clusterd/slots"
	"github.com/pando-go/pando/seedjoin/member"
)

// releaseEndings are the actions that can follow the release of all slots.
var releaseEndings = map[string]placement.Action{
	"Forward": placement.Forward{Kind: "counter", Slots: slotset.All()},
	"Drop":    placement.Drop{Kind: "counter", Slots: slotset.All()},
}

// releaseAndRegain gives up all slots, and runs them again.
func (a *alone) releaseAndRegain(ending placement.Action) {
	a.Apply(placement.Release{Kind: "counter", Slots: slotset.All()})
	a.Apply(ending)
	a.Apply(placement.Run{Kind: "counter", Slots: slotset.All()})
}

func BenchmarkMoveUnusedSlots(b *testing.B) {
	for name, ending := range releaseEndings {
		b.Run(name, func(b *testing.B) {
			a := newAlone(b, Options{}, 0)
			b.ReportAllocs()
			for b.Loop() {
				a.releaseAndRegain(ending)
			}
		})
	}
}

func TestMovingUnusedSlotsAllocatesNothingPerSlot(t *testing.T) {
	for name, ending := range releaseEndings {
		a := newAlone(t, Options{}, 0)
		if got := testing.AllocsPerRun(3, func() { a.releaseAndRegain(ending) }); got > 100 {
			t.Errorf("%s: %v allocations for %d slots, want at most 100", name, got, slots.Count)
		}
	}
}

func TestUnusedSlotReportsItsState(t *testing.T) {
	for name, ending := range releaseEndings {
		a := newAlone(t, Options{}, 0)
		release, run := placement.Release{Kind: "counter", Slots: slotset.All()}, placement.Run{Kind: "counter", Slots: slotset.All()}
		for i, step := range []struct {
			action        placement.Action
			local, moving bool
			held          int
		}{
			{release, false, true, 0},
			{run, true, false, slots.Count},
			{release, false, true, 0},
			{ending, false, false, 0},
			{run, true, false, slots.Count},
			{releaseEndings["Drop"], false, false, 0},
		} {
			a.Apply(step.action)
			local, moving := a.IsLocal("counter", 7)
			if held, _ := a.Count("counter"); local != step.local || moving != step.moving || held != step.held {
				t.Errorf("%s, step %d: local, moving, held = %t, %t, %d, want %t, %t, %d", name, i, local, moving, held, step.local, step.moving, step.held)
			}
		}
	}
}

func TestUnusedSlotBuffersMessagesInTransit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a := newAlone(t, Options{}, 0)
		want := func(when string, waiting int64, forwarded uint64) {
			t.Helper()
			synctest.Wait()
			if w, f := a.Waiting.Load(), a.Forwarded.Load(); w != waiting || f != forwarded {
				t.Errorf("%s: %d messages wait and %d were forwarded, want %d and %d", when, w, f, waiting, forwarded)
			}
		}
		a.Apply(placement.Release{Kind: "counter", Slots: slotset.All()})
		a.tell(1)
		a.Apply(placement.Route{Kind: "counter", Slots: slotset.All(), To: member.Node{Address: "there:1", UID: 2}, Epoch: 2})
		a.tell(2)
		want("in transit", 2, 0)
		a.Apply(releaseEndings["Forward"])
		a.tell(3)
		want("after the hand-off", 0, 3)
	})
}
