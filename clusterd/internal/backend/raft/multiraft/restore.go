package multiraft

import (
	"fmt"
	"slices"
	"time"

	"go.etcd.io/raft/v3/raftpb"

	"github.com/pando-go/pando/clusterd/internal/backend/raft/groupspb"
)

// If most voters of a group are old copies, no quorum covers what the group has done since. It may
// even have moved to nodes that the copies never knew. These voters go on only when every node that
// could have a newer log has replied. Otherwise the shard would have two histories.

// hostList is what the shell has last said in [Hosts].
type hostList struct {
	hosts         []uint64
	lastNewHostAt time.Time
}

func (m *Machine) handleHosts(in Hosts) {
	m.hosts = minus(in.IDs, []uint64{m.cfg.Self})
	for _, id := range m.hosts {
		if p, err := m.ensurePeer(id); err == nil && !p.wasHost {
			p.wasHost, m.lastNewHostAt = true, m.now
		}
	}
}

// awaitVoters notes the voters of a recovering group. They may be down, and have other shards too.
func (m *Machine) awaitVoters(ids []uint64) {
	for _, id := range ids {
		if p := m.findPeer(id); p != nil {
			p.awaitedAt = m.now
		}
	}
}

// nobodyKnowsMore reports whether all hosts and all awaited voters have replied, and neither a leader
// nor a new host has appeared for a long time. A sole voter needs all possible members.
func (g *group) nobodyKnowsMore(soleVoter bool) bool {
	m, timeout := g.m, g.m.cfg.Timing.ElectionTimeout
	if m.now.Sub(maxTime(g.leaderlessSince, m.lastNewHostAt)) < 4*timeout {
		return false
	}
	ids := slices.Clone(m.hosts)
	if soleVoter {
		ids = g.possibleMembers()
	}
	for _, p := range m.peers {
		if m.now.Sub(p.awaitedAt) < timeout {
			ids = append(ids, p.id)
		}
	}
	return !slices.ContainsFunc(ids, func(id uint64) bool { return id != m.cfg.Self && g.recoveryReplies[id] == nil })
}

// handleKnownTerm makes a primary begin a term above the reported one. While it holds its lease, a higher term
// can only belong to the history that was lost in the restore.
func (m *Machine) handleKnownTerm(in KnownTerm) error {
	g, err := m.group(in.Shard)
	if err == nil && m.cfg.Copied && m.CanServe(in.Shard, m.now) && g.term <= in.Term && in.Term < 1<<62 {
		g.renewAboveTerm = max(g.renewAboveTerm, in.Term)
		m.markDirty(g)
	}
	return err
}

// isCopyOfNonVoter reports whether a reply describes an old copy that is no voter by its own log.
// That log cannot be elected, so a recovery must not rely on it.
func isCopyOfNonVoter(id uint64, a *groupspb.RecoveryReply) bool {
	committed := a.GetFormerVoters()
	if len(committed) == 0 {
		committed = a.GetVoters()
	}
	return a.GetRecovering() && len(committed) > 0 && !slices.Contains(committed, id)
}

// dropIfDiverged reports whether an entry of the leader contradicts what this replica has applied.
// The library would take the replica for up to date, or reject the entry for ever.
//
// A non-voter is destroyed and filled again, because restored voters continue without a learner's entries. A
// voter diverges if it started after the others had continued. It only stops, since its data may be needed.
func (g *group) dropIfDiverged(entry logPosition) bool {
	if entry.index > g.applied {
		return false
	}
	switch term, err := g.storage.Term(entry.index); {
	case err == nil && term == entry.term, err != nil && entry.term <= g.storage.base.Term:
		return false
	case g.conf.isVoter(g.m.cfg.Self):
		g.fail(fmt.Errorf("%w: applied entry %d differs from the leader's; were other nodes restored from old backups?", ErrBroken, entry.index))
	default:
		g.destroy()
	}
	return true
}

// lastAppliedIn returns the last position in an append whose index is applied here, or else its start.
func (g *group) lastAppliedIn(msg *raftpb.Message) logPosition {
	if msg.GetIndex() >= g.applied || len(msg.Entries) == 0 {
		return logPosition{msg.GetLogTerm(), msg.GetIndex()}
	}
	e := msg.Entries[min(g.applied-msg.GetIndex(), uint64(len(msg.Entries)))-1]
	return logPosition{e.GetTerm(), e.GetIndex()}
}
