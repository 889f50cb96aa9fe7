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

// oracle is the global knowledge that invariants are checked against: all that any node decided.
type oracle struct {
	chains         map[member.Identity]*chain
	upNumbers      map[incarnation]uint64
	activeRemovals map[incarnation]int // for each active removal, the first node that knew of it
	newestActive   map[member.Identity]uint64
	claims         map[member.Identity]*[hostedNames][]claim
	ownersView     *memberstate.View // the view that owners is about; nil = none
	owners         [hostedNames]member.Node
	removed        map[incarnation]uint64 // number of the first known view without it
	acks           map[proposal]map[member.Node]bool
	newestAcked    map[incarnation]uint64 // number of the newest view that it acknowledged

	data         map[member.ClusterID]string          // the data of each cluster
	reportedAt   map[[2]member.Identity]time.Duration // when the first cluster last reported the second
	shuttingDown map[member.Identity]bool             // the clusters that an operator is shutting down

	branchStart map[member.Identity]uint64          // number of a branch's first view, which no quorum decided
	predecessor map[member.Identity]member.Identity // the previous branch, if the new one knew all of its views
}

// incarnation is a node in one cluster.
type incarnation struct {
	id   member.Identity
	node member.Node
}

// proposal names the content of a view: a leader writes each number once.
type proposal struct {
	id     member.Identity
	number uint64
	term   memberstate.Term
}

// chain holds the decided views of one identity, sorted by number.
type chain struct {
	views       []*memberstate.View
	firstSeenBy []int // for each view, the first node that knew it
}

func newOracle() oracle {
	return oracle{
		chains:         map[member.Identity]*chain{},
		upNumbers:      map[incarnation]uint64{},
		removed:        map[incarnation]uint64{},
		activeRemovals: map[incarnation]int{},
		newestActive:   map[member.Identity]uint64{},
		claims:         map[member.Identity]*[hostedNames][]claim{},
		acks:           map[proposal]map[member.Node]bool{},
		newestAcked:    map[incarnation]uint64{},
		shuttingDown:   map[member.Identity]bool{},
		data:           map[member.ClusterID]string{},
		reportedAt:     map[[2]member.Identity]time.Duration{},
		predecessor:    map[member.Identity]member.Identity{},
		branchStart:    map[member.Identity]uint64{},
	}
}

// checkViews checks I2 and I4 after the views of node n have changed.
func (s *Sim) checkViews(n *node, now *membership.Inspection) {
	before := &n.seen.views
	s.checkData(n, now.Identity)
	s.checkAdvance(n, "acknowledged", before, now, before.Acked, now.Acked)
	s.checkAdvance(n, "decided", before, now, before.Decided, now.Decided)
	s.checkAdvance(n, "active", before, now, before.Active, now.Active)
	if now.Active != nil && (now.Decided == nil || now.Active.Number > now.Decided.Number) {
		s.fail("I2", "%s holds view %d active beyond what it knows decided", name(n.id), now.Active.Number)
	}
	if now.Acked != nil {
		s.recordAck(n, now)
	}
	if id := now.Identity; id.Branch != 0 && s.oracle.branchStart[id] == 0 && now.Decided != nil {
		s.oracle.branchStart[id] = now.Decided.Number
	}
	if now.Active != before.Active {
		s.checkActive(n, now)
	}
	if now.Active != nil && now.Active.Number >= s.oracle.branchStart[now.Identity] { // an earlier view belongs to the previous branch
		s.recordDecided(n, now.Identity, now.Active)
	}
	s.recordDecided(n, now.Identity, now.Decided)
	s.updateKnowledge(n, now)
}

// checkAdvance checks that a node never returns to an earlier view, or changes its cluster.
func (s *Sim) checkAdvance(n *node, what string, was, is *membership.Inspection, before, now *memberstate.View) {
	switch {
	case before == nil:
	case now == nil:
		s.fail("I2", "%s forgets %s view %d", name(n.id), what, before.Number)
	case is.Identity.Cluster != was.Identity.Cluster || is.Identity.Branch < was.Identity.Branch:
		s.fail("I2", "%s moves from cluster %v to %v", name(n.id), was.Identity.Cluster, is.Identity.Cluster)
	case now.Number < before.Number:
		s.fail("I2", "%s goes back from %s view %d to %d", name(n.id), what, before.Number, now.Number)
	}
}

