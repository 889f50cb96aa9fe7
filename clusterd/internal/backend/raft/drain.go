package raft

import (
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/internal/backend/raft/planner"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/operations/drain"
	"github.com/pando-go/pando/seedjoin/member"
)

var _ drain.Service = (*Driver)(nil)

// drainState is this node's request that the coordinator move its replicas to other hosts.
type drainState struct {
	until time.Time
}

// DrainFor implements drain.Service.
func (dr *Driver) DrainFor(d time.Duration) { dr.put(drainRequest{d}) }

// DrainStatus implements drain.Service.
func (dr *Driver) DrainStatus() drain.Status { return dr.Status().Drain }

// advanceDrain repeats the request, which may be lost, and publishes the status. It runs periodically.
func (dr *Driver) advanceDrain(now time.Time) {
	if coordinator, ok := dr.membership.Coordinator(); ok {
		dr.requestDrain(now, coordinator.Node)
	}
	st := drain.Status{Factor: dr.cfg.Replicas, Draining: now.Before(dr.drain.until), Obstacle: dr.drainObstacle()}
	for shard := range dr.locals {
		route, planned := dr.routes.Route(shard), dr.locals[shard].planned
		unknown := route.Index == 0 || planned == nil
		if unknown || slices.Contains(route.Replicas, dr.self) || slices.Contains(planned, dr.self) {
			st.Left++
		}
	}
	dr.setStatus(func(s *Status) { s.Drain = st })
}

// requestDrain informs a coordinator if this node is draining.
func (dr *Driver) requestDrain(now time.Time, coordinator member.Node) {
	switch left := dr.drain.until.Sub(now); {
	case left <= 0:
	case coordinator.Address == dr.address:
		dr.planner.RecordDrain(coordinator, dr.drain.until)
	default:
		dr.sendControl(coordinator, &durablepb.Packet{Body: &durablepb.Packet_Drain{Drain: &durablepb.Drain{Millis: uint64(left.Milliseconds())}}})
	}
}

func (dr *Driver) drainObstacle() string {
	switch {
	case dr.status.Fault != nil:
		return "its store is not in use"
	case len(dr.membership.Hosts) > 1 && !slices.ContainsFunc(dr.membership.Hosts, func(h planner.Host) bool { return h.ID != dr.self && !h.Standby }):
		return "no other node can be their primary"
	}
	return ""
}
