package multiraft

// replay spreads the application of a stored log over several Readies, so that a restarted node answers its
// peers meanwhile. Later entries are applied without pauses: otherwise they could arrive faster than they are
// applied, and accumulate in memory.
type replay struct {
	// replayEnd is the last index of the log with which the replica was opened.
	replayEnd uint64
	// replayPaused is set while the group is in Machine.pausedReplays.
	replayPaused bool
}

// pauseReplay is called after each page of committed entries. It reports whether the next page must wait for
// the next Ready. A leader does not wait, because its shard is unavailable until it has applied everything.
func (g *group) pauseReplay() bool {
	if g.applied >= min(g.commit, g.replayEnd) || g.isLeader() || g.m.without.pagedReplay {
		return false
	}
	g.replayPaused, g.m.pausedReplays = true, append(g.m.pausedReplays, g)
	return true
}

// resumeReplays queues the paused groups for the next Ready, and reports whether there are any.
func (m *Machine) resumeReplays() bool {
	paused := m.pausedReplays
	m.pausedReplays = nil
	for _, g := range paused {
		g.replayPaused = false
		m.markDirty(g)
	}
	return len(paused) > 0
}
