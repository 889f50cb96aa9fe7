package groups

import "time"

// A command that needs disk space is proposed only if a majority has room. The shell checks that
// with HasRoom, and still proposes deletions. While a majority has room, members with full disks get
// no entries: they keep their remaining space for the groups that cannot do without them.
//
// A primary applies only what it has stored. With an unwritable disk it would apply nothing more,
// and could not even serve reads after its last command. So it transfers each shard to a member
// that can write, as soon as a majority has stored a command without it.

// diskState says which writes a node's disk accepts.
type diskState uint8

const (
	diskOK         diskState = iota
	diskFull                 // only deletions and the groups' own records
	diskUnwritable           // none
)

func (r Room) state() diskState {
	switch {
	case r.Unwritable:
		return diskUnwritable
	case r.Full:
		return diskFull
	}
	return diskOK
}

// HasRoom reports whether a majority of a shard's voters is active and has room on its disks, or no
// disk is known to be full. It is valid only at the primary. A new primary counts voters that have
// not answered yet as active.
func (m *Machine) HasRoom(shard uint32) bool { return m.diskQuorum(shard, diskFull) }

// Writable is like HasRoom, for disks that accept at least deletions. If it is false, a command and
// all reads after it would wait until there is room.
func (m *Machine) Writable(shard uint32) bool { return m.diskQuorum(shard, diskUnwritable) }

func (m *Machine) diskQuorum(shard uint32, bad diskState) bool {
	g, err := m.group(shard)
	return err == nil && g.diskQuorum(bad, m.start.Add(time.Duration(g.electedStamp-1)))
}

// diskQuorum reports whether a majority of the voters is active with disks better than bad, or no
// voter's disk is that bad. Every voter counts as having answered at activeAt.
func (g *group) diskQuorum(bad diskState, activeAt time.Time) bool {
	healthy, unhealthy := 0, 0
	for i := range g.members {
		mem := &g.members[i]
		switch {
		case mem.learner:
		case mem.disk(g.m) >= bad:
			unhealthy++
		case mem.id == g.m.cfg.Self, g.m.now.Sub(maxTime(mem.lastAckAt, activeAt)) < g.m.cfg.Timing.Lease:
			healthy++
		}
	}
	return unhealthy == 0 || healthy > len(g.conf.voters)/2
}

func (mem *member) disk(m *Machine) diskState {
	switch {
	case mem.id == m.cfg.Self:
		return m.disk
	case mem.peer != nil:
		return mem.peer.disk
	}
	return diskOK
}

// pausedForDisk reports whether the state of a member's disk stops replication to it.
func (g *group) pausedForDisk(id uint64) bool {
	p := g.m.findPeer(id)
	return p != nil &&
		(p.disk == diskUnwritable || p.disk == diskFull && g.isLeader() && g.diskQuorum(diskFull, time.Time{}))
}

// blockedByDisk reports whether a majority has stored entries that this leader's disk refuses. It
// must then transfer leadership, whatever is in flight. Until the others have shown that they can
// write, it may be the best primary there is.
func (g *group) blockedByDisk() bool { return g.m.disk == diskUnwritable && g.applied < g.ackIndex() }

// mostUpToDateTransferee returns the member with the longest log of those that can lead, or 0.
func (g *group) mostUpToDateTransferee() (id uint64) {
	newest := uint64(0)
	for _, mem := range g.members {
		if g.canLead(mem.id) && mem.match > newest {
			id, newest = mem.id, mem.match
		}
	}
	return id
}
