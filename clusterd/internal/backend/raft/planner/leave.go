package planner

import (
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/slots"
)

// leave describes the time during which at least one host is leaving. It is zero at other times.
type leave struct {
	since time.Time
	// handOff is set if the replicas of leaving and missing hosts are being replaced. It stays set until
	// the leave ends, so that replicas are not redirected in transit.
	handOff bool
	// awaitsCopies is set during the part of a hand-off in which new replicas may be filled.
	awaitsCopies bool
}

// ReplaceLeavers stops the planner from waiting for hosts that leave. It is for stores that do not outlive
// their nodes, and for writes that need every replica.
func (p *Planner) ReplaceLeavers() { p.replaceLeavers = true }

// ReplacesLeavers reports whether [Planner.ReplaceLeavers] was called.
func (p *Planner) ReplacesLeavers() bool { return p.replaceLeavers }

// advance returns the state of the leave now. able has a key for each host that stays, and is true for
// those that may be primaries.
func (l leave) advance(now time.Time, s Situation, able map[slots.Node]bool, replace bool) leave {
	leavers := slices.DeleteFunc(slices.Clone(s.Hosts), func(h Host) bool { return !h.Leaving })
	if len(leavers) == 0 {
		return leave{}
	}
	if l.since.IsZero() {
		l.since = now
	}
	overdue := false
	for _, h := range leavers {
		l.handOff = l.handOff || replace || h.Volatile || s.dependsOn(nodeOf(h.ID), able)
		overdue = overdue || now.Sub(l.since) >= h.LeaveTime/3
	}
	l.awaitsCopies = l.handOff && !overdue
	return l
}

// dependsOn reports whether one of a host's shards has no majority, or no possible primary, among the
// hosts that stay.
func (s Situation) dependsOn(host slots.Node, able map[slots.Node]bool) bool {
	for shard, voters := range s.complete {
		if !s.known[shard] || !slices.Contains(voters, host) {
			continue
		}
		staying, hasPrimary := 0, false
		for _, n := range voters {
			if mayLead, stays := able[n]; stays {
				staying, hasPrimary = staying+1, hasPrimary || mayLead
			}
		}
		if staying <= len(voters)/2 || !hasPrimary {
			return true
		}
	}
	return false
}

// postponeCopies plans only complete replicas for the shards of urgent hosts, because a group fills its
// new replicas before it removes any, and a host leaves only when its groups are as planned. A shard
// that would be left with only standbys still waits for its new replicas.
func (c planInput) postponeCopies(units, current [][]slots.Node, replicas int) [][]slots.Node {
	if len(c.urgent) == 0 {
		return units
	}
	units = slices.Clone(units)
	for shard, u := range units {
		if slices.ContainsFunc(c.urgent, func(n slots.Node) bool { return slices.Contains(u, n) || slices.Contains(current[shard], n) }) {
			if stay := c.staying(u, c.complete[shard]); c.hasPrimaryCandidate(stay) {
				units[shard] = c.keepAbsent(stay, c.complete[shard], replicas)
			}
		}
	}
	return units
}

// staying returns the members and draining hosts that have a complete replica, the planned primary first if
// it is one of them.
func (c planInput) staying(unit, complete []slots.Node) (stay []slots.Node) {
	for _, n := range slices.Concat(unit, complete) {
		if (c.isMember(n) || slices.Contains(c.draining, n)) && slices.Contains(complete, n) && !slices.Contains(stay, n) {
			stay = append(stay, n)
		}
	}
	return stay
}