// checkActive checks V4: a node considers a view active only if all its voters and non-voting hosts
// have acknowledged it or a later one.
func (s *Sim) checkActive(n *node, now *membership.Inspection) {
	v := now.Active
	acks := s.oracle.acks[proposal{now.Identity, v.Number, v.Term}]
	for i := range v.Members {
		m := &v.Members[i]
		if m.Status.Hosts() && !acks[m.Node] && s.oracle.newestAcked[incarnation{now.Identity, m.Node}] <= v.Number {
			s.fail("active", "%s takes view %d for active, which %v has not acknowledged", name(n.id), v.Number, m.Node)
		}
	}
}

// recordAck notes that n acknowledged a view.
func (s *Sim) recordAck(n *node, now *membership.Inspection) {
	if n.seen.views.Acked == now.Acked {
		return
	}
	key := proposal{now.Identity, now.Acked.Number, now.Acked.Term}
	if s.oracle.acks[key] == nil {
		s.oracle.acks[key] = map[member.Node]bool{}
	}
	s.oracle.acks[key][n.self] = true
	s.oracle.newestAcked[incarnation{now.Identity, n.self}] = now.Acked.Number
}

// recordDecided puts a decided view into the chain of its cluster, or compares it with
// the one that is there.
func (s *Sim) recordDecided(n *node, id member.Identity, v *memberstate.View) {
	if v == nil {
		return
	}
	c := s.oracle.chains[id]
	if c == nil {
		switch {
		case id.Branch == 0:
			s.checkForming(n)
		case !s.recovering: // an operator's recovery may create any branch
			s.oracle.shuttingDown[id] = s.oracle.shuttingDown[n.seen.views.Identity]
			s.checkSuccession(n, id, v)
		}
		c = &chain{}
		s.oracle.chains[id] = c
	}
	i, found := slices.BinarySearchFunc(c.views, v.Number, func(w *memberstate.View, k uint64) int {
		return cmp.Compare(w.Number, k)
	})
	if found {
		if c.views[i] != v && contentOf(c.views[i]) != contentOf(v) {
			s.fail("I2", "view %d is %s at %s and %s at %s",
				v.Number, contentOf(c.views[i]), name(c.firstSeenBy[i]), contentOf(v), name(n.id))
		}
		return
	}
	c.views = slices.Insert(c.views, i, v)
	c.firstSeenBy = slices.Insert(c.firstSeenBy, i, n.id)
	s.checkEntries(n, id, v)
	if i > 0 {
		s.checkStep(n, id, c.views[i-1], v)
	}
	if i+1 < len(c.views) {
		s.checkStep(n, id, v, c.views[i+1])
	}
	s.markDisturbed()
}

// checkEntries checks the members of a newly decided view.
func (s *Sim) checkEntries(n *node, id member.Identity, v *memberstate.View) {
	for i := range v.Members {
		m := &v.Members[i]
		if i > 0 {
			s.checkOrder(n, v.Members[i-1].Node, m.Node)
		}
		s.checkUpNumber(n, id, m.Node, m.UpNumber)
		if k, ok := s.oracle.removed[incarnation{id, m.Node}]; ok && k < v.Number {
			s.fail("removed", "view %d lists %v, which view %d had removed", v.Number, m.Node, k)
		}
	}
}

// checkStep compares decided view a with a later one, b. There may be views between them that have not been
// observed yet.
func (s *Sim) checkStep(n *node, id member.Identity, a, b *memberstate.View) {
	if b.Number == a.Number+1 && b.Number != s.oracle.branchStart[id] {
		s.checkDecided(id, a, b)
	}
	for i := range a.Members {
		old := &a.Members[i]
		now := b.At(old.Address)
		switch {
		case now == nil || now.UID > old.UID:
			s.recordRemoval(n, id, b, old.Node)
		case now.UID < old.UID:
			s.fail("I5", "view %d has %v after %v", b.Number, now.Node, old.Node)
		case now.Status < old.Status:
			s.fail("status", "view %d moves %v back from %v to %v", b.Number, old.Node, old.Status, now.Status)
		}
	}
}

