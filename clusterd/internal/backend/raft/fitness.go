package raft

import (
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/internal/backend/fitness"
	"github.com/pando-go/pando/clusterd/internal/backend/raft/multiraft"
	"github.com/pando-go/pando/clusterd/internal/backend/raft/planner"
	"github.com/pando-go/pando/seedjoin/member"
)

// An unfit host keeps its replicas and votes. Its groups move their primaries away without waiting for the
// coordinator. The planner then spreads them evenly, and gives each shard a replica on a fit host.

// applyFitness passes the stances of the hosts to the planner and the groups. It runs periodically.
func (dr *Driver) applyFitness(now time.Time) {
	dr.cfg.Fitness.SetUnreadable(dr.damage.faulty())
	c := &dr.membership
	var candidates []member.Node
	for _, h := range c.Hosts {
		if !h.Leaving && !h.Standby {
			candidates = append(candidates, h.Node)
		}
	}
	c.Unfit = nil
	for _, h := range c.Hosts {
		if dr.cfg.Fitness.Stance(h.Node, candidates) == fitness.Yield {
			c.Unfit = append(c.Unfit, h.ID)
		}
	}

	// A leaving host waits for the planned primaries, so this node must not refuse a plan that names it.
	leaving := slices.ContainsFunc(c.Hosts, func(h planner.Host) bool { return h.Leaving })
	stance := dr.cfg.Fitness.Stance(dr.memberOf(dr.self), candidates)
	// After a quick restart, the other leaders go by what this node announced last.
	departing := dr.leaving.requested && len(candidates) > 0
	dr.input(now, multiraft.Reluctance{
		Decline: stance == fitness.Wait && !leaving || departing,
		Yield:   stance == fitness.Yield,
		Leave:   departing && !c.shutdown,
	})
}
