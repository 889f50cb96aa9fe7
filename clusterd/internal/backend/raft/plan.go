package raft

import (
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/internal/backend/raft/layout"
	"github.com/pando-go/pando/clusterd/internal/backend/raft/multiraft"
	"github.com/pando-go/pando/clusterd/internal/backend/raft/planner"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
)

// This file connects the planner to the cluster: it supplies the input, sends the plans, and passes
// received plans to the groups.

// placementsPerPacket is the maximum number of placements in one packet.
const placementsPerPacket = 512

// replan sends a plan if this node is the coordinator and one is due. It runs periodically.
func (dr *Driver) replan(now time.Time) {
	coordinator, ok := dr.membership.Coordinator()
	coordinates := ok && coordinator.ID == dr.self
	if !coordinates {
		dr.noPrimarySince = time.Time{}
		dr.planner.Resign()
	}
	if dr.machine == nil || !dr.node.MayAct() || dr.membership.shutdown {
		dr.planner.Suspend()
		return
	}
	if !coordinates || !dr.bootstrap.settled { // unsettled at the start of each view, which must not postpone Config.Rebuild
		return
	}
	dr.warnNoPrimary(now)
	if plan, due := dr.planner.Next(now, dr.situation()); due {
		dr.broadcastPlan(now, plan)
	}
}

// situation returns the planner's input.
func (dr *Driver) situation() planner.Situation {
	s := planner.Situation{HostSet: dr.membership.HostSet, View: dr.membership.view, SeenOrder: dr.seenOrder, NoPrimarySince: dr.noPrimarySince}
	s.Locate(dr.routes.All(), func(shard int) []uint64 { return layout.FirstMembers(dr.bootstrap.identity, shard) })
	return s
}

// broadcastPlan sends a plan to all hosts. A plan without placements goes only to the leaving hosts,
// which wait for a plan even if they have no replicas.
func (dr *Driver) broadcastPlan(now time.Time, plan multiraft.Plan) {
	chunks := slices.Collect(slices.Chunk(plan.Shards, placementsPerPacket))
	if len(chunks) == 0 {
		chunks = append(chunks, nil)
	}
	for _, chunk := range chunks {
		out := &durablepb.Plan{Number: plan.Number, Order: plan.View}
		for _, r := range chunk {
			out.Rows = append(out.Rows, &durablepb.PlanRow{Shard: r.Shard, Members: r.Members, Primary: r.Primary})
		}
		for _, h := range dr.membership.Hosts {
			if len(chunk) == 0 && !h.Leaving {
				continue
			}
			if h.ID == dr.self {
				dr.handlePlan(now, dr.membership.view, out)
			} else {
				dr.sendControl(h.Node, &durablepb.Packet{Body: &durablepb.Packet_Plan{Plan: out}})
			}
		}
	}
}

// handlePlan passes a plan to the groups and publishes its primaries.
func (dr *Driver) handlePlan(now time.Time, view uint64, in *durablepb.Plan) {
	out := multiraft.Plan{View: max(view, in.GetOrder()), Number: in.GetNumber()}
	for id := range dr.membership.ByID { // order: a set
		if dr.membership.Replaced(id) {
			out.Lost = append(out.Lost, id)
		}
	}
	for _, r := range in.GetRows() {
		out.Shards = append(out.Shards, multiraft.Placement{Shard: r.GetShard(), Members: r.GetMembers(), Primary: r.GetPrimary()})
	}
	dr.input(now, out)
	if out.View < dr.seenOrder {
		return
	}
	if out.View != dr.seenOrder { // a plan omits the shards of which the coordinator knows nothing yet
		for i := range dr.locals {
			dr.locals[i].planned = nil
		}
	}
	dr.seenView, dr.seenOrder = view, out.View
	for _, r := range out.Shards {
		if int(r.Shard) < len(dr.locals) {
			dr.locals[r.Shard].planned = r.Members
			dr.routes.SetPlannedPrimary(int(r.Shard), r.Primary)
		}
	}
}