// checkDecided checks V3 for b, which follows a without a gap: a quorum of a's voters has acknowledged b,
// and b adds no more voters than a has. A leader that is a quorum by itself may go through several views at
// once, so whoever acknowledged a later view counts too.
func (s *Sim) checkDecided(id member.Identity, a, b *memberstate.View) {
	acks := s.oracle.acks[proposal{id, b.Number, b.Term}]
	if s.usesExternalLease() {
		s.checkNoted(id, b)
	} else if !s.quorum(a, func(who member.Node) bool { return acks[who] || s.oracle.newestAcked[incarnation{id, who}] > b.Number }) {
		s.fail("I4", "view %d is taken as decided without a quorum of view %d: %d acknowledged it", b.Number, a.Number, len(acks))
	}
	if addedVoters(a, b) > max(1, a.Voters()) {
		s.fail("I4", "view %d adds more voters than view %d has", b.Number, a.Number)
	}
}

// quorum reports whether the voters of v for which have returns true form a quorum.
func (s *Sim) quorum(v *memberstate.View, have func(member.Node) bool) bool {
	if s.cfg.Downing != nil {
		return s.cfg.Downing.Quorum(v.Members, have)
	}
	return majority(v, have)
}

// majority is a simple, independent implementation of keep-majority, against which the engine is checked.
func majority(v *memberstate.View, have func(member.Node) bool) bool {
	var all, some int
	var oldest *member.Entry
	for i := range v.Members {
		m := &v.Members[i]
		if !m.Votes() {
			continue
		}
		all++
		if have(m.Node) {
			some++
		}
		if oldest == nil || m.UpNumber < oldest.UpNumber {
			oldest = m
		}
	}
	return 2*some > all || 2*some == all && oldest != nil && have(oldest.Node)
}

// recordRemoval records that view v removes a node, and checks that the removal was justified.
func (s *Sim) recordRemoval(n *node, id member.Identity, v *memberstate.View, who member.Node) {
	key := incarnation{id, who}
	if k, ok := s.oracle.removed[key]; !ok || v.Number < k {
		s.oracle.removed[key] = v.Number
	}
	if !s.oracle.shuttingDown[id] {
		s.checkHealthy(n, who)
	}
}

// checkHealthy fails if the removed node was healthy and wanted to stay.
func (s *Sim) checkHealthy(n *node, who member.Node) {
	id := idOf(who.Address)
	if id == 0 || s.node(id).self != who {
		return
	}
	if r := s.node(id); r.running() && !s.removable(r) {
		s.fail("healthy", "%s learns that %v was removed, which was well", name(n.id), who)
	}
}

// inView reports whether this very incarnation is in the view.
func inView(v *memberstate.View, who member.Node) bool { return v != nil && v.Find(who) != nil }

// addedVoters counts the members that vote in b but not in a.
func addedVoters(a, b *memberstate.View) (n int) {
	for i := range b.Members {
		if m := &b.Members[i]; m.Votes() && !a.Votes(m.Node) {
			n++
		}
	}
	return n
}

func votersOf(v *memberstate.View) (list []member.Node) {
	for i := range v.Members {
		if m := &v.Members[i]; m.Votes() {
			list = append(list, m.Node)
		}
	}
	return list
}

// checkVoters checks I4 for a node's snapshot: each voter must come from a decided view.
func (s *Sim) checkVoters(n *node, snap *engine.Snapshot) {
	decided, active := n.seen.views.Decided, n.seen.views.Active
	for i := range snap.Members {
		m := &snap.Members[i]
		if m.UpNumber != 0 && !inView(decided, m.Node) && !inView(active, m.Node) {
			s.fail("I4", "%s shows %v as a voter, which no view that it knows decided lists", name(n.id), m.Node)
		}
	}
	if active != nil {
		s.checkShown(n, snap, active)
	}
}

// checkShown checks V5: the members with an upNumber in a node's snapshot must match its active view. Both
// lists are sorted.
func (s *Sim) checkShown(n *node, snap *engine.Snapshot, active *memberstate.View) {
	byAddress := func(m *engine.Member, e *member.Entry) int { return member.CompareAddress(m.Address, e.Address) }
	for m, want := range member.Pairs(snap.Members, member.Each(active.Members), byAddress) {
		switch {
		case want == nil && m.UpNumber != 0:
			s.fail("shown", "%s shows %v, which its active view %d does not list", name(n.id), m.Node, active.Number)
			return
		case want != nil && (m == nil || m.Node != want.Node || m.Status != want.Status || m.UpNumber != want.UpNumber):
			s.fail("shown", "%s does not show %v as %v, which its active view %d lists", name(n.id), want.Node, want.Status, active.Number)
			return
		}
	}
}
