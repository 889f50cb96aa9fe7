package sim

import (
	"cmp"
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/internal/membership/core"
	"github.com/pando-go/pando/seedjoin"
	"github.com/pando-go/pando/seedjoin/member"
)

// maxFormDelay is how long a seed that completes handshakes without answering delays forming.
const maxFormDelay = 2 * time.Minute

// seedReply is what a process has heard from one address. Zero times mean never.
type seedReply struct {
	from       member.Node
	answeredAt time.Duration
	votedAt    time.Duration // it knew of no cluster, or the address from the resolver refused the connection
}

// recordReply notes an answer that n receives. A probe that returns to its sender counts as one.
func (s *Sim) recordReply(n *node, p *core.Packet) {
	if p.Join == nil {
		return
	}
	switch b := p.Join.Body.(type) {
	case seedjoin.Probe:
		if p.From == n.self {
			n.replies[b.Asked] = seedReply{p.From, s.now, s.now}
		}
	case seedjoin.Answer:
		r := seedReply{p.From, s.now, n.replies[b.Asked].votedAt}
		if b.State == seedjoin.None {
			r.votedAt = s.now
		}
		n.replies[b.Asked] = r
	}
}

// recordRefusal notes a failed dial of n that counts as a vote.
func (s *Sim) recordRefusal(n *node, c *conn) {
	if c.failure.Nobody {
		n.replies[c.address] = seedReply{votedAt: s.now}
	}
}

// recent reports whether a reply at t still counts. It allows for a slow clock.
func (s *Sim) recent(t time.Duration) bool { return t != 0 && s.now-t <= s.timing().Found*11/10 }

// hasSeedVotes reports whether a majority of n's seeds has recently voted. Names that have led to one
// process are one seed.
func (s *Sim) hasSeedVotes(n *node) bool {
	voted := map[member.Node]bool{}
	for _, address := range n.seeds {
		r := n.replies[address]
		if r.from == n.self && !s.recent(r.answeredAt) { // the name no longer leads to n
			r.from = member.Node{}
		}
		seed := cmp.Or(r.from, member.Node{Address: address})
		switch {
		case address == n.self.Address:
			voted[n.self] = true
		case s.recent(r.votedAt):
			voted[seed] = true
		case !voted[seed] && !dataDiffers(n, s.node(idOf(address))):
			voted[seed] = false
		}
	}
	lead := 0
	for _, yes := range voted { // order: a sum
		if yes {
			lead++
		} else {
			lead--
		}
	}
	return lead > 0
}

// checkFormingByName checks that n has its votes, and has waited for the seeds that it is connected
// to. It allows for a fast clock.
func (s *Sim) checkFormingByName(n *node) {
	if s.formAlone[n.id] {
		return
	}
	if !s.hasSeedVotes(n) {
		s.fail("one", "%s forms a cluster, though most seeds have neither said no nor refused a connection by name", name(n.id))
	}
	for _, address := range n.seeds {
		c := n.conns[address]
		if c != nil && c.open && c.peer != n.self && s.runs(c.peer) && !s.recent(n.replies[address].answeredAt) && s.now-n.startedAt < maxFormDelay*9/10 {
			s.fail("delay", "%s forms a cluster, though %s completes handshakes and has not answered", name(n.id), address)
		}
	}
}

// checkDelayEnded checks, after a time d without changes, that the first seed does not still wait
// although it has its votes and nobody knows of a cluster.
func (s *Sim) checkDelayEnded(d time.Duration) {
	live := s.live(nil)
	knowsCluster := func(n *node) bool { return !n.seen.views.Identity.IsZero() || n.former.Exceed != 0 }
	if !s.names || d < maxFormDelay*11/10+2*s.timing().Found || s.unreliable() || s.anyFrozen() || slices.ContainsFunc(live, knowsCluster) {
		return
	}
	for _, n := range live {
		if len(n.seeds) > 0 && n.seeds[0] == n.self.Address && !n.nonVoting && !s.misledAboutSeeds(n) && s.hasSeedVotes(n) {
			s.fail("delay", "%s has formed no cluster after %v, though most seeds have said no", name(n.id), d)
		}
	}
}

// misled reports whether from's resolver may keep it from reaching to. It cannot once they have met.
func (s *Sim) misled(from, to *node) bool {
	r := &from.resolver
	return s.names && from != to && (from.lookup(to) != to.ip || r.delay > 0 || s.now < r.graceUntil) && !from.remembers(to)
}

// markMisled marks the nodes that may be removed because a resolver keeps them apart.
func (s *Sim) markMisled() {
	if !s.names {
		return
	}
	live := s.live(nil)
	for _, from := range live {
		for _, to := range live {
			if s.misled(from, to) {
				from.disturbed, to.disturbed = true, true
			}
		}
	}
}

// misledAboutSeeds reports whether n may take another address, or itself, for one of its seeds.
func (s *Sim) misledAboutSeeds(n *node) bool {
	return s.now < n.resolver.graceUntil || slices.ContainsFunc(n.seeds, func(address string) bool {
		o := s.node(idOf(address))
		return !n.resolver.down && n.lookup(o) != o.ip
	})
}

func (s *Sim) anyResolverFaulty() bool {
	return slices.ContainsFunc(s.nodes[1:], func(n *node) bool { return n.resolver.faulty() })
}
