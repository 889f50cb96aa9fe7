package gossipstore

import (
	"slices"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/internal/gossipstore/spreadpb"
	"github.com/pando-go/pando/seedjoin/member"
)

// TestOwnedRowWaitsForViewWithItsOwner: a member gets a new member's row through a relay, before it has the
// view with that member. It refuses the row, so it must not count for All yet.
func TestOwnedRowWaitsForViewWithItsOwner(t *testing.T) {
	for seed := range uint64(12) { // the tree is random
		w := newWorld(seed, 4, rules{})
		w.play(5 * time.Second)
		owner, late := w.procs[0], w.procs[1]
		current := late.m.view
		late.m.view.Members = slices.DeleteFunc(slices.Clone(current.Members), func(n member.Node) bool { return n == owner.node })
		w.after(300*time.Millisecond, func() { late.m.view = current })

		confirmed := false
		owner.waits[1] = func() {
			confirmed = true
			if _, ok := late.m.Get("t", "k"); !ok {
				t.Errorf("seed %d: the row is confirmed at All, and a member lacks it", seed)
			}
		}
		owner.write(Write{Table: "t", Key: "k", Owned: true})
		owner.step(func(now time.Time) { owner.m.AwaitWrite(now, 1, "t", "k", All) })
		w.play(2 * time.Second)
		if !confirmed || w.err != nil {
			t.Errorf("seed %d: confirmed: %v, want true; error: %v", seed, confirmed, w.err)
		}
	}
}

// TestAllWaitsForViewThatAnotherMemberHas: a new member copies the tables from a peer while a writer still has
// the previous view. That peer's acknowledgement, direct or relayed, must not complete a write at All.
func TestAllWaitsForViewThatAnotherMemberHas(t *testing.T) {
	for seed := range uint64(12) {
		w := newWorld(seed, 5, rules{})
		w.play(5 * time.Second)
		writer, ahead, fresh := w.procs[0], w.procs[1], w.procs[4]
		next := w.view
		next.Number++
		for _, p := range w.procs[:4] {
			if p != ahead {
				p.m.view.Members = slices.DeleteFunc(slices.Clone(next.Members), func(n member.Node) bool { return n == fresh.node })
			}
		}
		w.view = next
		w.drops = func(from *proc, m *spreadpb.Packet) bool { return from == fresh && m.GetPull() != nil }
		for _, p := range []*proc{ahead, fresh} {
			p.m.SetView(p.time(), next)
		}

		confirmed := false
		writer.waits[1] = func() {
			confirmed = true
			if _, ok := fresh.m.Get("t", "k"); !ok {
				t.Errorf("seed %d: the row is confirmed at All, and the new member lacks it", seed)
			}
		}
		writer.write(Write{Table: "t", Key: "k", Owned: true})
		writer.step(func(now time.Time) { writer.m.AwaitWrite(now, 1, "t", "k", All) })
		w.play(3 * time.Second) // the others get the view meanwhile
		if !confirmed || w.err != nil {
			t.Errorf("seed %d: confirmed: %v, want true; error: %v", seed, confirmed, w.err)
		}
	}
}
