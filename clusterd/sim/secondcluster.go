package sim

import (
	"cmp"
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/engine/member"
)

// The protocol of package seedjoin admits a second cluster only where nobody who makes it
// can know of the first: see "What can still go wrong" on its page. So a fault of the network
// excuses those who have restarted or missed views, and nobody else.

// acquaintance is what a process knows of a cluster that it is in, or was in before it rejoined.
type acquaintance struct {
	id             member.Identity
	decided, acked *member.View
	since          time.Duration // when it came into that cluster
}

// acquaint notes the views that n holds now.
func (s *Sim) acquaint(n *node, now *engine.Inspection) {
	if now.Decided == nil {
		return
	}
	if n.knows.id != now.Identity {
		n.knows.id, n.knows.since = now.Identity, s.now
	}
	n.knows.decided, n.knows.acked = now.Decided, now.Acked
}

// bequeath leaves what the next incarnation of n must know. One that was removed by a
// view remembers the decided one alone, and one that has yielded nothing.
func (n *node) bequeath(cause string) {
	switch cause {
	case lostCluster:
	case yielded, otherData:
		n.knows = acquaintance{}
	default:
		n.knows.acked = n.knows.decided
	}
}

// noteLease keeps track of how long n goes without a lease.
func (s *Sim) noteLease(n *node) {
	if s.lease(n) {
		n.seen.waited, n.seen.leased = s.waited(n), s.now
	}
}

// waited reports whether n has ever had no lease for T_giveup, by a clock that is fast.
func (s *Sim) waited(n *node) bool {
	return n.seen.waited || s.now-max(n.seen.leased, n.started) >= s.timing().GiveUp*9/10
}

func (s *Sim) timing() engine.Timing { return cmp.Or(s.cfg.Timing, engine.Lan()) }

// mustKnow reports whether the process at n has no right to take cluster id for ended: a quorum
// of a view that it knew is still in it, and has not waited in vain. The members of next do not count.
func (s *Sim) mustKnow(n *node, id member.Identity, next *member.View) bool {
	stays := func(who member.Node) bool {
		o := s.node(idOf(who.Address))
		return o.running() && o.self == who && o.seen.holds.Identity == id && !s.waited(o) && !holds(next, who)
	}
	return n.running() && !id.IsZero() && n.knows.id == id && (s.quorum(n.knows.decided, stays) || s.quorum(n.knows.acked, stays))
}

// checkForming holds that nobody forms a cluster beside one that could have answered. Nothing
// excuses taking silence for an answer: a majority of the seeds must have been there to say no.
// Nor may n, or half of the seeds, have known better.
func (s *Sim) checkForming(n *node) {
	if len(s.law.chains) > 0 && s.silent(n) {
		s.fail("one", "%s forms a second cluster, though most seeds cannot have said no", name(n.id))
	}
	if s.mustKnow(n, n.knows.id, nil) {
		s.fail("one", "%s forms a second cluster beside a quorum of the one that it was in", name(n.id))
	}
	for id := range s.law.chains { // order: any one decides
		knowing := 0
		for _, address := range n.seeds {
			// One that has just joined may have said no before, and one that has just rejoined refused the connection, as nodes of the first release do.
			o := s.node(idOf(address))
			if s.now-max(o.knows.since, o.started) > 2*s.timing().Found && !dataDiffers(n, o) && s.mustKnow(o, id, nil) {
				knowing++
			}
		}
		if !s.alone[n.id] && 2*knowing >= len(n.seeds) && knowing > 0 {
			s.fail("one", "%s forms a second cluster, though half of the seeds know of one that has a quorum", name(n.id))
		}
	}
	s.checkBeside(n)
}

