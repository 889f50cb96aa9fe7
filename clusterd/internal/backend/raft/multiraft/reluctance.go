package multiraft

// Reluctance is an input that makes this node a primary of last resort. Unlike a standby, the node serves
// the shards that it leads, so no shard is left without a primary. The zero value ends it.
type Reluctance struct {
	// Decline makes other leaders transfer no shards here, unless they cannot serve themselves.
	Decline bool
	// Yield also makes the node campaign late, and transfer its shards to any member that can lead.
	Yield bool
	// Leave makes the node transfer a shard to any planned member if the planned primary does not take it.
	// Unlike Yield, it waits for the plan, so that shards move only once.
	Leave bool
}

func (Reluctance) input() {}

func (m *Machine) isReluctant() bool { return !m.cfg.Standby && m.reluctance != Reluctance{} }

// needsLastResort reports whether this leader cannot serve, and only reluctant members could take over.
func (g *group) needsLastResort() bool {
	for i := range g.members {
		if mem := &g.members[i]; mem.peer != nil && !mem.peer.reluctant && g.canLead(mem.id) {
			return false
		}
	}
	return g.m.cfg.Standby || g.blockedByDisk() || g.fullerThanQuorum(g.m.disk)
}

// yieldTransferee returns the member that takes over from a yielding leader, or 0. It does not wait for a
// plan that names another primary.
func (g *group) yieldTransferee() uint64 {
	if planned := g.placement(); planned != nil && g.canLead(planned.Primary) {
		return planned.Primary
	}
	return g.mostUpToDateTransferee()
}
