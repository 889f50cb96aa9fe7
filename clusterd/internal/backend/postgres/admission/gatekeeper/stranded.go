package gatekeeper

import (
	"time"

	"github.com/pando-go/pando/seedjoin/member"
)

// strandedReply is the reply of a stranded node to an inquiry.
type strandedReply struct {
	address string
	at      time.Time
}

// Inquire asks the nodes at these addresses whether they are stranded: their cluster has a quorum and hosts
// kinds of package sharding, but they cannot renew its lease. Only those reply. Unlike a join message, an
// inquiry has no effect on a node of any release. It is safe for concurrent use.
func (g *Gatekeeper) Inquire(addresses []string) {
	for _, address := range addresses {
		if address != g.node.System().Address() {
			g.post(member.Node{Address: address}, message{Inquiry: true})
		}
	}
}

// Stranded returns the address of a node that has replied to an inquiry within the given time, or "". It is
// safe for concurrent use.
func (g *Gatekeeper) Stranded(within time.Duration) string {
	if reply := g.stranded.Load(); reply != nil && time.Since(reply.at) < within {
		return reply.address
	}
	return ""
}

func (g *Gatekeeper) answerInquiry(from member.Node) {
	if g.inMemoryKinds && g.node.MayAct() && !g.cfg.Available() {
		g.post(from, message{Stranded: true})
	}
}
