package placement

import (
	"fmt"
	"slices"
	"testing"

	"github.com/pando-go/pando/clusterd/internal/sharding/slotplan"
	"github.com/pando-go/pando/clusterd/slots"
	"github.com/pando-go/pando/seedjoin/member"
)

// rolling is a cluster whose members are replaced one by one.
type rolling struct {
	t     *testing.T
	view  View
	up    uint64
	now   [][]slots.Node
	moved []int // by slot: since the versions are mixed
}

// plan follows the plan of the present view.
func (r *rolling) plan() {
	r.t.Helper()
	next := slotplan.Planner{}.Plan(r.now, r.view.Hosts("room"))
	r.view.adjustForUpgrade("room", r.now, next)
	for slot := range next {
		if len(r.now[slot]) > 0 && next[slot][0] != r.now[slot][0] {
			r.moved[slot]++
		}
	}
	r.now = next
	if !r.view.hasMixedVersions() {
		r.moved = make([]int, slots.Count)
	}
	if most := slices.Max(r.moved); most > 1 {
		r.t.Errorf("a slot moves %d times while versions are mixed, want once at most", most)
	}
}

// shares is how many slots each member has.
func (r *rolling) shares() []int {
	list := make([]int, len(r.view.Members))
	for _, at := range r.now {
		i := slices.IndexFunc(r.view.Members, func(m Member) bool { return m.Address == string(at[0]) })
		list[i]++
	}
	return list
}

// Whether nodes are replaced by a newer version or go back to an older one: while versions
// are mixed each slot moves once at most, and what loses its home goes to the new ones.
func TestRollingUpgradeMovesEachSlotAtMostOnce(t *testing.T) {
	for _, n := range []int{2, 3, 7} {
		t.Run(fmt.Sprint(n, " nodes"), func(t *testing.T) {
			r := &rolling{t: t, now: make([][]slots.Node, slots.Count), moved: make([]int, slots.Count), up: uint64(n)}
			for i := range n {
				node := member.Node{Address: fmt.Sprintf("n%02d:1", i), UID: 1}
				r.view.Members = append(r.view.Members, Member{
					Node: node, Status: member.Up, Kinds: []string{"room"}, Version: "1", UpNumber: uint64(i + 1),
				})
			}
			r.plan()
			for _, version := range []string{"2", "1"} {
				for i := range r.view.Members {
					m := &r.view.Members[i]
					had, mixed := r.shares()[i], i > 0 && i < n-1
					before := r.now
					m.Status = member.Leaving
					r.plan()
					for slot, at := range r.now {
						if mixed && string(before[slot][0]) == m.Address && string(at[0]) > m.Address {
							t.Fatalf("node %d of %d leaves %d slots, and slot %d goes to %s, which is to be replaced", i, n, had, slot, at[0])
						}
					}
					r.up++
					m.Status, m.Version, m.UpNumber = member.Up, version, r.up
					r.plan()
				}
				if s := r.shares(); slices.Max(s)-slices.Min(s) > 1 {
					t.Errorf("after the roll to %s the members have %v slots, want even shares", version, s)
				}
			}
		})
	}
}
