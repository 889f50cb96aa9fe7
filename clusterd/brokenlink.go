package clusterd

import (
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/engine/downing"
	"github.com/pando-go/pando/clusterd/engine/member"
)

// brokenLink is a link of this node that is broken.
type brokenLink struct {
	since time.Time
	told  bool // in the log
}

// followLinks tells the operator of links of this node that are broken: nobody is
// unreachable then, and only the two ends know of what goes on between them. It waits
// some heartbeats, since a link seems broken for one or two after a node was held up.
// A joiner is not let in while its link is broken, so it goes on telling.
func (n *Node) followLinks(now time.Time, s *engine.Snapshot) {
	if len(s.BrokenLinks)+len(n.apart) == 0 {
		return
	}
	apart := map[member.Node]brokenLink{}
	for _, l := range s.BrokenLinks {
		other, own := n.farEnd(l)
		if !own {
			continue
		}
		link, known := n.apart[other]
		switch {
		case !known:
			link.since = now
		case (!link.told || n.upSince.IsZero()) && now.Sub(link.since) >= 3*n.cfg.Timing.Heartbeat:
			n.log.Warn("link to a member is broken, though others reach it", "member", other.Address)
			link.since, link.told = now, true
		}
		apart[other] = link
	}
	for other, link := range n.apart { // order: each is for itself
		_, still := apart[other]
		if link.told && !still && slices.ContainsFunc(s.Members, func(m engine.Member) bool { return m.Node == other && m.Reachable }) {
			n.log.Info("link to a member works again", "member", other.Address)
		}
	}
	n.apart = apart
}

// farEnd returns the other end of a link, if this node is one.
func (n *Node) farEnd(l downing.Link) (_ member.Node, own bool) {
	if l.A == n.self() {
		return l.B, true
	}
	return l.A, l.B == n.self()
}
