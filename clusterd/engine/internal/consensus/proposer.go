package consensus

import (
	"time"

	"github.com/pando-go/pando/clusterd/engine/internal/externallease"
	"github.com/pando-go/pando/clusterd/engine/internal/proposal"
	"github.com/pando-go/pando/clusterd/engine/member"
	"github.com/pando-go/pando/clusterd/engine/message"
	"github.com/pando-go/pando/clusterd/engine/rules"
)

// What a leader does, as the proposer of Paxos: it asks for the next view (package proposal),
// has a quorum decide it, and sees it become active. Who leads is said in package leader, and
// how the others answer in voter.go.

// lead is what a node keeps while it leads, or tries to.
type lead struct {
	ballot   proposal.Ballot
	drafts   proposal.Drafts
	recovery *message.Recovered // what the survivors of a recovery are told until they show that they know; nil = none

	known   uint64    // number of the view that all its voters are known to know
	knownAt time.Time // since when

	tried  time.Time // when this node last drew a term
	resend time.Time // when the unanswered messages of a broadcast are due again
	remind time.Time // when those who do not know the decided view are told again
	rest   time.Time // no new proposal before: another leader is at work
	lost   int       // refusals since the last view
	seen   uint64    // the highest counter of a term that beat this node's

	due time.Time // when Drive wants to be called again; zero = not by itself
}

// stepDown gives way to a higher term: whatever is in flight is for its leader to
// find, and this node leaves it in peace until a time.
func (l *lead) stepDown(until time.Time) { l.ballot, l.rest = proposal.Ballot{}, until }

// Drive does what there is to do for a leader: follow the proposal in flight,
// see the decided view become active, propose the next. It reports whether it is due
// again at once.
func (c *Consensus) Drive() (again bool) {
	l := &c.lead
	l.due = time.Time{}
	if l.ballot.Overtaken(c.views.Decided) {
		l.ballot.Done()
	}
	if v := l.ballot.Proposal; v != nil && v.Number > c.views.Decided.Number {
		c.pursue()
	} else if c.activate(); c.Leads() {
		c.propose()
	}
	return c.takeNews()
}

// Leads reports whether this node is the leader and may act as one.
func (c *Consensus) Leads() bool { return c.node.Leader() == c.cfg.Self && c.cfg.Lease.Holds() }

// propose starts what is due: a prepare round when this node has just taken over,
// else the next view.
func (c *Consensus) propose() {
	l := &c.lead
	if c.cfg.External != nil && !c.cfg.External.Holds(c.now()) {
		return // only its holder leads
	}
	if !c.views.Decided.Votes(c.cfg.Self) {
		return // a leader never removes itself, which leaves a voter only if it is one
	}
	if c.views.Promised.Compare(l.ballot.Term) > 0 {
		l.ballot.Term = member.Term{}
	}
	next, unfinished := c.node.NextView(&l.drafts), l.ballot.Unfinished()
	astray := next == nil && unfinished == nil && c.astray()
	if next == nil && unfinished == nil && !astray {
		return
	}
	if c.now().Before(l.rest) {
		c.DriveAt(l.rest)
		return
	}
	switch {
	case l.ballot.Term.Counter == 0 || astray:
		c.takeOver()
	case !c.promisedByQuorum():
		c.sendPrepare()
	case unfinished != nil:
		c.sendAccept(unfinished)
	case next != nil:
		next.Term = l.ballot.Term
		c.sendAccept(next)
	}
}

// astray reports whether somebody acknowledged a view that was never decided
// here, and nobody has finished it for a while: its leader is gone.
func (c *Consensus) astray() bool {
	patience := 2 * c.cfg.Retry
	if c.now().Sub(c.changed) < patience || c.now().Sub(c.lead.tried) < patience {
		return false
	}
	decided := c.views.Decided.Number
	if c.views.Acked.Number > decided {
		return true
	}
	for p := range c.cfg.Peers.Links {
		if p.Acked > decided && c.views.Decided.Hosts(p.Node) && c.node.Reachable(p.Node) {
			return true
		}
	}
	return false
}

// takeOver draws a term above all that this node has heard of, promises it to
// itself and reads what the voters know.
func (c *Consensus) takeOver() {
	l := &c.lead
	counter := max(c.views.Promised.Counter, l.seen)
	if c.cfg.External != nil {
		counter = max(counter, c.cfg.External.LeastCounter())
	}
	if counter++; counter == 0 {
		return // terms are used up: only a forged one can bring that about
	}
	l.stepDown(time.Time{})
	l.tried, l.resend = c.now(), time.Time{}
	l.ballot = proposal.Prepare(member.Term{Counter: counter, Leader: c.cfg.Self})
	c.views.Promised = l.ballot.Term
	if c.views.Acked != c.views.Decided {
		c.found(c.views.Acked, c.views.Ballot)
	}
	c.sendPrepare()
	c.news = c.promisedByQuorum() // nobody needs to be waited for
}

