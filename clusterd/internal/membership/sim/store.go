package sim

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/pando-go/pando/clusterd/engine/downing"
	"github.com/pando-go/pando/clusterd/internal/membership"
	"github.com/pando-go/pando/clusterd/internal/membership/core"
	"github.com/pando-go/pando/clusterd/internal/membership/memberstate"
	"github.com/pando-go/pando/seedjoin/member"
)

// store is the external lease of a world, for nodes whose strategy is downing.Leased. It is as
// adversarial as the rules allow: it gives the lease away as early as the fastest clock of a
// waiting node would, and its answers may be lost or late.
type store struct {
	owner  string
	number uint64
	note   string
	until  time.Duration   // when another node may acquire the lease
	noted  map[string]bool // every note that was ever stored
	cut    map[int]bool    // nodes that do not reach it
}

// CutStore keeps nodes from reaching the external lease.
func (s *Sim) CutStore(ids ...int) {
	s.recordAction("store cut from %v", ids)
	for _, id := range ids {
		if s.store.cut == nil {
			s.store.cut = map[int]bool{}
		}
		s.store.cut[id] = true
		s.node(id).disturbed = true // without the store it may lose its cluster
	}
}

// HealStore lets all nodes reach the lease again.
func (s *Sim) HealStore() {
	s.recordAction("store healed")
	clear(s.store.cut)
}

// StoreOwner returns the id of the node that holds the lease, 0 for none.
func (s *Sim) StoreOwner() int {
	if s.store.owner == "" || s.now >= s.store.until {
		return 0
	}
	address, _, _ := strings.Cut(s.store.owner, "#")
	return idOf(address)
}

// usesExternalLease reports whether the downing strategy relies on the external lease.
func (s *Sim) usesExternalLease() bool {
	_, ok := s.cfg.Downing.(downing.Leased)
	return ok
}

// sendClaim sends a claim to the external lease. The claims of one node arrive in order.
func (s *Sim) sendClaim(n *node, c membership.Claim) {
	n.claimArrivesAt = max(n.claimArrivesAt, s.now+s.storeLag())
	s.push(event{at: n.claimArrivesAt, kind: evClaim, to: n.id, uid: n.self.UID, extra: &eventExtra{claim: &c}})
}

// storeLag is how long a claim or an answer is under way: as long as a packet.
func (s *Sim) storeLag() time.Duration {
	return s.cfg.Link.Min + time.Duration(s.rng.Int64N(int64(s.cfg.Link.Max)))
}

// handleClaim carries out a claim and answers.
func (s *Sim) handleClaim(n *node, c *membership.Claim) {
	if s.store.cut[n.id] {
		if !c.Release {
			s.respond(n, membership.Denied{Stamp: c.Stamp})
		}
		return
	}
	st := &s.store
	mine := st.owner == c.Owner
	switch {
	case c.Release:
		if mine {
			st.owner = ""
		}
		return
	case c.Renew && !mine:
		s.respond(n, membership.Denied{Stamp: c.Stamp, Lost: true})
		return
	case !c.Renew && !mine && st.owner != "" && s.now < st.until:
		s.respond(n, membership.Denied{Stamp: c.Stamp})
		return
	case c.Renew:
		st.write(c.Note)
	case !mine:
		st.owner = c.Owner
		st.number++
	}
	// A waiting node waits for TTL·(1+ρ)/(1−ρ) of its own clock, which may be fast by ρ.
	st.until = s.now + time.Duration(float64(c.TTL)/(1-maxDrift))
	s.respond(n, membership.Granted{Stamp: c.Stamp, Number: st.number, Note: st.note})
}

// maxDrift is ρ, the maximum clock drift that the protocol assumes.
const maxDrift = 0.05

func (st *store) write(note string) {
	st.note = note
	if st.noted == nil {
		st.noted = map[string]bool{}
	}
	// Omit the last field, which is the term's counter.
	st.noted[note[:strings.LastIndexByte(note, ' ')]] = true
}

func (s *Sim) respond(n *node, answer core.Input) {
	if s.cfg.Link.Loss > 0 && s.rng.Float64() < s.cfg.Link.Loss {
		return // the node times out
	}
	s.push(event{at: s.now + s.storeLag(), kind: evClaimResult, to: n.id, uid: n.self.UID, extra: &eventExtra{answer: answer}})
}

// checkNoted checks that a view decided by the lease holder was first written to the lease's note.
func (s *Sim) checkNoted(id member.Identity, v *memberstate.View) {
	if !s.store.has(id, v.Number) {
		s.fail("I4", "view %d is taken as decided, and was not noted beside the lease", v.Number)
	}
}

// has reports whether a view was ever noted.
func (st *store) has(id member.Identity, number uint64) bool {
	return st.noted[fmt.Sprintf("%x %d %d", id.Cluster[:], id.Branch, number)]
}

// notedViewLost reports whether the lease's note names a view that none of the given nodes has
// acknowledged. The view may belong to one of their clusters, or to a later one that has ended. None of
// them may then take the lease until an operator intervenes.
func (s *Sim) notedViewLost(live []*node) bool {
	list := s.clusters(live)
	if noted, _, _ := strings.Cut(s.store.note, " "); len(list) > 0 && noted > fmt.Sprintf("%x", list[len(list)-1].Cluster[:]) {
		return true
	}
	return slices.ContainsFunc(list, func(id member.Identity) bool {
		return !slices.ContainsFunc(live, func(n *node) bool {
			h := &n.seen.views
			return h.Identity == id && !s.store.has(id, h.Acked.Number+1) && !s.decidedOtherwise(id, h.Acked)
		})
	})
}

// decidedOtherwise reports whether a view with the same number and another content was decided.
func (s *Sim) decidedOtherwise(id member.Identity, v *memberstate.View) bool {
	c := s.oracle.chains[id]
	return c != nil && slices.ContainsFunc(c.views, func(w *memberstate.View) bool {
		return w.Number == v.Number && contentOf(w) != contentOf(v)
	})
}
