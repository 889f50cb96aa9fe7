package groups

import (
	"slices"
	"time"

	"go.etcd.io/raft/v3/tracker"
)

// compaction decides when a shard gets a new snapshot and how much of its log stays.
// What a replica keeps is in proportion to the shard's state, however many changes
// made it and however many shards a node has.
type compaction struct {
	asked bool      // for a new snapshot, until it is the one to start from
	again time.Time // not before, since one could not be taken
	// logged is what the applied entries after the snapshot take, and kept what they took
	// when the log was last shortened.
	logged, kept int
	// live is the size of the state as the shell last said, -1 if it never did, and
	// held what it was at the last snapshot, -1 until the shell says it; had is that of the
	// one before, which stays if the last one fails.
	live, held, had int
	unsized         bool // something was applied since
}

// limitLog asks for a snapshot when the log behind the last one takes as much as
// that, and enough to be worth the trouble: else a large shard would be written anew
// again and again. So what is written is twice the log at most, and a start reads
// twice the state. It also asks when most of what the last snapshot has was deleted.
//
// A volatile log needs no snapshot before it: one is made when a member wants it.
func (g *group) limitLog() {
	size := int(g.st.snap.Size)
	if g.m.cfg.Volatile {
		size = max(g.live, 0)
	}
	long := g.logged >= max(g.m.cfg.Limits.LogBytes, size)
	if long && g.m.cfg.Volatile && !g.asked && !g.pinned() {
		g.st.compact(g.base(g.applied, size))
		g.rest()
	}
	needed := long && !g.m.cfg.Volatile || g.hollow() || g.st.wanted
	if needed && !g.asked && !g.m.now.Before(g.again) && g.applied > max(g.st.snap.Index, g.installing) {
		g.asked, g.st.wanted, g.held, g.had = true, false, g.live, g.held
		if g.unsized {
			g.held = -1
		}
		g.m.out.Snapshots = append(g.m.out.Snapshots, SnapshotRequest{Shard: g.shard, Index: g.applied})
	}
	if g.st.before > 2*g.spare(size) && len(g.outs) == 0 && !(g.leads() && g.lagging() < g.st.snap.Index) {
		g.shorten(g.base(g.st.snap.Index, size)) // what stayed for others has arrived there
	}
}

// pinned tells that others may still need the log, and it has grown little since it was last
// shortened. Another try would read all of it, for little gain.
func (g *group) pinned() bool {
	return g.logged < g.kept+g.kept/4 && (len(g.outs) > 0 || g.leads() && g.lagging() < g.applied)
}

// hollow tells whether most of what the last snapshot has was deleted.
func (g *group) hollow() bool { return g.held >= 2*g.live+g.m.cfg.Limits.LogBytes }

// shorten drops the log up to base, which is not beyond the snapshot.
func (g *group) shorten(base uint64) {
	if base > g.st.base.Index {
		g.write(Write{Compact: g.from(base, g.st.snap.Index)})
		g.st.compact(base)
	}
}

// resized takes note of the size of a shard's state.
func (m *Machine) resized(in Resized) error {
	g, err := m.group(in.Shard)
	if err != nil {
		return err
	}
	if g.live, g.unsized = in.Bytes, false; g.held < 0 {
		g.held = in.Bytes
	}
	if g.hollow() {
		m.touch(g)
	}
	return nil
}

// snapshotReady makes the shell's snapshot the one to start from and shortens
// the log.
func (m *Machine) snapshotReady(in SnapshotReady) error {
	g, err := m.group(in.Shard)
	if err != nil {
		return err
	}
	g.asked = false
	if in.Index == 0 {
		g.held = g.had
		g.again = m.now.Add(m.cfg.Timing.Patience)
		m.roomless = append(m.roomless, g)
		return nil
	}
	if in.Index <= max(g.st.snap.Index, g.installing) {
		m.touch(g) // a later one may be needed by now
		return nil
	}
	if in.Index > g.applied || in.Index > g.st.last() {
		return ErrInput
	}
	term, err := g.st.Term(in.Index)
	if err != nil {
		return err
	}
	c := g.confAt(in.Index)
	meta := SnapshotMeta{Index: in.Index, Term: term, Voters: c.voters, Learners: c.learners, Size: in.Size}
	base := g.base(in.Index, int(in.Size))
	g.asked = true // the log is as long as before until the snapshot holds
	g.write(Write{Taken: &meta, Compact: g.from(base, in.Index)})
	m.building.sync = true
	m.building.waits = append(m.building.waits, wait{g: g, done: func() { g.taken(meta, base) }})
	m.touch(g)
	return nil
}

