package consensus

import (
	"github.com/pando-go/pando/clusterd/engine/gossip"
	"github.com/pando-go/pando/clusterd/engine/member"
	"github.com/pando-go/pando/clusterd/engine/message"
)

// Broadcasts travel a [gossip.Tree] over their audience: the leader hands shares of
// it to k members, these hand on, and what comes back up is added up on the
// way. An acknowledgement is never shortened: it names everybody of its share
// who is missing, and the leader judges that. A broadcast is dropped
// everywhere as soon as a higher term is promised there.
//
// A broadcast carries the difference between two views. Who lacks the former one
// asks for the whole (Lack), and serves its share when that has come.

// broadcastID names a broadcast: a later proposal, or another leader's, is another broadcast.
type broadcastID struct {
	kind   broadcastKind
	term   member.Term // of the leader; of the view in a commit
	number uint64      // of the view that is read, proposed or committed
}

type broadcastKind uint8

const (
	prepareBroadcast broadcastKind = iota
	acceptBroadcast
	commitBroadcast
)

// relay is what this node adds up for the broadcast that it passes on: one at a
// time, since a higher term ends the others.
type relay struct {
	promise  message.Promise // of the highest term promised
	loud     bool            // somebody acknowledged the accept round who is not quiet (rule V4)
	ballot   broadcastID     // the accept round that loud is about
	launched broadcastID     // the last broadcast that this node led
	held     *held           // a broadcast whose base is asked for
}

// held is a broadcast that waits for the view that it builds on.
type held struct {
	from      member.Node
	broadcast *message.Accept
}

func (c *Consensus) newTree() *gossip.Tree[broadcastID, message.Body] {
	return gossip.NewTree[broadcastID, message.Body](gossip.TreeConfig{
		Steady:   true,
		Self:     c.cfg.Self,
		Fanout:   c.cfg.Fanout,
		Hop:      c.cfg.Hop,
		MaxShare: c.cfg.MaxMessage / 2,
		Doubt:    func(n member.Node) bool { return c.node.Doubts(n) || c.views.Removes(n) },
	})
}

// launch sends a broadcast down a tree to its audience. Whom the tree has not
// brought an answer of when it is done, the next calls ask straight: where links
// are slower than the tree is patient, answers come too late for it, but each
// still counts for its sender.
func (c *Consensus) launch(id broadcastID, load message.Body, audience []member.Node) {
	switch {
	case c.broadcasts.Serving(id) || len(audience) == 0:
	case c.relay.launched == id:
		for _, n := range audience {
			c.node.Send(n, load)
		}
	default:
		c.relay.launched = id
		c.broadcasts.Begin(c.now(), id, load, audience, c.cfg.Rand)
		c.ship()
	}
}

// passOn takes over a share of a broadcast, and sends what comes of it.
func (c *Consensus) passOn(from member.Node, id broadcastID, load message.Body, leg message.Leg) {
	c.broadcasts.Take(c.now(), from, id, leg.Ticket, load, leg.Share)
	c.ship()
}

// tally reads what came up a broadcast and returns who is known by it to be reached:
// the sender in any case.
func (c *Consensus) tally(from member.Node, id broadcastID, t *message.Tally) []member.Node {
	reached := c.broadcasts.Hear(c.now(), from, id, t.Ticket, t.Missing, t.Report)
	c.ship()
	return append(reached, from)
}

// ship sends what the broadcasts want sent.
func (c *Consensus) ship() { c.shipAll(c.broadcasts.Flush()) }

func (c *Consensus) shipAll(parcels []gossip.Parcel[broadcastID, message.Body]) {
	for i := range parcels {
		p := &parcels[i]
		if p.Report == 0 {
			c.node.Send(p.To, onLeg(p.Load, message.Leg{Ticket: p.Ticket, Share: p.Share}))
			continue
		}
		c.node.Send(p.To, c.answer(p.Key, message.Tally{Ticket: p.Ticket, Report: p.Report, Missing: p.Missing}))
	}
}

// onLeg returns a copy of a broadcast for one of those who pass it on.
func onLeg(load message.Body, leg message.Leg) message.Body {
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

// answer returns what goes up a broadcast, with what was added up here.
func (c *Consensus) answer(id broadcastID, t message.Tally) message.Body {
	switch id.kind {
	case prepareBroadcast:
		p := c.relay.promise
		p.Tally = t
		return &p
	case acceptBroadcast:
		return &message.Ack{Term: id.term, Number: id.number, Quiet: id == c.relay.ballot && !c.relay.loud, Tally: t}
	}
	return &message.Known{Term: id.term, Number: id.number, Tally: t}
}

// abort drops the broadcasts of lower terms than the one that is promised now.
func (c *Consensus) abort() {
	now := c.views.Promised
	c.broadcasts.Drop(func(id broadcastID) bool { return id.kind != commitBroadcast && id.term.Compare(now) < 0 })
	if c.relay.held != nil && c.relay.held.broadcast.Term.Compare(now) < 0 {
		c.relay.held = nil
	}
}

// resume takes up the broadcast that waited for its base.
func (c *Consensus) resume() {
	h := c.relay.held
	if h == nil || c.views.Decided.Number < h.broadcast.Change.Base {
		return
	}
	c.relay.held = nil
	// What is malformed now was not sent by a sound node; there is nobody to tell.
	_ = c.onAccept(h.from, h.broadcast)
}

// onKnown hears who knows a view that was committed down the tree.
func (c *Consensus) onKnown(from member.Node, k *message.Known) {
	for _, n := range c.tally(from, broadcastID{commitBroadcast, k.Term, k.Number}, &k.Tally) {
		if p := c.cfg.Peers.Link(n); p != nil && k.Number > p.Decided && k.Number <= c.views.Decided.Number {
			p.Decided = k.Number
		}
	}
}
