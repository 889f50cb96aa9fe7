package multiraft

import "time"

// A standby is never a primary. But it may be the only replica that can be elected: it alone has
// the end of the log, or the others are lost. So it campaigns later than the others. It leads
// without serving, carries out the plan, and transfers leadership to the first member that is no
// standby and has caught up.

func (g *group) isPrimary() bool { return g.established && !g.m.cfg.Standby }

// standbyDelay is how much longer than others this node waits before it campaigns.
func (m *Machine) standbyDelay() time.Duration {
	if !m.cfg.Standby && !m.reluctance.Yield {
		return 0
	}
	return 2 * m.cfg.Timing.Jitter
}

// isIsolatedStandby reports whether this leader is a standby that hears only from standbys. It then
// steps down, since they may reach a member that it cannot.
func (g *group) isIsolatedStandby() bool {
	for _, mem := range g.members {
		if mem.peer != nil && !mem.peer.standby && g.m.now.Sub(mem.lastAckAt) <= g.m.cfg.Timing.Lease {
			return false
		}
	}
	return g.m.cfg.Standby
}

func (mem *member) isStandby(m *Machine) bool {
	if mem.id == m.cfg.Self {
		return m.cfg.Standby
	}
	return mem.peer != nil && mem.peer.standby
}

// neededByStandby reports whether this leader is a standby that may have to hand over to a voter,
// whatever the plan says: the planned members may never catch up. The next primary removes it.
func (g *group) neededByStandby(id uint64) bool {
	return g.m.cfg.Standby && g.recentlyActive(id, true) && !g.member(id).isStandby(g.m)
}
