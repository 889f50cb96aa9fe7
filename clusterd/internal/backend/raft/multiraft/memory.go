package multiraft

// Every replica keeps its shard's whole state in memory, and a follower cannot refuse a committed
// command. So each node announces in its packets whether its memory is full, and the primary's shell
// proposes no growth while any replica's is. A full node also receives no new replicas.

func (m *Machine) handleMemory(in Memory) {
	m.memoryFull = in.Full
	m.markLeasesDirty()
}

// HasMemory reports whether all replicas of a shard have memory for a larger state. It is valid only
// at the primary. A node that has been silent for a lease does not count, since it could not
// report that deletions have freed its memory.
func (m *Machine) HasMemory(shard uint32) bool {
	g, err := m.group(shard)
	if err != nil || m.memoryFull {
		return false
	}
	for i := range g.members {
		mem := &g.members[i]
		if p := mem.peer; p != nil && p.memoryFull && !mem.awaitsMemory() && m.now.Sub(p.heardAt) < m.cfg.Timing.Lease {
			return false
		}
	}
	return true
}

// awaitsMemory reports whether mem is a new replica whose node has no memory for it. mem may be nil.
func (mem *member) awaitsMemory() bool {
	return mem != nil && mem.learner && mem.match == 0 && mem.peer != nil && mem.peer.memoryFull
}
