package multiraft

// Behind counts, by node, the voters of the groups led here that lack committed entries and are not
// keeping up. Such a voter cannot stand in for a replica that fails. The result is nil if there are none.
func (m *Machine) Behind() (replicas map[uint64]int) {
	for _, g := range m.leading {
		for i := range g.members {
			if mem := &g.members[i]; g.isBehind(mem) {
				if replicas == nil {
					replicas = map[uint64]int{}
				}
				replicas[mem.id]++
			}
		}
	}
	return replicas
}

func (g *group) isBehind(mem *member) bool {
	if mem.learner || mem.match >= g.commit {
		return false
	}
	limit := g.m.cfg.Timing.Lease
	stalled := !mem.stalledSince.IsZero() && g.m.now.Sub(mem.stalledSince) >= limit
	return stalled || !g.caughtUp(mem.id, limit)
}