// found notes a view that may be decided, though nobody here knows that.
func (c *Consensus) found(v *member.View, under member.Term) {
	if !c.without(rules.V2Finish) {
		c.lead.ballot.Found(v, under)
	}
}

// promisedByQuorum reports whether enough voters are bound to this node's term
// and have shown what they know. The holder of a lease outside the cluster needs
// none: the note beside the lease has told that nothing is decided that it does not
// know.
func (c *Consensus) promisedByQuorum() bool {
	switch {
	case c.without(rules.V2Read):
		return true
	case c.cfg.External != nil:
		return c.cfg.External.Holds(c.now())
	}
	return c.cfg.Downing.Quorum(c.views.Decided, c.lead.ballot.HasPromise)
}

// sendPrepare asks who has not promised yet, now and again: the voters, and others who may
// have acknowledged a view that must be finished, though no quorum needs them.
func (c *Consensus) sendPrepare() {
	l := &c.lead
	if c.without(rules.V2Read) {
		return
	}
	if !c.now().Before(l.resend) {
		l.resend = c.now().Add(c.cfg.Retry)
		var asked []member.Node
		for i := range c.views.Decided.Members {
			m := &c.views.Decided.Members[i]
			if m.Status.Hosts() && !l.ballot.HasPromise(m.Node) {
				asked = append(asked, m.Node)
			}
		}
		base := c.views.Decided.Number
		c.launch(broadcastID{prepareBroadcast, l.ballot.Term, base}, &message.Prepare{Term: l.ballot.Term, Base: base}, asked)
	}
	c.DriveAt(l.resend)
}

// onPromise counts promises and keeps the newest view that they show; on the
// way up they are added up.
func (c *Consensus) onPromise(from member.Node, p *message.Promise) error {
	l := &c.lead
	if !c.views.Decided.Hosts(from) {
		return nil // nobody asked it
	}
	mine := p.Term == l.ballot.Term && p.Term.Counter != 0
	if !mine {
		c.addUp(p)
		c.tally(from, broadcastID{prepareBroadcast, p.Term, p.Base}, &p.Tally)
		return nil
	}
	var acked *member.View
	if p.Acked != nil && p.Acked.Base == c.views.Decided.Number {
		view, _, err := c.views.Resolve(p.Acked)
		if err != nil {
			return err
		}
		acked = view
	}
	reached := c.tally(from, broadcastID{prepareBroadcast, p.Term, p.Base}, &p.Tally)
	if p.Newer != 0 {
		// One of them knows a later view decided, and has sent it. It has not shown
		// what it acknowledged after that view, so all of them are asked again.
		return nil
	}
	if acked != nil {
		c.found(acked, p.Ballot)
	}
	l.ballot.Promised(reached...)
	c.news = true
	return nil
}

// addUp joins the promise of a share with what is known of this node's.
func (c *Consensus) addUp(p *message.Promise) {
	sum := &c.relay.promise
	if sum.Term != p.Term || sum.Base != p.Base {
		return // of another broadcast than the one that is passed on
	}
	sum.Newer = max(sum.Newer, p.Newer)
	if p.Acked != nil && (sum.Acked == nil || newerAcked(p, sum)) {
		sum.Acked, sum.Ballot = p.Acked, p.Ballot
	}
}

// newerAcked reports whether what p shows matters more than what was added up: a
// view that builds on a later one, under whatever ballot. Somebody who is behind
// may have acknowledged an earlier view again under a higher one.
func newerAcked(p, sum *message.Promise) bool {
	if p.Acked.Base != sum.Acked.Base {
		return p.Acked.Base > sum.Acked.Base
	}
	return p.Ballot.Compare(sum.Ballot) > 0
}

// sendAccept sends a proposal to all members of the decided view and of the
// proposed one.
func (c *Consensus) sendAccept(v *member.View) {
	l := &c.lead
	l.ballot.Propose(v, c.views.Decided, c.cfg.Self, c.quiet(v))
	l.drafts.Rest()
	c.acknowledge(v, l.ballot.Term)
	l.resend = time.Time{}
	c.pursue()
}

