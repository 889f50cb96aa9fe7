package sim

import (
	"fmt"
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/internal/membership/memberstate"
	"github.com/pando-go/pando/seedjoin/member"
)

// Calm checks convergence after a time without faults, and returns the failure, if any. The nodes
// ids, by default all running ones, must be Up and converged in a cluster of their own with one
// leader. Earlier faults then justify a removal only briefly, since one that was under way may
// still be decided.
func (s *Sim) Calm(ids ...int) error {
	if what := s.whyNotCalm(ids...); what != "" {
		s.fail("calm", "%s", what)
		return s.Err()
	}
	if len(s.cuts)+len(s.filters) == 0 {
		for _, n := range s.nodes[1:] {
			if n.disturbed {
				n.removableUntil = s.now + s.timing().Found
			}
			n.disturbed = n.frozen
		}
		s.markMisled()
	}
	return s.Err()
}

// Finish is [Sim.Settle] and [Sim.Calm] after arbitrary faults. I8 promises calm only under these
// conditions: the network is whole and names resolve; the newest decided view still has a quorum,
// or S5 ends what is left of it; a seed runs that can form the cluster or answer; and the configured
// minimum of nodes runs. Two clusters that exist legitimately need not merge, but must have reported
// each other.
func (s *Sim) Finish(d time.Duration) error {
	if s.Settle(d) {
		return s.Calm()
	}
	s.checkDelayEnded(d)
	if sides := s.nodesByData(); sides != nil && s.err == nil {
		s.finishByData(sides)
		return s.Err()
	}
	switch {
	case s.err != nil || !s.mustConverge():
	case !s.separateClusters && len(s.oracle.shuttingDown) == 0 || !s.mayStaySeparate(): // nodes that missed a shutdown may remain in the ended cluster
		s.fail("I8", "after %v: %s", d, s.whyNotCalm())
	default:
		s.checkSeparateReported(s.now - d)
	}
	return s.Err()
}

// mustConverge reports whether the protocol guarantees that the nodes ids converge. They must share a seed
// list. No ids means all nodes.
func (s *Sim) mustConverge(ids ...int) bool {
	live := s.live(ids)
	if s.anyFrozen() || len(s.cuts) > 0 || s.unreliable() || s.anyResolverFaulty() || s.stuck(live) && !s.anyLiveQuorum(live) || len(live) < s.cfg.MinMembers {
		return false
	}
	if s.usesExternalLease() && s.notedViewLost(live) {
		return false
	}
	seeds := s.seeds
	if len(ids) > 0 {
		seeds = slices.DeleteFunc(slices.Clone(live[0].seeds), func(a string) bool { return s.runsWithOtherData(live[0], s.node(idOf(a))) })
	}
	if s.anyLiveQuorum(live) {
		return slices.ContainsFunc(seeds, func(a string) bool { return s.node(idOf(a)).running() })
	}
	return len(seeds) > 0 && s.node(idOf(seeds[0])).running()
}

// clusters returns the sorted identities of the clusters that the given nodes are in.
func (s *Sim) clusters(live []*node) []member.Identity {
	var list []member.Identity
	for _, n := range live {
		if id := n.seen.views.Identity; !id.IsZero() && !slices.Contains(list, id) {
			list = append(list, id)
		}
	}
	slices.SortFunc(list, member.Identity.Compare)
	return list
}

// mayStaySeparate reports whether several clusters may remain: they are configured only to report
// each other, or they are two live branches, between which an operator must choose. All other
// clusters merge, and a node left without a quorum joins the other cluster alone.
func (s *Sim) mayStaySeparate() bool {
	list := s.clusters(s.live(nil))
	if len(list) < 2 || s.cfg.ReportIslands {
		return len(list) >= 2
	}
	list = slices.DeleteFunc(list, func(id member.Identity) bool { return !s.hasLiveQuorum(id) })
	for i := 1; i < len(list); i++ {
		if list[i].Cluster == list[i-1].Cluster {
			return true
		}
	}
	return false
}

// checkSeparateReported checks that each cluster has reported another, or been reported by one,
// since then. A node reports only the oldest of several others.
func (s *Sim) checkSeparateReported(since time.Duration) {
	list := s.clusters(s.live(nil))
	for _, id := range list {
		reported := slices.ContainsFunc(list, func(other member.Identity) bool {
			return s.oracle.reportedAt[[2]member.Identity{id, other}] > since || s.oracle.reportedAt[[2]member.Identity{other, id}] > since
		})
		if !reported {
			s.fail("island", "cluster %s branch %d and another are side by side, and nobody tells", id.Cluster, id.Branch)
		}
	}
}

// anyLiveQuorum reports whether any of the given nodes is in a cluster that has a quorum.
func (s *Sim) anyLiveQuorum(live []*node) bool {
	return slices.ContainsFunc(s.clusters(live), s.hasLiveQuorum)
}

func (s *Sim) anyFrozen() bool {
	return slices.ContainsFunc(s.nodes[1:], func(n *node) bool { return n.frozen })
}

// stuck reports whether a node cannot find out that its cluster, or the one that removed it, has no
// quorum left. That is so if too few of the last voters' addresses answer, or the silent ones are a
// quorum. A removed node then waits until its process is restarted.
func (s *Sim) stuck(live []*node) bool {
	for _, n := range live {
		switch last := n.seen.views.Decided; {
		case last == nil:
			// Ignore the voters that this cluster has also removed: they know nothing about the others.
			former := n.former.Cluster
			others := slices.DeleteFunc(slices.Clone(former.Voters), func(v member.Node) bool {
				o := s.node(idOf(v.Address))
				return o.running() && o.former.Cluster.Identity == former.Identity
			})
			if len(others) > 0 && (!s.majorityRunning(others) || former.Quorum(s.absent)) {
				return true
			}
		case s.hasLiveQuorum(n.seen.views.Identity):
		case !s.majorityRunning(votersOf(last)), s.quorum(last, s.absent), s.quorum(n.seen.views.Acked, s.absent):
			return true
		}
	}
	return false
}

