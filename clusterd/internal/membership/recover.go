package membership

import (
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/internal/membership/memberstate"
	"github.com/pando-go/pando/seedjoin/member"
)

// A cluster that has lost its quorum decides nothing ever again, and must not: the others may be
// alive on the other side of a partition. Only an operator can know that they are gone. Recovery
// therefore changes the cluster's identity: those who go on do so under a new branch, and if the
// others come back after all, two branches of one cluster meet as separate clusters, not as members
// that have each other removed.

// recover continues with the reachable members.
func (e *Engine) recover() error {
	switch {
	case e.lease.Holds():
		return ErrHasQuorum
	case !e.views.Decided.Hosts(e.self):
		return ErrNotMember
	}
	e.newBranch(nil)
	return nil
}

// newBranch moves this node and the reachable members to a new branch. Nobody has to wait for the
// leases of the nodes in ended.
func (e *Engine) newBranch(ended []member.Node) {
	id := member.Identity{Cluster: e.id.Cluster, Branch: member.NextUID(e.now, e.id.Branch, e.cfg.Rand.Uint64())}
	e.adoptBranch(id, e.survivorView())
	e.consensus.LeadRecovery(ended)
	e.stale.mark(staleLeaderActions)
}

// survivorView returns the view that follows the newest one acknowledged here, with no other
// members than this node, which votes, and the reachable ones.
func (e *Engine) survivorView() *memberstate.View {
	former := e.views.Decided
	v := *former
	v.Number = e.views.Acked.Number + 1
	v.Term = e.consensus.RecoveryTerm()
	v.Members = nil
	v.Removed = slices.Clone(former.Removed)
	for _, m := range former.Members {
		if m.Status.Hosts() && e.survives(m.Node) {
			if m.Node == e.self {
				m.Info.Voteless = false // there may be no other voter
			}
			v.Members = append(v.Members, m)
			continue
		}
		v.Removed = append(v.Removed, memberstate.Tombstone{Node: m.Node, View: v.Number, Cause: max(member.CauseDown, e.roster().RemovalCause(m.Node))})
	}
	for _, m := range e.views.Acked.Members { // a survivor may know that view as decided, and these members as Up
		if former.At(m.Address) == nil {
			v.Removed = slices.DeleteFunc(v.Removed, func(t memberstate.Tombstone) bool { return t.Address == m.Address })
			v.Removed = append(v.Removed, memberstate.Tombstone{Node: m.Node, View: v.Number, Cause: member.CauseDown})
		}
	}
	slices.SortFunc(v.Removed, func(a, b memberstate.Tombstone) int { return a.Node.Compare(b.Node) })
	return &v
}

// survives reports whether this node would take n along to a new branch. Silence alone does not
// exclude n, because most pairs of members in a large cluster exchange no heartbeats.
func (e *Engine) survives(n member.Node) bool {
	l := e.peers.Link(n)
	return n == e.self || l != nil && (!l.Suspected || e.detector.Responsive(l)) && e.reachability.reachable(n) && e.roster().RemovalCause(n) == 0
}

// adoptBranch moves this member to another branch. What peers said of views of the former branch is
// void.
func (e *Engine) adoptBranch(id member.Identity, v *memberstate.View) {
	from := e.id
	e.id = id
	for _, p := range e.peers.All() {
		p.Acked, p.Decided, p.Support = 0, 0, time.Time{}
		if v.Find(p.Node) == nil {
			p.AnsweringSince = time.Time{} // a joiner has yet to come along
		}
	}
	e.hosting = hosting{}
	e.gossiper.CompareWith(member.Node{})
	e.lease.Reset()
	e.consensus.Adopt(from, v)
}

// redirectJoiner sends Recovered to a joiner that was accepted on the former branch, and reports
// whether the sender is one. Such a joiner is in no view, so nothing else tells it.
func (e *Engine) redirectJoiner(from member.Node, id member.Identity) bool {
	r, record := e.consensus.Recovery(), e.roster().Record(from)
	if r == nil || r.From != id || len(r.View.Members) >= largeCluster || record == nil || !record.Live() || r.View.Find(from) != nil {
		return false
	}
	e.send(from, r)
	return true
}

// onRecovered moves this node to the new branch. It refuses if it still has a lease, since its
// cluster works, or if it was a member and is not among the survivors.
func (e *Engine) onRecovered(from member.Node, id member.Identity, r *Recovered) error {
	if e.id == id { // followed before; the answer was lost
		e.sendHeartbeatReply(from)
		return nil
	}
	left := r.View.Find(e.self) == nil && e.wasMember || r.View.WasRemoved(e.self)
	if r.From != e.id || !e.mayFollowRecovery(from, id) || left || r.View.Number <= e.views.Decided.Number {
		return ErrForeign
	}
	e.adoptBranch(id, r.View)
	e.sendHeartbeatReply(from)
	return nil
}

// mayFollowRecovery reports whether a recovery that a node tells of may concern this one: it has no
// quorum, and knows that node.
func (e *Engine) mayFollowRecovery(from member.Node, id member.Identity) bool {
	return id.Cluster == e.id.Cluster && !e.lease.Holds() && e.isMemberOrJoiner(from)
}