// pursue sends the proposal to who has not acknowledged it, and decides it
// when the acknowledgements are a quorum.
func (c *Consensus) pursue() {
	l := &c.lead
	if !c.now().Before(l.resend) && c.cfg.Lease.Holds() {
		l.resend = c.now().Add(c.cfg.Retry)
		var asked []member.Node
		for _, n := range audience(c.views.Decided, l.ballot.Proposal) {
			if !l.ballot.Acked(n) {
				asked = append(asked, n)
			}
		}
		broadcast := &message.Accept{Term: l.ballot.Term, Change: c.views.Change(l.ballot.Proposal)}
		c.launch(broadcastID{acceptBroadcast, l.ballot.Term, l.ballot.Proposal.Number}, broadcast, asked)
	}
	if c.acknowledged() {
		c.decide()
		return
	}
	if c.cfg.Lease.Holds() { // else the return of the lease is what it waits for
		c.DriveAt(l.resend)
	}
}

// acknowledged reports whether a quorum of the last view's voters has
// acknowledged the proposal: of all of them, whether they can be reached or not.
func (c *Consensus) acknowledged() bool {
	if c.cfg.External != nil {
		return c.cfg.External.Holds(c.now()) && c.sealed()
	}
	acked := c.lead.ballot.Acked
	if c.without(rules.V3Voters) {
		acked = func(n member.Node) bool { return c.lead.ballot.Acked(n) || !c.node.Reachable(n) }
	}
	return c.without(rules.V3Quorum) || c.cfg.Downing.Quorum(c.views.Decided, acked)
}

// decide makes the proposal the decided view. Whom it removes hears of it at
// once, everybody else when it is active.
func (c *Consensus) decide() {
	l := &c.lead
	v := l.ballot.Proposal
	commit := c.commitOf(v)
	for _, t := range v.Removed {
		if t.View == v.Number {
			c.node.Send(t.Node, commit)
		}
	}
	if v.Find(c.cfg.Self) == nil { // this leader goes too: nobody else knows yet
		for i := range v.Members {
			c.node.Send(v.Members[i].Node, commit)
		}
	}
	l.lost, l.remind = 0, l.resend
	c.Learn(v)
}

// audience returns the members of two views, sorted.
func audience(a, b *member.View) []member.Node {
	nodes := make([]member.Node, 0, len(b.Members)+1)
	for was, is := range member.Beside(a, b) {
		if was != nil {
			nodes = append(nodes, was.Node)
		}
		if is != nil && (was == nil || was.Node != is.Node) {
			nodes = append(nodes, is.Node)
		}
	}
	return nodes
}

// onAck counts acknowledgements of this very broadcast; those of an earlier broadcast
// count for nothing.
func (c *Consensus) onAck(from member.Node, a *message.Ack) {
	id := broadcastID{acceptBroadcast, a.Term, a.Number}
	if id == c.relay.ballot && !a.Quiet {
		c.relay.loud = true
	}
	reached := c.tally(from, id, &a.Tally)
	b := &c.lead.ballot
	switch {
	case b.Proposal == nil || a.Term.Counter == 0 || a.Term != b.Term || a.Number != b.Proposal.Number:
	case c.views.Decided.Find(from) == nil && b.Proposal.Find(from) == nil: // nobody asked it
	default:
		b.Ack(a.Quiet, reached...)
		c.news = true
	}
}

// onRefusal gives up a term that a higher one has beaten. The first time this
// node tries again at once: the higher term may be an old one that it had not
// heard of. After that it gives way for a random while, since somebody else
// takes himself for the leader too.
func (c *Consensus) onRefusal(r *message.Refusal) {
	l := &c.lead
	if r.Term.Counter == 0 || r.Term != l.ballot.Term || r.Highest.Compare(r.Term) <= 0 {
		return
	}
	l.seen = max(l.seen, r.Highest.Counter)
	l.lost++
	rest := c.now()
	if l.lost > 1 {
		retry := c.cfg.Retry
		rest = c.now().Add(retry/2 + time.Duration(c.cfg.Rand.Int64N(int64(retry))))
	}
	l.stepDown(rest)
	c.news = true
}

// sealed reports whether the proposal in flight is decided: it is noted beside the
// lease, which is done once all its voters that can be reached have acknowledged
// it, so that none of them is behind.
func (c *Consensus) sealed() bool {
	l, v := &c.lead, c.lead.ballot.Proposal
	for i := range v.Members {
		if m := &v.Members[i]; m.Votes() && !l.ballot.Acked(m.Node) && c.node.Reachable(m.Node) {
			return false
		}
	}
	done, due := c.cfg.External.Confirm(c.now(), c.cfg.Clock.Stamp(), externallease.Note{Identity: c.node.Identity(), Number: v.Number, Counter: l.ballot.Term.Counter})
	c.DriveAt(due)
	return done
}

// StepDown gives up this node's term, so that it draws a new one if it goes on to lead.
func (c *Consensus) StepDown() { c.lead.stepDown(time.Time{}) }
