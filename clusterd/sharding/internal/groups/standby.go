package groups

import "time"

// A standby is never a primary. But it may be the only one that can be elected: it alone has the
// end of the log, or the others are lost. So it stands when the others have had their turn. It
// leads without serving, takes the steps of the plan, and hands the shard to the first member
// that is no standby and has caught up.

// serves tells whether this node is the shard's primary.
func (g *group) serves() bool { return g.established && !g.m.cfg.Standby }

// reluctance is how much longer than others this node waits before it stands.
func (m *Machine) reluctance() time.Duration {
	if !m.cfg.Standby {
		return 0
	}
	return 2 * m.cfg.Timing.Spread
}

// forsaken tells whether a standby leads and hears only standbys. It steps down then: they
// may hear a member that it does not.
func (g *group) forsaken() bool {
	for _, mem := range g.members {
		if mem.peer != nil && !mem.peer.standby && g.m.now.Sub(mem.heardAt) <= g.m.cfg.Timing.Lease {
			return false
		}
	}
	return g.m.cfg.Standby
}