// retrySnapshots has snapshots asked for again that could not be taken a while ago.
func (m *Machine) retrySnapshots() {
	m.roomless = slices.DeleteFunc(m.roomless, func(g *group) bool {
		due := !m.now.Before(g.again)
		if due {
			m.touch(g)
		}
		return due
	})
}

// spare is how much of the log before a snapshot of a size stays for those who were
// away for a moment. A replica that lacks more gets the snapshot, which then costs
// little more than the entries would.
func (g *group) spare(size int) int { return max(g.m.cfg.Limits.LogBytes/2, size/4) }

// base is the entry after which the log is kept when a snapshot is taken at index:
// some for those who were away for a moment, what members lack that are about to get
// it, and all after a snapshot that is on its way.
func (g *group) base(index uint64, size int) uint64 {
	l := g.m.cfg.Limits
	least := index
	if g.leads() {
		least = min(least, g.lagging())
	}
	first := index + 1 // that stays on the disk
	for spare, lag, n := g.spare(size), l.LagBytes, 0; first > g.st.base.Index+1; first-- {
		c := cost(g.st.between(first-2, first-1)[0])
		spare, lag, n = spare-c, lag-c, n+1
		if (spare < 0 || n > l.KeepEntries) && (lag < 0 || first <= least) {
			break
		}
	}
	base := min(first, index)
	if first == g.st.base.Index+1 {
		base = g.st.base.Index
	}
	for _, s := range g.outs {
		base = min(base, s.meta.Index)
	}
	return max(base, g.st.base.Index)
}

// from is the first entry that stays on the disk. That of the base does, for its term,
// unless the snapshot tells it.
func (g *group) from(base, snapshot uint64) uint64 {
	if base == snapshot {
		return base + 1
	}
	return base
}

// lagging is the least entry that a member has which is catching up by the log. One
// that takes nothing more, as with a disk that hangs, holds nothing up.
func (g *group) lagging() uint64 {
	least := g.last
	for _, mem := range g.members {
		if mem.match > 0 && !mem.lacks.IsZero() && g.m.now.Sub(mem.lacks) < g.m.cfg.Timing.Lease {
			least = min(least, mem.match)
		}
	}
	return least
}

// progress takes note of what a member has by now.
func (mem *member) progress(match, last uint64, now time.Time) {
	switch {
	case match == last:
		mem.lacks = time.Time{}
	case match > mem.match || mem.lacks.IsZero():
		mem.lacks = now
	}
	if mem.match = match; match >= mem.goal {
		mem.goal, mem.round, mem.had = last, now, mem.round
	}
}

// taken makes a snapshot that is durable the one to start from. What was applied since
// it was asked for may be too long again.
func (g *group) taken(meta SnapshotMeta, base uint64) {
	g.asked = false
	if g.rn == nil || meta.Index <= g.st.snap.Index {
		return
	}
	g.st.taken(meta)
	g.st.compact(base)
	g.rest()
	g.drop()
	g.m.touch(g)
	for _, mem := range g.members {
		if mem.peer != nil && mem.state == tracker.StateProbe {
			g.nudge(mem.id) // it may have waited for this snapshot
		}
	}
}

// rest takes note of what is left of the applied log and its configurations.
func (g *group) rest() {
	from := max(g.st.snap.Index, g.st.base.Index)
	g.logged = 0
	for _, e := range g.st.between(from, g.applied) {
		g.logged += cost(e)
	}
	g.kept = g.logged
	for len(g.confs) > 1 && g.confs[1].index <= from {
		g.confs = g.confs[1:]
	}
}

// confAt is the configuration as of an applied index.
func (g *group) confAt(index uint64) conf {
	at := g.confs[0]
	for _, c := range g.confs {
		if c.index <= index {
			at = c
		}
	}
	return at
}
