package durable

import (
	"slices"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/sharding/durable/internal/durablepb"
	"github.com/pando-go/pando/clusterd/sharding/internal/multiraft"
	"github.com/pando-go/pando/clusterd/slots"
)

// TestPlanStandsWhileItIsCarriedOut: a fourth node gets its replicas one by one. A
// look at half-made moves must not send others there, or take those back.
func TestPlanStandsWhileItIsCarriedOut(t *testing.T) {
	nodes := []slots.Node{"a", "b", "c", "d"}
	members := func(n int) planInput {
		c := planInput{complete: make([][]slots.Node, 64)}
		for _, node := range nodes[:n] {
			c.members = append(c.members, slots.Member{Node: node})
		}
		return c
	}
	current, known := make([][]slots.Node, 64), make([]bool, 64)
	for i := range current {
		current[i] = slices.Concat(nodes[i%3:3], nodes[:i%3])
		known[i] = true
	}
	var p planner
	p.assign(3, current, known, members(3))
	plan := p.assign(3, current, known, members(4))
	moves := 0
	for i := range current {
		if !slices.Contains(plan[i], "d") {
			continue
		}
		switch moves++; moves % 3 {
		case 0:
			current[i] = plan[i]
		case 1:
			current[i] = append(current[i], "d") // a replica comes before another one leaves
		}
	}
	if got := p.assign(3, current, known, members(4)); !slices.EqualFunc(got, plan, slices.Equal) {
		t.Errorf("planned again in the middle of a move: got\n%v, want\n%v", got, plan)
	}
	back := p.assign(3, current, known, members(3))
	for i, unit := range back {
		if slices.Contains(unit, "d") || len(unit) != 3 {
			t.Errorf("shard %d without the fourth node: got %v", i, unit)
		}
	}
	var young planner
	known[5] = false
	if young.assign(3, current, known, members(4)); young.units != nil {
		t.Error("a plan made without knowing all rows stands, want it made again")
	}
}

// TestNoNewCopyAtALostHost: a plan has kept a copy at a host that is gone, and the group has dropped
// that copy meanwhile, by the plan before. It would wait for ever for a new one to be filled.
func TestNoNewCopyAtALostHost(t *testing.T) {
	among := planInput{members: []slots.Member{{Node: "a"}, {Node: "b"}}, absent: []slots.Node{"c"}}
	current, known := [][]slots.Node{{"a", "b", "c"}}, []bool{true}
	var p planner
	for _, whole := range [][]slots.Node{{"a", "b", "c"}, {"a", "b"}} {
		among.complete = [][]slots.Node{whole}
		if got := p.assign(3, current, known, among); !slices.Equal(got[0], whole) {
			t.Errorf("got %v, want %v", got[0], whole)
		}
	}
}

// TestLeaverWaitsForItsRow: a coordinator that has just started knows no row of a shard without a
// primary, and plans nothing for it. What was planned before does not let a node leave: the group
// has lost another member, and needs it for a majority.
func TestLeaverWaitsForItsRow(t *testing.T) {
	sh := &shell{self: 3, locals: make([]localShard, 2)}
	sh.locals[0].role.Role, sh.rows = multiraft.Replica, []multiraft.Row{{Replicas: []uint64{1, 2, 3}}, {}}
	mine, other := &durablepb.PlanRow{Members: []uint64{1, 2, 3}}, &durablepb.PlanRow{Shard: 1, Members: []uint64{2, 4, 5}}
	sh.handlePlan(time.Now(), 1, &durablepb.Plan{Rows: []*durablepb.PlanRow{mine, other}})
	sh.handlePlan(time.Now(), 2, &durablepb.Plan{Rows: []*durablepb.PlanRow{other}})
	if sh.handedOver() {
		t.Error("it may go by the plan of an earlier view")
	}
	for _, row := range []*durablepb.PlanRow{mine, other} { // a plan may come in parts
		sh.handlePlan(time.Now(), 2, &durablepb.Plan{Number: 1, Rows: []*durablepb.PlanRow{row}})
	}
	if !sh.handedOver() {
		t.Error("it may not go though the plan keeps its place")
	}
}
