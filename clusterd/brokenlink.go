package clusterd

import (
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/engine"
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
func (n *Node) followLinks(now time.Time, s *engine.Snapshot) {
	if len(s.BrokenLinks)+len(n.apart) == 0 {
		return
	}
	apart := map[member.Node]brokenLink{}
	for _, l := range s.BrokenLinks {
		other := l.A
		if other == n.self() {
			other = l.B
		} else if l.B != n.self() {
			continue
		}
		link, known := n.apart[other]
		switch {
		case !known:
			link.since = now
		case !link.told && now.Sub(link.since) >= 3*n.cfg.Timing.Heartbeat:
			n.log.Warn("link to a member is broken, though others reach it", "member", other.Address)
			link.told = true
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
