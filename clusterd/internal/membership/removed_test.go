package membership

import (
	"errors"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/internal/membership/memberstate"
	"github.com/pando-go/pando/seedjoin/member"
)

// c is removed while it is cut off. The one that it can reach afterwards came
// later: c does not know it, nor it c.
func TestSyncTellsWhoWasRemoved(t *testing.T) {
	for name, pruned := range map[string]bool{"by its tombstone": false, "by a view, the tombstone pruned": true} {
		t.Run(name, func(t *testing.T) {
			p := newPump(t, 31)
			p.cluster("a", "b", "c")
			p.cut("ab", "c")
			p.run(10 * time.Second)
			p.join("d", "a")
			p.wantUp(5*time.Second, "a", "b", "d")
			c, d := p.get("c"), p.get("d")
			if pruned {
				p.forget(c.self, "a", "b", "d")
			}
			p.run(5 * time.Second)
			if c.removed {
				t.Fatal("c knows that it was removed, and nobody told it")
			}
			p.must("c", SyncWith{Node: d.self})
			p.run(100 * time.Millisecond)
			if got := told[engine.SelfRemoved](c); len(got) != 1 || got[0].Cause != "unreachable" {
				t.Errorf("got %v, want c to know that it was removed", got)
			}
			p.wantUp(time.Second, "a", "b", "d")
		})
	}
}

// forget drops every trace of n at some nodes, as pruning does after a day.
func (p *pump) forget(n member.Node, names ...string) {
	v := *p.get(names[0]).views.Decided
	v.Removed = nil
	p.decided[v.Number] = &v
	for _, name := range names {
		e := p.get(name).Engine
		e.views.Decided, e.views.Acked, e.views.Active = &v, &v, &v
		e.table.DropRecord(n.Address)
	}
}

func TestAbandon(t *testing.T) {
	p := newPump(t, 33)
	p.cluster("a", "b")
	p.must("b", Abandon{})
	p.run(time.Second)
	if got := told[engine.SelfRemoved](p.get("b")); len(got) != 1 || got[0].Cause != "cluster lost" {
		t.Errorf("got %v, want the end", got)
	}
	if err := p.try("b", Abandon{}); !errors.Is(err, ErrRemoved) {
		t.Errorf("got %v after the end, want %v", err, ErrRemoved)
	}
}

func TestSyncAndAbandonRefused(t *testing.T) {
	p := newPump(t, 34)
	p.start("a")
	someone := member.Node{Address: "b:1", UID: 5}
	for _, in := range []Input{SyncWith{Node: someone}, Abandon{}} {
		if err := p.try("a", in); !errors.Is(err, ErrNotMember) {
			t.Errorf("%T before the join: got %v, want %v", in, err, ErrNotMember)
		}
	}
	p = newPump(t, 35)
	p.form("a")
	if err := p.try("a", SyncWith{Node: member.Node{Address: "b:1"}}); !errors.Is(err, ErrMalformed) {
		t.Errorf("sync with nobody: got %v, want %v", err, ErrMalformed)
	}
}

// A removal travels by gossip, too, and may overtake the views: b hears that c, which is
// joining, was removed two views on, and must not take c off its list to put it back with
// the view that has c Up.
func TestRemovalIsLearntWithItsView(t *testing.T) {
	p := newPump(t, 32)
	p.cluster("a", "b")
	p.join("c", "a")
	a, b, c := p.get("a"), p.get("b"), p.get("c").self
	p.until(time.Second, "c joining at b", func() bool { return b.table.Record(c.Address) != nil })
	later := b.views.Decided.Number + 2
	p.must("b", &Message{From: a.self, To: b.self, Identity: a.id, Body: &Delta{
		View: later, Records: []*memberstate.Record{{Node: c, Wanted: member.CauseDown, Removed: later}},
	}})
	p.wantUp(5*time.Second, "a", "b", "c")
	for _, e := range told[engine.MemberChanged](b) {
		if e.Member.Status == member.Removed {
			t.Errorf("b tells that %v was removed, which is Up", e.Member.Node)
		}
	}
}

// The record of a later incarnation waits for the view that removes the earlier one. Otherwise a view that
// still lists the member could become active after users have seen it go.
func TestSuccessorWaitsForTheViewOfTheRemoval(t *testing.T) {
	p := newPump(t, 32)
	p.cluster("a", "b", "c")
	a, old := p.get("a"), p.get("c").self
	successor := member.Node{Address: old.Address, UID: old.UID + 1}
	a.mergeRecord(&memberstate.Record{Node: successor, Accepted: a.views.Decided.Number + 2})
	if got := a.table.Record(old.Address).Node; got != old {
		t.Errorf("got the record of %s, want that of %s", got, old)
	}
}
