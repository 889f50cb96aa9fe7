package raft

import (
	"cmp"
	"time"

	"github.com/pando-go/pando/clusterd/internal/backend/raft/layout"
	"github.com/pando-go/pando/clusterd/internal/backend/raft/multiraft"
	"github.com/pando-go/pando/clusterd/internal/backend/raft/routes"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/primitives/tickgrid"
	"github.com/pando-go/pando/seedjoin/member"
)

// This file exchanges routes with the other nodes, and passes them to the router. The released messages
// and package durable call a route a row.

// routeBroadcastInterval is how often a primary repeats its routes for the nodes that have missed them.
const routeBroadcastInterval = 2 * time.Second

// Describe returns what this node knows of a shard. It may be called from any goroutine.
func (dr *Driver) Describe(shard int) routes.Description {
	d := dr.routes.Describe(time.Now(), shard)
	d.First, d.Last = dr.firstSlot(shard), dr.firstSlot(shard)+uint16(dr.span()-1)
	return d
}

// mergeRoutes adds routes to the table, and broadcasts the changed ones if they are this node's own. It
// returns the table's routes that are newer.
func (dr *Driver) mergeRoutes(now time.Time, list []multiraft.Route, own bool) []multiraft.Route {
	changed, newer := dr.routes.Merge(now, list, own)
	for _, r := range changed {
		if !r.HandedOver {
			dr.groups.NoteFailover(int(r.Shard), r.Epoch)
		}
		dr.updateRoute(int(r.Shard))
	}
	if own {
		dr.broadcastRoutes(changed)
	}
	return newer
}

// handleRoutes merges another node's routes, and answers stale ones with the newer epochs. A primary that
// was restored from old copies must advance beyond those, or this node would ignore its routes.
func (dr *Driver) handleRoutes(now time.Time, from member.Node, in *durablepb.Rows) {
	if in.GetReplaceLeavers() && !dr.planner.ReplacesLeavers() {
		dr.planner.ReplaceLeavers()
		dr.nextPeriodic = now
	}
	for _, r := range in.GetNewer() {
		dr.input(now, multiraft.KnownTerm{Shard: r.GetShard(), Term: r.GetEpoch()})
	}
	var newer []*durablepb.Row
	for _, r := range dr.mergeRoutes(now, decodeRoutes(in), false) {
		newer = append(newer, &durablepb.Row{Shard: r.Shard, Epoch: r.Epoch})
	}
	if len(newer) > 0 {
		dr.sendControl(from, &durablepb.Packet{Body: &durablepb.Packet_Rows{Rows: &durablepb.Rows{Newer: newer}}})
	}
}

// decodeRoutes skips routes with implausibly many replicas.
func decodeRoutes(in *durablepb.Rows) []multiraft.Route {
	list := make([]multiraft.Route, 0, len(in.GetRows()))
	for _, r := range in.GetRows() {
		if len(r.GetReplicas())+len(r.GetLearners()) > 64 {
			continue
		}
		route := multiraft.Route{Shard: r.GetShard(), Epoch: r.GetEpoch(), Index: r.GetIndex(), Replicas: r.GetReplicas(), Learners: r.GetLearners(), HandedOver: r.GetHandedOver()}
		if !r.GetVacant() {
			route.Primary = r.GetPrimary()
		}
		list = append(list, route)
	}
	return list
}

// forgetRoutes drops the routes whose primary is a foreign store, or all routes if id is 0. Their epochs
// belong to another cluster's groups, and may be far higher than this cluster's.
func (dr *Driver) forgetRoutes(id uint64) {
	for shard := range dr.locals {
		if id != 0 && dr.routes.Route(shard).Primary != id {
			continue
		}
		l := &dr.locals[shard]
		dr.routes.Forget(shard, l.primary.Leads() || dr.cfg.Standby && l.primary.Role().Primary == dr.self)
		if l.primary.Serving() {
			dr.groups.SetPrimary(shard, dr.memberOf(dr.self), l.primary.Role().Term, l.runner)
		} else {
			dr.updateRoute(shard)
		}
	}
}

// broadcastRoutes sends routes to all members.
func (dr *Driver) broadcastRoutes(list []multiraft.Route) {
	if len(list) == 0 {
		return
	}
	out := &durablepb.Rows{ReplaceLeavers: dr.replacesLeavers}
	for _, r := range list {
		out.Rows = append(out.Rows, &durablepb.Row{
			Shard: r.Shard, Epoch: r.Epoch, Index: r.Index, Replicas: r.Replicas, Learners: r.Learners,
			Primary: cmp.Or(r.Primary, dr.self), Vacant: r.Primary == 0, HandedOver: r.HandedOver,
		})
	}
	for _, m := range dr.membership.members {
		dr.sendControl(m, &durablepb.Packet{Body: &durablepb.Packet_Rows{Rows: out}})
	}
}

func (dr *Driver) rebroadcastIfDue(now time.Time) {
	if now.Before(dr.nextRouteBroadcast) {
		return
	}
	dr.nextRouteBroadcast = tickgrid.Next(now, routeBroadcastInterval)
	dr.broadcastOwnRoutes()
	if dr.status.Fault == layout.ErrForeignStore {
		dr.broadcastForeign()
	}
}

func (dr *Driver) broadcastOwnRoutes() {
	var own []multiraft.Route
	for shard := range dr.locals {
		if dr.locals[shard].primary.Leads() || dr.cfg.Standby && dr.routes.IssuedHere(shard) {
			own = append(own, dr.routes.Route(shard))
		}
	}
	dr.broadcastRoutes(own)
}

// updateRoute directs a shard's messages to its primary, unless this node runs the shard and knows of no
// later epoch.
func (dr *Driver) updateRoute(shard int) {
	p := &dr.locals[shard].primary
	epoch, id := dr.routes.Resolve(shard, p.Role())
	if p.Running() && epoch == p.Role().Term {
		return
	}
	if p.Running() && dr.diskStalled() { // the group receives no packets, so it cannot report the end of the term
		dr.perform(shard, p.Abort())
	}
	if now := time.Now(); p.Serving() && dr.machine != nil && !dr.machine.CanServe(uint32(shard), now) {
		dr.drainRun(now, shard) // the route has overtaken the new role, and messages must not overtake the run's
	}
	to, target := dr.memberOf(id), id
	switch {
	case dr.isSelf(id):
		to, target = member.Node{}, 0
	case dr.membership.ByID[id].Standby:
		target = 0
	}
	dr.routes.SetTarget(shard, target)
	dr.routes.SetReachable(shard, dr.membership.present[to.Address])
	dr.groups.SetPrimary(shard, to, epoch, nil)
}
