package sim

import (
	"cmp"
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/internal/membership"
	"github.com/pando-go/pando/clusterd/internal/membership/memberstate"
	"github.com/pando-go/pando/seedjoin/member"
)

// Package seedjoin allows a second cluster only if none of the nodes that form it can know of the
// first: see "What can still go wrong" in its protocol.md. So a network fault justifies one only
// for nodes that have restarted or missed views.

// clusterKnowledge is what a process knows of a cluster that it is in, or was in before it rejoined.
type clusterKnowledge struct {
	id             member.Identity
	decided, acked *memberstate.View
	since          time.Duration // when it came into that cluster
}

// updateKnowledge notes the views that n holds now.
func (s *Sim) updateKnowledge(n *node, now *membership.Inspection) {
	if now.Decided == nil {
		return
	}
	if n.knowledge.id != now.Identity {
		n.knowledge.id, n.knowledge.since = now.Identity, s.now
	}
	n.knowledge.decided, n.knowledge.acked = now.Decided, now.Acked
}

// carryKnowledge reduces n's knowledge to what its next incarnation must know: only the decided
// view after a removal by a view, and nothing after it left for another cluster.
func (n *node) carryKnowledge(cause string) {
	switch cause {
	case causeClusterLost:
	case causeDissolved, causeOtherData:
		n.knowledge = clusterKnowledge{}
	default:
		n.knowledge.acked = n.knowledge.decided
	}
}

// trackLease keeps track of how long n goes without a lease.
func (s *Sim) trackLease(n *node) {
	if s.hasLease(n) {
		n.seen.leaseWaitExpired, n.seen.lastLeaseAt = s.leaseWaitExpired(n), s.now
	}
}

// leaseWaitExpired reports whether n has ever had no lease for T_giveup. It allows for a fast clock.
func (s *Sim) leaseWaitExpired(n *node) bool {
	return n.seen.leaseWaitExpired || s.now-max(n.seen.lastLeaseAt, n.startedAt) >= s.timing().GiveUp*9/10
}

func (s *Sim) timing() engine.Timing { return cmp.Or(s.cfg.Timing, engine.Lan()) }

// mustKnowAlive reports whether n's process may not consider cluster id ended: a quorum of a view
// that it knew is still in that cluster and has not timed out. The members of next do not count.
func (s *Sim) mustKnowAlive(n *node, id member.Identity, next *memberstate.View) bool {
	stays := func(who member.Node) bool {
		o := s.node(idOf(who.Address))
		return o.running() && o.self == who && o.seen.views.Identity == id && !s.leaseWaitExpired(o) && !inView(next, who)
	}
	return n.running() && !id.IsZero() && n.knowledge.id == id && (s.quorum(n.knowledge.decided, stays) || s.quorum(n.knowledge.acked, stays))
}

// checkForming checks that n forms no cluster beside one that could have answered. Silence never
// counts as a vote, so a majority of the seeds must have been able to vote. Neither n nor half of
// the seeds may know of a live cluster.
func (s *Sim) checkForming(n *node) {
	if s.names {
		s.checkFormingByName(n)
	} else if len(s.oracle.chains) > 0 && s.lacksSeedMajority(n) {
		s.fail("one", "%s forms a second cluster, though most seeds cannot have said no", name(n.id))
	}
	if s.mustKnowAlive(n, n.knowledge.id, nil) {
		s.fail("one", "%s forms a second cluster beside a quorum of the one that it was in", name(n.id))
	}
	for id := range s.oracle.chains { // order: any match gives the same result
		knowing := 0
		for _, address := range n.seeds {
			// A seed that has just joined may have voted before. One that has just restarted may
			// have refused the connection.
			o := s.node(idOf(address))
			if s.now-max(o.knowledge.since, o.startedAt) > 2*s.timing().Found && !dataDiffers(n, o) && s.mustKnowAlive(o, id, nil) {
				knowing++
			}
		}
		if !s.formAlone[n.id] && !s.misledAboutSeeds(n) && 2*knowing >= len(n.seeds) && knowing > 0 {
			s.fail("one", "%s forms a second cluster, though half of the seeds know of one that has a quorum", name(n.id))
		}
	}
	s.checkNoLiveCluster(n)
}

