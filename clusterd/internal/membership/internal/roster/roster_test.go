package roster

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/pando-go/pando/clusterd/internal/membership/gossip"
	"github.com/pando-go/pando/clusterd/internal/membership/memberstate"
	"github.com/pando-go/pando/seedjoin/member"
)

// place is what the view and the facts have of one address.
type place struct {
	entry     uint64 // UID of the member in the view; 0 = none
	tombstone uint64 // UID of the tombstone in the view; 0 = none
	record    uint64 // UID of the record; 0 = none
	dead      bool   // the record says that it was removed
}

// wantUID is Resolve in plain words: the newest incarnation that lives and that the view does not
// know to be gone.
func (p place) wantUID() uint64 {
	newest, dead := p.entry, false
	if p.record >= newest {
		newest, dead = p.record, p.dead
	}
	if dead || newest <= p.tombstone {
		return 0
	}
	return newest
}

// TestResolve checks every kind of place, alone and in one roster, against the plain rule.
func TestResolve(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	for round := range 500 {
		v, facts, want := &memberstate.View{Number: 1}, &gossip.Table{}, map[string]uint64{}
		for i := range 12 {
			p := place{record: r.Uint64N(4), dead: r.IntN(3) == 0}
			if r.IntN(2) == 0 {
				p.entry = r.Uint64N(4)
			} else {
				p.tombstone = r.Uint64N(4)
			}
			n := member.Node{Address: fmt.Sprintf("h%02d:1", i)}
			if n.UID = p.entry; n.UID != 0 {
				v.Members = append(v.Members, member.Entry{Node: n, Status: member.Up})
			}
			if n.UID = p.tombstone; n.UID != 0 {
				v.Removed = append(v.Removed, memberstate.Tombstone{Node: n, View: 1})
			}
			if n.UID = p.record; n.UID != 0 {
				f := &memberstate.Record{Node: n}
				if p.dead {
					f.Removed, f.Wanted = 1, member.CauseDown
				}
				facts.MergeRecord(f)
			}
			if uid := p.wantUID(); uid != 0 {
				want[n.Address] = uid
			}
			n.UID = want[n.Address]
			if got, _ := (Roster{v, facts}).At(n.Address); got.UID != n.UID {
				t.Fatalf("round %d: %+v: got UID %d, want %d", round, p, got.UID, n.UID)
			}
		}
		last, count := "", 0
		for n := range (Roster{v, facts}).All() {
			if count++; n.Address <= last || want[n.Address] != n.UID {
				t.Fatalf("round %d: got %v after %s, want UID %d", round, n, last, want[n.Address])
			}
			last = n.Address
		}
		if count != len(want) {
			t.Fatalf("round %d: got %d, want %d", round, count, len(want))
		}
	}
}

// TestChangesPending: a roster at rest has nobody on the way in or out, and each thing that somebody
// wants makes it busy.
func TestChangesPending(t *testing.T) {
	n := member.Node{Address: "a:1", UID: 1}
	v := &memberstate.View{Number: 1, Members: []member.Entry{{Node: n, Status: member.Up}}}
	for _, c := range []struct {
		name   string
		change func(*memberstate.Record)
		busy   bool
	}{
		{"rest", func(*memberstate.Record) {}, false},
		{"leaving", func(r *memberstate.Record) { r.Own.Leaving = true }, true},
		{"wanted out", func(r *memberstate.Record) { r.Wanted = member.CauseDown }, true},
		{"shutdown", func(r *memberstate.Record) { r.Own.Halt = true }, true},
		{"another zone", func(r *memberstate.Record) { r.Own.Info.Zone = "b" }, true},
		{"another version", func(r *memberstate.Record) { r.Own.Info.Version = "2" }, false},
		{"no vote wanted", func(r *memberstate.Record) { r.Own.Info.NonVoting = true }, true},
		{"joins", func(r *memberstate.Record) { r.Address = "b:1" }, true},
		{"another process", func(r *memberstate.Record) { r.UID = 2 }, true},
	} {
		r, facts := &memberstate.Record{Node: n}, &gossip.Table{}
		c.change(r)
		facts.MergeRecord(r)
		if got := (Roster{v, facts}).ChangesPending(); got != c.busy {
			t.Errorf("%s: got busy %t, want %t", c.name, got, c.busy)
		}
	}
}
