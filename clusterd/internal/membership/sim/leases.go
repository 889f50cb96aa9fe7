package sim

import (
	"slices"
	"time"

	"github.com/cespare/xxhash/v2"

	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/internal/membership/memberstate"
	"github.com/pando-go/pando/clusterd/internal/membership/rules"
	"github.com/pando-go/pando/seedjoin/member"
)

// The two lease invariants are checked from the viewpoint of a process, which compares its lease with its
// own clock before it handles a message for a name that it hosts.
//
// I3 is about the protocol alone. Once any node knows that a view is active, no node that this or
// an earlier view removed may hold a valid lease, even if it is frozen, slow or cut off.
//
// I1 adds hosted names in the simplest way that the placement rules allow: a
// name belongs to the highest-scoring host of the active view. Its holder hands
// it on when its own active view gives it to another; if the holder is removed
// in a view that the next owner knows to be active, the next owner takes it, as
// the leader would issue its token again. A name may have several claimants but
// never two with a valid lease.
//
// Both hold across a succession: see [Sim.checkSuccession].

// hostedNames is how many hosted names each cluster has.
const hostedNames = 3

// claim is a process that holds a name, or held it and does not know yet that it
// was taken away.
type claim struct {
	holder member.Node
	taken  bool // another one holds the name now
}

// checkLeases checks I1 and I3 after an event at n.
func (s *Sim) checkLeases(n *node, moved bool) {
	id := n.seen.views.Identity
	if id.IsZero() {
		return
	}
	s.trackLease(n)
	if moved {
		s.recordActiveRemovals(n, id)
		s.placeNames(n, id)
	}
	if n.seen.removedFrom == id {
		s.checkRemovedHasNoLease(n)
	}
	claims := s.oracle.claims[id]
	if claims == nil {
		return
	}
	for i, list := range claims {
		if len(list) > 1 {
			s.checkClaims(id, i, list)
		}
	}
}

// hasLease reports whether n's lease allows it to start handling a message now.
func (s *Sim) hasLease(n *node) bool {
	if s.cfg.Without.Has(rules.L5Clock) {
		return n.running() && n.machine.Lease().View != 0
	}
	return n.running() && n.machine.Lease().Valid(s.clock(n))
}

// recordActiveRemovals records the nodes that n's active view, or an earlier one, removed.
func (s *Sim) recordActiveRemovals(n *node, id member.Identity) {
	active := n.seen.views.Active
	if active == nil || active.Number <= s.oracle.newestActive[id] {
		return
	}
	s.oracle.newestActive[id] = active.Number
	if former, ok := s.oracle.predecessor[id]; ok && active.Number >= s.oracle.branchStart[id] {
		delete(s.oracle.claims, former) // the rest of the former branch no longer affects this branch's names
		for _, o := range s.live(nil) {
			if o.seen.views.Identity == former { // it was left behind
				o.seen.removedFrom, s.oracle.activeRemovals[incarnation{former, o.self}] = former, n.id
				s.checkRemovedHasNoLease(o)
			}
		}
	}
	for who, number := range s.oracle.removed { // order: the iterations are independent, and a failure ends the run
		if _, known := s.oracle.activeRemovals[who]; known || who.id != id || number > active.Number {
			continue
		}
		s.oracle.activeRemovals[who] = n.id
		at := s.node(idOf(who.node.Address))
		if at.self != who.node {
			continue
		}
		if here := at.seen.views.Identity == id; here || at.seen.removedFrom.IsZero() {
			at.seen.removedFrom = id
			if here { // a node that a recovery left behind may live on in the former branch
				s.checkRemovedHasNoLease(at)
			}
		}
	}
}

func (s *Sim) checkRemovedHasNoLease(n *node) {
	if s.hasLease(n) {
		by := s.oracle.activeRemovals[incarnation{n.seen.views.Identity, n.self}]
		s.fail("I3", "%s knows the removal of %s to be active, whose lease lasts %v yet",
			name(by), name(n.id), n.machine.Lease().Until.Sub(s.clock(n)).Round(time.Millisecond))
	}
}

