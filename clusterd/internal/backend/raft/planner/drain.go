package planner

import (
	"maps"
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/slots"
	"github.com/pando-go/pando/seedjoin/member"
)

// RecordDrain notes that a member wants to have no replicas until the given time. A restarted node is a
// different member.
func (p *Planner) RecordDrain(node member.Node, until time.Time) { p.drains[node] = until }

// excludeDraining makes the draining hosts absent, so that each keeps a replica only until a member has
// taken it. Drains are suspended if no primary would remain, or too few hosts for all replicas.
func (p *Planner) excludeDraining(now time.Time, s Situation, among *planInput) {
	maps.DeleteFunc(p.drains, func(_ member.Node, until time.Time) bool { return !now.Before(until) })
	var draining []slots.Node
	for _, h := range s.Hosts {
		if _, ok := p.drains[h.Node]; ok && !h.Leaving {
			draining = append(draining, nodeOf(h.ID))
		}
	}
	rest := slices.DeleteFunc(slices.Clone(among.members), func(m slots.Member) bool { return slices.Contains(draining, m.Node) })
	hasPrimary := slices.ContainsFunc(rest, func(m slots.Member) bool { return !among.standby[m.Node] })
	if !hasPrimary || len(rest) < p.cfg.Replicas {
		return
	}
	among.members, among.draining, among.absent = rest, draining, append(among.absent, draining...)
	among.healthy = slices.DeleteFunc(among.healthy, func(n slots.Node) bool { return slices.Contains(draining, n) })
	maps.DeleteFunc(among.unhealthy, func(n slots.Node, _ bool) bool { return slices.Contains(draining, n) })
}
