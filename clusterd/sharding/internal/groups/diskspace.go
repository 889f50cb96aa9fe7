package groups

import "time"

// What full disks mean for a group. A command that needs room is not proposed unless a
// majority has it; the shell sees to that with Roomy, and proposes the rest: what
// deletes. While a majority has room, the others are spared: they keep what is left for
// the groups that cannot do without them.
//
// A primary whose disk refuses everything would apply nothing more, since it applies what
// it has stored, and could not even read after its last command. So it hands each shard to
// a member that can write, with the first command that a majority has stored without it.

// diskState is what a node's disk takes.
type diskState uint8

const (
	roomy   diskState = iota
	full              // what deletes, and the groups' own records
	refuses           // nothing
)

func (r Room) state() diskState {
	switch {
	case r.Refuses:
		return refuses
	case r.Full:
		return full
	}
	return roomy
}

// Roomy tells whether a majority of a shard's voters answers and has room on its disks,
// or none is known to be full. At its primary only. One that has just taken over takes
// who has not answered yet for somebody who will.
func (m *Machine) Roomy(shard uint32) bool { return m.most(shard, full) }

// Writable tells the same of disks that take what deletes. Without it a command would
// wait, and whoever reads after it, until there is room.
func (m *Machine) Writable(shard uint32) bool { return m.most(shard, refuses) }

func (m *Machine) most(shard uint32, bad diskState) bool {
	g, err := m.group(shard)
	return err == nil && g.most(bad, m.start.Add(time.Duration(g.since-1)))
}

// most tells whether a majority answers whose disks are better than bad, or none is as
// bad. It takes all voters as heard at a time, or later.
func (g *group) most(bad diskState, heard time.Time) bool {
	well, ill := 0, 0
	for i := range g.members {
		mem := &g.members[i]
		switch {
		case mem.learner:
		case mem.disk(g.m) >= bad:
			ill++
		case mem.id == g.m.cfg.Self, g.m.now.Sub(maxTime(mem.heardAt, heard)) < g.m.cfg.Timing.Lease:
			well++
		}
	}
	return ill == 0 || well > len(g.conf.voters)/2
}

func (mem *member) disk(m *Machine) diskState {
	switch {
	case mem.id == m.cfg.Self:
		return m.disk
	case mem.peer != nil:
		return mem.peer.disk
	}
	return roomy
}

// spares tells whether a member is sent no entries.
func (g *group) spares(id uint64) bool {
	p := g.m.known(id)
	return p != nil && (p.disk == refuses || p.disk == full && g.leads() && g.most(full, time.Time{}))
}

// yields tells whether the group is to be led by another one, whatever is under way: the
// others have stored what this node cannot. Before they show that they write, it may be
// the best primary that there is.
func (g *group) yields() bool { return g.m.disk == refuses && g.applied < g.settled() }

// writer is the member with the newest log of those that can lead, 0 if there is none.
func (g *group) writer() (id uint64) {
	newest := uint64(0)
	for _, mem := range g.members {
		if g.fit(mem.id) != 0 && mem.match > newest {
			id, newest = mem.id, mem.match
		}
	}
	return id
}
