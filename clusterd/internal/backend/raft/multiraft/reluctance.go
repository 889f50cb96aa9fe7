package multiraft

// Reluctance is an input that makes this node a primary of last resort. Unlike a standby, the node serves
// the shards that it leads, so no shard is left without a primary. The zero value ends it.
type Reluctance struct {
	// Decline makes other leaders transfer no shards here. The node's packets announce a standby, which
	// earlier releases honor too.
	Decline bool
	// Yield also makes the node campaign late, and transfer its shards to any member that can lead.
	Yield bool
}

func (Reluctance) input() {}

func (m *Machine) announcesStandby() bool {
	return m.cfg.Standby || m.reluctance != Reluctance{}
}

// yieldTransferee returns the member that takes over from a yielding leader, or 0. It does not wait for a
// plan, because a coordinator of an earlier release never learns that this node yields.
func (g *group) yieldTransferee() uint64 {
	if row := g.planRow(); row != nil && g.canLead(row.Primary) {
		return row.Primary
	}
	return g.mostUpToDateTransferee()
}
