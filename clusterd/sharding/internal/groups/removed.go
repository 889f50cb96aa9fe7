package groups

import (
	"slices"

	"github.com/pando-go/pando/clusterd/sharding/internal/groupspb"
)

// A replica that was taken out of its group is destroyed only when the group's
// leader says so: a majority of those who remain has then stored that its removal
// is committed, so that nobody needs its vote or data any more. To have the removal
// in the log is not enough, since a replica counts votes by what it has applied.
// The leader says it once by itself, and to whoever asks later.

// spreadRemoval appends an empty entry after a removal was applied. A replica stores
// the commit index with each entry, so whoever confirms this one knows of the removal.
func (g *group) spreadRemoval() {
	g.afterRemoval = g.last + 1
	_ = g.rn.Propose(nil) // refused if this node itself was removed, and leads no more
}

// tellRemoved tells those that were removed, once the group can do without.
func (g *group) tellRemoved() {
	if len(g.untold) == 0 {
		return
	}
	left := g.untold[:0]
	for _, id := range g.untold {
		if !g.tellGone(id) {
			left = append(left, id)
		}
	}
	g.untold = left
}

// tellGone answers a former member, if that is what it is. One that is being added again
// could get the answer when it is a voter.
func (g *group) tellGone(to uint64) bool {
	if !g.established || g.conf.has(to) || g.change.member == to {
		return false
	}
	if g.quorumIndex(g.conf.voters) < max(g.conf.index, g.afterRemoval) {
		return false
	}
	if !slices.Contains(g.removed, to) {
		g.removed = append(g.removed, to) // it may return in a later term only
	}
	g.post(to, &groupspb.Item{Gone: &groupspb.Gone{Term: g.term}}, 0)
	return true
}

// ask is called when no leader was heard for the patience: perhaps this node
// was removed and missed it. Those whom the plan names, and the members it
// knows, may tell.
func (g *group) ask() {
	ids := g.conf.voters
	if w := g.wish(); w != nil {
		if slices.Contains(w.Members, g.m.cfg.Self) {
			return
		}
		ids = slices.Compact(sorted(append(slices.Clone(ids), w.Members...)))
	}
	for _, id := range ids {
		g.post(id, &groupspb.Item{Ask: &groupspb.Ask{Term: g.term}}, 0)
	}
	g.due = g.m.now.Add(g.patience())
}

// receiveAsk answers as the leader. An asker whose term is higher, because it
// once stood in vain, would not believe a lower one.
func (g *group) receiveAsk(from uint64, in *groupspb.Ask) error {
	if !g.leads() || !g.established || g.conf.has(from) {
		return nil
	}
	if in.Term > g.term && in.Term < 1<<62 {
		if g.drained() && g.handover.to == 0 {
			g.term = in.Term
			g.renew()
		}
		return nil
	}
	g.tellGone(from)
	return nil
}

// receiveGone destroys the replica. A leader of an older term than this replica
// has heard of may speak of an earlier membership.
func (g *group) receiveGone(_ uint64, in *groupspb.Gone) error {
	if in.Term < g.term || in.Term >= 1<<62 || g.blank() {
		return nil
	}
	if !g.m.without.renewFirst {
		g.raise(in.Term + 1) // a late snapshot of that term would bring back a voter that lacks what it confirmed
	}
	if g.rn == nil {
		return ErrBroken
	}
	g.destroy()
	g.m.groups[g.shard].lost = false
	return nil
}

// destroy deletes the replica but for its term and vote, and leaves a blank
// one, which the group may fill again.
func (g *group) destroy() {
	g.lose()
	g.m.timers.Remove(g)
	term, vote := g.hard()
	g.write(Write{Destroy: true, Hard: true, Term: term, Vote: vote})
	g.m.building.sync = true
	g.rn, g.state, g.lead = nil, 0, 0
	g.announce()
	if _, err := g.m.open(Stored{Shard: g.shard, Group: g.id, Term: term, Vote: vote}); err != nil {
		panic(err) // it opened before with more
	}
}

// hard is the newest term and vote, handed out or not.
func (g *group) hard() (term, vote uint64) {
	s := g.rn.BasicStatus()
	return s.GetTerm(), s.GetVote()
}
