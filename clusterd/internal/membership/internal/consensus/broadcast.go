package consensus

import (
	"math/rand/v2"
	"time"

	"github.com/pando-go/pando/clusterd/internal/membership/gossip"
	"github.com/pando-go/pando/clusterd/internal/membership/memberstate"
	"github.com/pando-go/pando/clusterd/internal/membership/message"
	"github.com/pando-go/pando/seedjoin/member"
)

// Broadcasts travel a [gossip.Tree] over their audience: the leader hands shares of
// it to k members, these hand on, and what comes back up is added up on the
// way. An acknowledgement is never shortened: it names everybody of its share
// who is missing, and the leader judges that. A broadcast is dropped
// everywhere as soon as a higher term is promised there.
//
// A broadcast carries the difference between two views. A node that lacks the former one asks for
// the whole (Lack), and serves its share when that has come.

// broadcastID names a broadcast: a later proposal, or another leader's, is another broadcast.
type broadcastID struct {
	kind   broadcastKind
	term   memberstate.Term // of the leader; of the view in a commit
	number uint64           // of the view that is read, proposed or committed
}

type broadcastKind uint8

const (
	prepareBroadcast broadcastKind = iota
	acceptBroadcast
	commitBroadcast
)

// relay holds the answers that this node aggregates for the broadcast that it forwards. There is
// one at a time, since a higher term ends the others.
type relay struct {
	promise     message.Promise // of the highest term promised
	notQuiet    bool            // some node acknowledged the accept round without Quiet (rule V4)
	acceptID    broadcastID     // the accept round that notQuiet refers to
	lastStarted broadcastID     // the last broadcast that this node led
	deferred    *deferredAccept // nil = none
}

// deferredAccept is an Accept that waits for its base view, which this node has requested.
type deferredAccept struct {
	from   member.Node
	accept *message.Accept
}

// broadcastTree is a [gossip.Tree]. It is an interface so that importers do not compile that type again.
type broadcastTree interface {
	Begin(now time.Time, key broadcastID, load message.Body, audience []member.Node, r *rand.Rand)
	Take(now time.Time, parent member.Node, key broadcastID, ticket uint64, load message.Body, share []member.Node)
	Hear(now time.Time, from member.Node, key broadcastID, ticket uint64, missing []member.Node, report gossip.Report) (reached []member.Node)
	Lost(now time.Time, n member.Node)
	Drop(match func(broadcastID) bool)
	Serving(key broadcastID) bool
	Len() int
	Next(now time.Time) []gossip.Parcel[broadcastID, message.Body]
	Flush() []gossip.Parcel[broadcastID, message.Body]
	Due() time.Time
}

func (c *Consensus) newTree() broadcastTree {
	return gossip.NewTree[broadcastID, message.Body](gossip.TreeConfig{
		Steady:   true,
		Self:     c.cfg.Self,
		Fanout:   c.cfg.Fanout,
		Hop:      c.cfg.Hop,
		MaxShare: c.cfg.MaxMessage / 2,
		Doubt:    func(n member.Node) bool { return c.node.Unreliable(n) || c.views.Removes(n) },
	})
}

// broadcast sends a message down a tree to its audience. Once the tree has finished, further calls
// with the same id send directly. On slow links answers come too late for the tree, but each still
// counts for its sender.
func (c *Consensus) broadcast(id broadcastID, load message.Body, audience []member.Node) {
	switch {
	case c.broadcasts.Serving(id) || len(audience) == 0:
	case c.relay.lastStarted == id:
		for _, n := range audience {
			c.node.Send(n, load)
		}
	default:
		c.relay.lastStarted = id
		c.broadcasts.Begin(c.now(), id, load, audience, c.cfg.Rand)
		c.flushBroadcasts()
	}
}

// forward takes over a share of a broadcast and sends the resulting messages.
func (c *Consensus) forward(from member.Node, id broadcastID, load message.Body, leg message.Leg) {
	c.broadcasts.Take(c.now(), from, id, leg.Ticket, load, leg.Share)
	c.flushBroadcasts()
}

// onTally handles the report of a subtree and returns the nodes that it shows to be reached, always
// including the sender.
func (c *Consensus) onTally(from member.Node, id broadcastID, t *message.Tally) []member.Node {
	reached := c.broadcasts.Hear(c.now(), from, id, t.Ticket, t.Missing, t.Report)
	c.flushBroadcasts()
	return append(reached, from)
}

func (c *Consensus) flushBroadcasts() { c.sendParcels(c.broadcasts.Flush()) }

func (c *Consensus) sendParcels(parcels []gossip.Parcel[broadcastID, message.Body]) {
	for i := range parcels {
		p := &parcels[i]
		if p.Report == 0 {
			c.node.Send(p.To, withLeg(p.Load, message.Leg{Ticket: p.Ticket, Share: p.Share}))
			continue
		}
		c.node.Send(p.To, c.aggregatedReply(p.Key, message.Tally{Ticket: p.Ticket, Report: p.Report, Missing: p.Missing}))
	}
}

// withLeg returns a copy of a broadcast for one of those who pass it on.
func withLeg(load message.Body, leg message.Leg) message.Body {
	switch w := load.(type) {
	case *message.Prepare:
		copied := *w
		copied.Leg = leg
		return &copied
	case *message.Accept:
		copied := *w
		copied.Leg = leg
		return &copied
	case *message.Commit:
		copied := *w
		copied.Leg = leg
		return &copied
	}
	return load
}

// aggregatedReply returns the reply to a broadcast for this node and its share.
func (c *Consensus) aggregatedReply(id broadcastID, t message.Tally) message.Body {
	switch id.kind {
	case prepareBroadcast:
		p := c.relay.promise
		p.Tally = t
		return &p
	case acceptBroadcast:
		return &message.Ack{Term: id.term, Number: id.number, Quiet: id == c.relay.acceptID && !c.relay.notQuiet, Tally: t}
	}
	return &message.Known{Term: id.term, Number: id.number, Tally: t}
}

// abortLowerTerms drops the broadcasts of lower terms than the one that is promised now.
func (c *Consensus) abortLowerTerms() {
	now := c.views.Promised
	c.broadcasts.Drop(func(id broadcastID) bool { return id.kind != commitBroadcast && id.term.Compare(now) < 0 })
	if c.relay.deferred != nil && c.relay.deferred.accept.Term.Compare(now) < 0 {
		c.relay.deferred = nil
	}
}

// resumeDeferredAccept handles the deferred Accept once its base view is known.
func (c *Consensus) resumeDeferredAccept() {
	h := c.relay.deferred
	if h == nil || c.views.Decided.Number < h.accept.Change.Base {
		return
	}
	c.relay.deferred = nil
	// Only a faulty node sends a malformed Accept, and no caller is left to take the error.
	_ = c.onAccept(h.from, h.accept)
}

// onKnown records which nodes a Commit has reached.
func (c *Consensus) onKnown(from member.Node, k *message.Known) {
	for _, n := range c.onTally(from, broadcastID{commitBroadcast, k.Term, k.Number}, &k.Tally) {
		if p := c.cfg.Peers.Link(n); p != nil && k.Number > p.Decided && k.Number <= c.views.Decided.Number {
			p.Decided = k.Number
		}
	}
}