// placeNames lets n hand off and take names as its active view says.
func (s *Sim) placeNames(n *node, id member.Identity) {
	active := n.seen.views.Active
	if active == nil || !n.running() {
		return
	}
	if s.oracle.claims[id] == nil {
		s.oracle.claims[id] = &[hostedNames][]claim{}
	}
	owners := s.owners(active)
	// A node that never learned of its admission to the former branch joins again, and holds no names.
	_, succeeded := s.oracle.predecessor[id]
	anew := succeeded && !inView(n.seen.views.Decided, n.self)
	for i := range hostedNames {
		list := &s.oracle.claims[id][i]
		*list = slices.DeleteFunc(*list, func(c claim) bool {
			return s.node(idOf(c.holder.Address)).self != c.holder || anew && c.holder == n.self
		})
		owner := owners[i]
		at := slices.IndexFunc(*list, func(c claim) bool { return !c.taken })
		if at < 0 && succeeded { // the node that took the name from n in the former branch has ended
			*list = slices.DeleteFunc(*list, func(c claim) bool { return c.holder == n.self })
		}
		switch {
		case at < 0 && owner == n.self:
			*list = append(*list, claim{holder: n.self})
		case at < 0:
		case (*list)[at].holder == n.self && owner != n.self:
			(*list)[at].holder = owner // handed over
		case owner == n.self && active.Find((*list)[at].holder) == nil && active.Number > s.firstViewWith(id, (*list)[at].holder):
			(*list)[at].taken = true
			*list = append(*list, claim{holder: n.self})
		}
	}
}

// firstViewWith returns the number of the first decided view that lists who.
func (s *Sim) firstViewWith(id member.Identity, who member.Node) uint64 {
	if former, ok := s.oracle.predecessor[id]; ok {
		if number := s.firstViewWith(former, who); number != 0 {
			return number
		}
	}
	if c := s.oracle.chains[id]; c != nil {
		for _, v := range c.views {
			if inView(v, who) {
				return v.Number
			}
		}
	}
	return 0
}

func (s *Sim) checkClaims(id member.Identity, i int, list []claim) {
	var holders []string
	for _, c := range list {
		if n := s.node(idOf(c.holder.Address)); n.self == c.holder && s.oracle.claims[n.seen.views.Identity] == s.oracle.claims[id] && s.hasLease(n) {
			holders = append(holders, name(n.id))
		}
	}
	if len(holders) > 1 {
		s.fail("I1", "%v may all begin a message of name %d", holders, i)
	}
}

// owners returns the host of each name in a view. It caches the last result, since all nodes reach a view
// at about the same time.
func (s *Sim) owners(v *memberstate.View) *[hostedNames]member.Node {
	if s.oracle.ownersView != v {
		s.oracle.ownersView = v
		for i := range hostedNames {
			s.oracle.owners[i] = ownerOf(v, i)
		}
	}
	return &s.oracle.owners
}

// ownerOf returns the host of name i in a view: the eligible member with the highest score.
func ownerOf(v *memberstate.View, i int) (owner member.Node) {
	best := uint64(0)
	for j := range v.Members {
		m := &v.Members[j]
		if !m.Status.Hosts() {
			continue
		}
		if score := xxhash.Sum64String(m.Node.String() + string(rune('a'+i))); owner.IsZero() || score > best {
			owner, best = m.Node, score
		}
	}
	return owner
}

// Lease returns the lease that node id shows now, by its own clock, and whether
// it is valid.
func (s *Sim) Lease(id int) (engine.Lease, bool) {
	n := s.node(id)
	if !n.running() {
		return engine.Lease{}, false
	}
	return n.machine.Lease(), s.hasLease(n)
}
