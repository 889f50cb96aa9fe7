package clusterd

import (
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/engine/downing"
	"github.com/pando-go/pando/seedjoin/member"
)

// brokenLink is a link of this node that is broken.
type brokenLink struct {
	since  time.Time
	logged bool
}

// logBrokenLinks logs this node's broken links. A broken link makes no member unreachable, so only
// its two ends notice. The warning waits three heartbeats, since a link looks broken for one or two
// after a node stalled. A joining node repeats it, since the link blocks its join.
func (n *Node) logBrokenLinks(now time.Time, s *engine.Snapshot) {
	if len(s.BrokenLinks)+len(n.brokenLinks) == 0 {
		return
	}
	broken := map[member.Node]brokenLink{}
	for _, l := range s.BrokenLinks {
		other, own := n.linkPeer(l)
		if !own {
			continue
		}
		link, known := n.brokenLinks[other]
		switch {
		case !known:
			link.since = now
		case (!link.logged || n.upSince.IsZero()) && now.Sub(link.since) >= 3*n.cfg.Timing.Heartbeat:
			n.log.Warn("link to a member is broken, although other nodes reach it", "member", other.Address)
			link.since, link.logged = now, true
		}
		broken[other] = link
	}
	for other, link := range n.brokenLinks { // order: each is for itself
		_, still := broken[other]
		if link.logged && !still && slices.ContainsFunc(s.Members, func(m engine.Member) bool { return m.Node == other && m.Reachable }) {
			n.log.Info("link to a member restored", "member", other.Address)
		}
	}
	n.brokenLinks = broken
}

// linkPeer returns the other end of a link, if this node is one.
func (n *Node) linkPeer(l downing.Link) (_ member.Node, own bool) {
	if l.A == n.self() {
		return l.B, true
	}
	return l.A, l.B == n.self()
}
