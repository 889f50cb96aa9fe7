package gossiper

import (
	"math/bits"
	"time"

	"github.com/pando-go/pando/clusterd/internal/membership/gossip"
	"github.com/pando-go/pando/clusterd/internal/membership/message"
	"github.com/pando-go/pando/seedjoin/member"
)

// CompareWith makes the next round send a digest to n, which has other facts or a newer view. It
// replaces any earlier choice; the zero node cancels it.
func (g *Gossiper) CompareWith(n member.Node) { g.compareWith = n }

// SendDigest begins an exchange of digests at once.
func (g *Gossiper) SendDigest(to member.Node) { g.cfg.Send(to, g.digest()) }

// SendBuckets sends the answer to a digest, which gets none: so the exchange ends.
func (g *Gossiper) SendBuckets(to member.Node) {
	d := g.digest()
	d.Buckets = g.table.BucketDigests()
	g.cfg.Send(to, d)
}

// digest sums up what this node knows.
func (g *Gossiper) digest() *message.Digest {
	v := g.cfg.Views
	return &message.Digest{Facts: g.table.Digest(), View: v.Decided.Number, Active: v.ActiveNumber()}
}

// OnDigest compares a peer's digest with the local one. behind means that the peer has a newer
// view, which it sends when it gets an answer.
func (g *Gossiper) OnDigest(from member.Node, d *message.Digest, behind bool) {
	differ := !g.Agrees(from, d.Facts)
	if differ {
		g.startRandomDigests()
	}
	switch {
	case len(d.Buckets) == 0 && (differ || behind):
		g.SendBuckets(from)
	case len(d.Buckets) != 0 && differ:
		for _, ask := range g.table.Inquire(d.Buckets) {
			g.cfg.Send(from, &message.Request{Buckets: ask.Buckets, Have: ask.Have})
		}
	}
}

// OnRequest sends the facts that a peer lacks, and asks for those that this node lacks.
func (g *Gossiper) OnRequest(from member.Node, r *message.Request) {
	var want []uint64
	if len(r.Buckets)+len(r.Have) > 0 {
		var lacking []gossip.Facts
		lacking, want = g.table.Compare(r.Buckets, r.Have)
		g.SendFacts(from, lacking...)
	}
	if len(r.Want) > 0 {
		g.SendFacts(from, g.table.Pick(r.Want)...)
	}
	if len(want) > 0 {
		g.cfg.Send(from, &message.Request{Want: want})
	}
}

// Agrees reports whether a peer with this digest has the facts that this node has, and notes
// that it needs to be told nothing then.
func (g *Gossiper) Agrees(from member.Node, digest uint64) bool {
	if digest != g.table.Digest() {
		return false
	}
	if p := g.cfg.Peers.Progress(from); p != nil {
		if p.prevSentSeq == g.table.Seq() { // as with nearly every heartbeat
			return true
		}
		*p = UpToDate(g.table)
	}
	g.Announce(gossip.Facts{})
	g.sendLetters(g.strategy.Heard(g.now(), from, &gossip.Note{Digest: digest}, gossip.Facts{}))
	return true
}

// startRandomDigests sends digests to random peers for as many rounds as an epidemic takes to reach
// all nodes. It is called when facts are seen to differ.
//
// Random peers always mix best, but each node would keep a connection to every other. So at rest
// the digests travel in heartbeats to the ring successors. The ring is ordered by hash and connects
// all nodes. If only some know a fact, two neighbours differ and notice with the next heartbeat.
// They, and all nodes that they then differ from, pick random peers until they stop finding
// differences. Every node also does so now and then, since nodes with different member lists have
// different rings.
func (g *Gossiper) startRandomDigests() {
	rounds := bits.Len(uint(g.cfg.Peers.NumPresent())) + 1
	g.randomDigestsUntil = g.now().Add(time.Duration(rounds) * g.cfg.Interval)
}
