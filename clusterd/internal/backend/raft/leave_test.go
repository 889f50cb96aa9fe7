package raft

import (
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/internal/backend/raft/multiraft"
	"github.com/pando-go/pando/clusterd/internal/backend/raft/planner"
	"github.com/pando-go/pando/clusterd/internal/backend/raft/routes"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
)

// TestLeaverWaitsForItsPlacement: a coordinator that has just started knows no route of a shard without a
// primary, and plans nothing for it. What was planned before does not let a node leave: the group
// has lost another member, and needs it for a majority.
func TestLeaverWaitsForItsPlacement(t *testing.T) {
	dr := &Driver{self: 3, locals: make([]localShard, 2), routes: routes.New(2)}
	dr.membership.Hosts = []planner.Host{{ID: 1}, {ID: 2}, {ID: 3, Leaving: true}}
	dr.locals[0].primary.RoleChanged(multiraft.RoleChange{Role: multiraft.Replica})
	dr.setRoute(multiraft.Route{Index: 1, Replicas: []uint64{1, 2, 3}})
	mine, other := &durablepb.PlanRow{Members: []uint64{1, 2, 3}}, &durablepb.PlanRow{Shard: 1, Members: []uint64{2, 4, 5}}
	dr.handlePlan(time.Now(), 1, &durablepb.Plan{Rows: []*durablepb.PlanRow{mine, other}})
	dr.handlePlan(time.Now(), 2, &durablepb.Plan{Rows: []*durablepb.PlanRow{other}})
	if dr.handedOver() {
		t.Error("it may go by the plan of an earlier view")
	}
	for _, placement := range []*durablepb.PlanRow{mine, other} { // a plan may come in parts
		dr.handlePlan(time.Now(), 2, &durablepb.Plan{Number: 1, Rows: []*durablepb.PlanRow{placement}})
	}
	if !dr.handedOver() {
		t.Error("it may not go though the plan keeps its place")
	}
}
