package gossiper

import (
	"math/bits"
	"time"

	"github.com/pando-go/pando/clusterd/engine/gossip"
	"github.com/pando-go/pando/clusterd/engine/member"
	"github.com/pando-go/pando/clusterd/engine/message"
)

// CompareWith has the next round send a digest to a peer that was seen to know other facts or
// a newer view, in place of any other; the zero node is nobody.
func (g *Gossiper) CompareWith(n member.Node) { g.compare = n }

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

// OnDigest compares. behind says that the sender knows a newer view, which an answer
// makes it send.
func (g *Gossiper) OnDigest(from member.Node, d *message.Digest, behind bool) {
	differ := !g.Agrees(from, d.Facts)
	if differ {
		g.mix()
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
		if p.before == g.table.Seq() { // as with nearly every heartbeat
			return true
		}
		*p = UpToDate(g.table)
	}
	g.Announce(gossip.Facts{})
	g.post(g.strategy.Heard(g.now(), from, &gossip.Note{Digest: digest}, gossip.Facts{}))
	return true
}

// mix has digests go to anybody for as many rounds as an epidemic takes to
// reach all: facts differ somewhere.
//
// A digest to anybody would always mix best, and would have each node keep a connection
// to every other. So at rest the heartbeats have it, which go to successors on the ring. The
// ring is ordered by hashes, so whom news did not reach is scattered over it, and the ring
// connects all: wherever some know a fact and others do not, two neighbours differ and find
// that out with the next heartbeat. From then on these two, and all whom they come to differ
// with, draw among all members until they have long met nobody who differs, as an epidemic
// wants it. And now and then everybody does, since nodes that list different members have
// different rings.
func (g *Gossiper) mix() {
	rounds := bits.Len(uint(g.cfg.Peers.Present())) + 1
	g.mixing = g.now().Add(time.Duration(rounds) * g.cfg.Interval)
}