// majorityRunning reports whether a process runs at most of the addresses.
func (s *Sim) majorityRunning(list []member.Node) bool {
	answers := 0
	for _, n := range list {
		if !s.absent(n) {
			answers++
		}
	}
	return 2*answers > len(list)
}

// absent reports whether no process runs at the address of a node.
func (s *Sim) absent(n member.Node) bool { return !s.node(idOf(n.Address)).running() }

// hasLiveQuorum reports whether the running nodes are a quorum of a cluster's newest decided view, and of
// each later view that a running node has acknowledged. Nodes that died may have decided such a view, so a
// lease needs a quorum of both (rule L3).
func (s *Sim) hasLiveQuorum(id member.Identity) bool {
	var newest *memberstate.View
	for _, n := range s.live(nil) {
		if h := &n.seen.views; h.Identity == id && h.Decided != nil && (newest == nil || h.Decided.Number > newest.Number) {
			newest = h.Decided
		}
	}
	if newest == nil || !s.quorum(newest, s.isResponsive) {
		return false
	}
	for _, n := range s.live(nil) {
		if h := &n.seen.views; h.Identity == id && h.Acked != nil && h.Acked.Number > newest.Number && !s.quorum(h.Acked, s.isResponsive) {
			return false
		}
	}
	return true
}

// allLeaving reports whether all running nodes of a cluster are leaving.
func (s *Sim) allLeaving(id member.Identity) bool {
	return !slices.ContainsFunc(s.live(nil), func(n *node) bool { return n.seen.views.Identity == id && !n.leaving })
}

// isResponsive reports whether this incarnation runs and is not frozen.
func (s *Sim) isResponsive(who member.Node) bool {
	return s.runs(who) && !s.node(idOf(who.Address)).frozen
}

// WhyNotCalm returns why [Sim.Calm] would fail; "" if it would pass.
func (s *Sim) WhyNotCalm() string { return withNodeNames(s.whyNotCalm()) }

// whyNotCalm returns why the nodes are not calm, or "". It skips a node's member list if an equal
// one was checked: nodes with the same facts and view, and no unreachable member, list the same.
func (s *Sim) whyNotCalm(ids ...int) string {
	if sides := s.nodesByData(); len(ids) == 0 && sides != nil {
		for _, side := range sides {
			if what := s.whyNotCalm(side...); what != "" {
				return what
			}
		}
		return ""
	}
	live := s.live(ids)
	if len(live) == 0 {
		return ""
	}
	first := live[0].machine.Outline()
	for _, n := range live {
		snap := n.machine.Outline()
		if what := s.outlineMismatch(n, &snap, &first, live); what != "" {
			return what
		}
	}
	good := map[uint64]bool{}
	for _, n := range live {
		held := n.machine.InspectViews()
		if held.Facts != 0 && held.Unreachable == 0 && good[held.Facts] {
			continue
		}
		if what := s.membersMismatch(n, n.machine.Snapshot().Members, live); what != "" {
			return what
		}
		good[held.Facts] = true
	}
	return ""
}

// live returns the running nodes among ids, or all running nodes if ids is empty.
func (s *Sim) live(ids []int) []*node {
	return slices.DeleteFunc(s.pick(ids), func(n *node) bool { return !n.running() })
}

// outlineMismatch compares n's snapshot, apart from its members, with first, that of another node.
func (s *Sim) outlineMismatch(n *node, snap, first *engine.Snapshot, live []*node) string {
	switch {
	case snap.Identity.IsZero():
		return fmt.Sprintf("%s has not joined", name(n.id))
	case snap.Identity != first.Identity:
		return fmt.Sprintf("%s is in another cluster than %s", name(n.id), name(live[0].id))
	case !snap.Converged:
		return fmt.Sprintf("%s has not converged", name(n.id))
	case snap.View != first.View:
		return fmt.Sprintf("%s is at view %d, %s at %d", name(n.id), snap.View, name(live[0].id), first.View)
	case snap.Leader == "" || snap.Leader != first.Leader:
		return fmt.Sprintf("%s has leader %q, %s has %q", name(n.id), snap.Leader, name(live[0].id), first.Leader)
	}
	return ""
}

// membersMismatch compares the members that n lists with the running nodes.
func (s *Sim) membersMismatch(n *node, members []engine.Member, live []*node) string {
	for i := range members {
		m := &members[i]
		switch id := idOf(m.Address); {
		case id == 0 || !s.node(id).running() || s.node(id).self != m.Node || !contains(live, id):
			return fmt.Sprintf("%s lists %v (%v), which is gone", name(n.id), m.Node, m.Status)
		case m.Status != member.Up:
			return fmt.Sprintf("%s has %v as %v", name(n.id), m.Node, m.Status)
		case !m.Reachable:
			return fmt.Sprintf("%s has %v as unreachable", name(n.id), m.Node)
		}
	}
	if len(members) != len(live) {
		return fmt.Sprintf("%s lists %d members of %d", name(n.id), len(members), len(live))
	}
	return ""
}

// contains reports whether node id is in a list that is sorted by id.
func contains(list []*node, id int) bool {
	_, ok := slices.BinarySearchFunc(list, id, func(n *node, id int) int { return n.id - id })
	return ok
}