// checkSuccession checks that a cluster goes on without a quorum only if the voters that it leaves
// behind have ended, or can send but not receive. Unless n has missed a view, I1 and I3 hold across
// the two branches.
func (s *Sim) checkSuccession(n *node, id member.Identity, v *memberstate.View) {
	former := &n.seen.views
	for _, who := range votersOf(former.Decided) {
		o := s.node(idOf(who.Address))
		deaf := o.disturbed && !o.frozen && !s.isCut(o.id, n.id)
		if !inView(v, who) && o.running() && o.self == who && !deaf {
			s.fail("one", "%s goes on under a new branch without %v, which runs", name(n.id), who)
		}
	}
	if s.mustKnowAlive(n, former.Identity, v) {
		s.fail("one", "%s goes on under a new branch beside a quorum of a view that it acknowledged", name(n.id))
	}
	if !s.missedView(former) {
		s.oracle.predecessor[id] = former.Identity
		s.oracle.claims[id] = s.oracle.claims[former.Identity]
	}
	s.checkNoLiveCluster(n)
}

// missedView reports whether a view was decided, or a later branch begun, that a node does not know.
func (s *Sim) missedView(held *membership.Inspection) bool {
	for id := range s.oracle.chains { // order: any match gives the same result
		if id.Cluster == held.Identity.Cluster && id.Branch > held.Identity.Branch {
			return true
		}
	}
	views := s.oracle.chains[held.Identity].views
	last := views[len(views)-1]
	return last.Number > held.Decided.Number && contentOf(last) != contentOf(held.Acked)
}

// checkNoLiveCluster checks that n starts no cluster or branch beside a live cluster that it can
// hear. A cluster may be followed by another if it has no quorum, shuts down, or all its members
// leave: it admits no one, so a restarted node has nothing to join. Joiners of a cluster whose
// voters are gone prevent no new cluster, and remain beside it with Config.ReportIslands. A new
// branch is compared only with the branches of its own cluster.
func (s *Sim) checkNoLiveCluster(n *node) {
	former := n.seen.views.Identity
	for id := range s.oracle.chains { // order: any match gives the same result
		if !former.IsZero() && id.Cluster != former.Cluster {
			continue
		}
		if data := s.oracle.data[id.Cluster]; data != "" && n.data != "" && data != n.data {
			continue // a cluster with other data does not count
		}
		switch {
		case s.mayHaveMissedInvite(n, id), s.misledAboutSeeds(n):
			s.separateClusters = true
		case s.hasLiveQuorum(id) && !s.oracle.shuttingDown[id] && !s.allLeaving(id):
			s.fail("one", "%s forms a second cluster beside one that lives", name(n.id))
		case s.cfg.ReportIslands && !s.anyVoterRuns(id):
			s.separateClusters = true
		}
	}
}

// mayHaveMissedInvite reports whether an invitation from cluster id may have failed to reach n: a
// member is frozen, their link is or recently was cut or bad, or the member's resolver is
// faulty.
func (s *Sim) mayHaveMissedInvite(n *node, id member.Identity) bool {
	return s.cfg.Link.bad() || s.filtersHeartbeats() || s.now < s.graceUntil || slices.ContainsFunc(s.live(nil), func(o *node) bool {
		return o.seen.views.Identity == id && (o.frozen || s.cutOff(o, n) || s.misled(o, n) || s.now < min(o.cutGraceUntil, n.cutGraceUntil))
	})
}

// anyVoterRuns reports whether any running node considers itself a voter of cluster id.
func (s *Sim) anyVoterRuns(id member.Identity) bool {
	for _, n := range s.live(nil) {
		if h := &n.seen.views; h.Identity == id && h.Decided != nil && h.Decided.Votes(n.self) {
			return true
		}
	}
	return false
}

// lacksSeedMajority reports whether n cannot have the votes of a majority of its seeds. Too few of
// them are reachable and in no cluster, and nothing has changed since n started, or for as long as
// a vote is valid.
func (s *Sim) lacksSeedMajority(n *node) bool {
	if s.formAlone[n.id] || s.cfg.Link.bad() || s.lastActionAt > n.startedAt && s.now-s.lastActionAt < s.timing().Found {
		return false
	}
	votes, of := 0, len(n.seeds)
	for _, address := range n.seeds {
		o := s.node(idOf(address))
		switch {
		case o == n, !o.running() && !s.cutOff(o, n): // a refused connection does not reveal that the data differs
			votes++
		case dataDiffers(n, o):
			of-- // it may have reported its different data before it stopped
		case o.running() && !o.frozen && !s.cutOff(o, n) && o.seen.views.Identity.IsZero():
			votes++
		}
	}
	return 2*votes <= of
}