// checkSuccession holds that a cluster goes on without a quorum only where the voters whom it leaves
// behind have ended, or are heard and do not hear.
// Unless n has missed a view, I1 and I3 hold across the two branches.
func (s *Sim) checkSuccession(n *node, id member.Identity, v *member.View) {
	former := &n.seen.holds
	for _, who := range votersOf(former.Decided) {
		o := s.node(idOf(who.Address))
		deaf := o.disturbed && !o.frozen && !s.isCut(o.id, n.id)
		if !holds(v, who) && o.running() && o.self == who && !deaf {
			s.fail("one", "%s goes on under a new branch without %v, which runs", name(n.id), who)
		}
	}
	if s.mustKnow(n, former.Identity, v) {
		s.fail("one", "%s goes on under a new branch beside a quorum of a view that it acknowledged", name(n.id))
	}
	if !s.missed(former) {
		s.law.succeeds[id] = former.Identity
		s.law.claims[id] = s.law.claims[former.Identity]
	}
	s.checkBeside(n)
}

// missed reports whether a view was decided, or a later branch begun, of which a node holds nothing.
func (s *Sim) missed(held *engine.Inspection) bool {
	for id := range s.law.chains { // order: any one decides
		if id.Cluster == held.Identity.Cluster && id.Branch > held.Identity.Branch {
			return true
		}
	}
	views := s.law.chains[held.Identity].views
	last := views[len(views)-1]
	return last.Number > held.Decided.Number && contentOf(last) != contentOf(held.Acked)
}

// checkBeside holds that n begins no cluster, nor a branch of its own, beside one that lives and
// that it can hear. One without a quorum may be followed by another, and so may one that shuts down,
// or all of whose members leave: it lets nobody in any more, so that who starts again meanwhile has
// nothing to join. Joiners of a cluster whose voters are gone keep nobody from forming one, and stay
// beside it where separate clusters are reported. A cluster that goes on under a new branch stays
// beside others as it was before.
func (s *Sim) checkBeside(n *node) {
	former := n.seen.holds.Identity
	for id := range s.law.chains { // order: any one decides
		if !former.IsZero() && id.Cluster != former.Cluster {
			continue
		}
		if data := s.law.data[id.Cluster]; data != "" && n.data != "" && data != n.data {
			continue // that is none of its business
		}
		switch {
		case s.unheard(n, id):
			s.separateClusters = true
		case s.alive(id) && !s.law.closing[id] && !s.deserted(id):
			s.fail("one", "%s forms a second cluster beside one that lives", name(n.id))
		case s.cfg.ReportIslands && !s.votersLeft(id):
			s.separateClusters = true
		}
	}
}

// unheard reports whether the call of a member of cluster id may have failed to reach n: that
// member sleeps, or their link is cut or bad, or was so of late.
func (s *Sim) unheard(n *node, id member.Identity) bool {
	return s.cfg.Link.bad() || s.holdsUpHeartbeats() || s.now < s.excused || slices.ContainsFunc(s.live(nil), func(o *node) bool {
		return o.seen.holds.Identity == id && (o.frozen || s.cutOff(o, n) || s.now < min(o.cutUntil, n.cutUntil))
	})
}

// votersLeft reports whether anybody who runs is a voter of cluster id, as far as
// that node itself knows.
func (s *Sim) votersLeft(id member.Identity) bool {
	for _, n := range s.live(nil) {
		if h := &n.seen.holds; h.Identity == id && h.Decided != nil && h.Decided.Votes(n.self) {
			return true
		}
	}
	return false
}

// silent reports whether node n cannot have had the word of a majority of its
// seeds: since it started, or for as long as an answer holds, nothing in the
// world has changed, and too few of them could answer and are in no cluster.
func (s *Sim) silent(n *node) bool {
	if s.alone[n.id] || s.cfg.Link.bad() || s.changed > n.started && s.now-s.changed < s.timing().Found {
		return false
	}
	votes, of := 0, len(n.seeds)
	for _, address := range n.seeds {
		o := s.node(idOf(address))
		switch {
		case o == n, !o.running() && !s.cutOff(o, n): // a refused connection tells nothing of data
			votes++
		case dataDiffers(n, o):
			of-- // it may have said so before it ended
		case o.running() && !o.frozen && !s.cutOff(o, n) && o.seen.holds.Identity.IsZero():
			votes++
		}
	}
	return 2*votes <= of
}
