package consensus

import (
	"time"

	"github.com/pando-go/pando/clusterd/internal/membership/internal/externallease"
	"github.com/pando-go/pando/clusterd/internal/membership/internal/proposal"
	"github.com/pando-go/pando/clusterd/internal/membership/memberstate"
	"github.com/pando-go/pando/clusterd/internal/membership/message"
	"github.com/pando-go/pando/clusterd/internal/membership/rules"
	"github.com/pando-go/pando/seedjoin/member"
)

// What a leader does, as the proposer of Paxos: it asks for the next view (package proposal),
// has a quorum decide it, and sees it become active. Who leads is said in package leader, and
// how the others answer in voter.go.

// proposer is what a node keeps while it leads, or tries to.
type proposer struct {
	ballot  proposal.Ballot
	builder proposal.Builder

	confirmedView uint64    // number of the view that all its voters are known to know
	confirmedAt   time.Time // since when

	campaignedAt   time.Time // when this node last drew a term
	resendAt       time.Time // when the unanswered messages of a broadcast are due again
	resendCommitAt time.Time // when those who do not know the decided view are told again
	backoffUntil   time.Time // no new proposal before: another leader is at work
	refusals       int       // refusals since the last view
	highestCounter uint64    // the highest counter of a term that beat this node's

	driveAt time.Time // when Drive wants to be called again; zero = not by itself
}

// stepDown abandons this node's ballot and proposes nothing until the given time. The next leader's
// prepare round finds whatever was in flight.
func (l *proposer) stepDown(until time.Time) { l.ballot, l.backoffUntil = proposal.Ballot{}, until }

// Drive advances the leader's work: it completes the proposal in flight, activates the decided view
// and proposes the next. It reports whether it is due again at once.
func (c *Consensus) Drive() (again bool) {
	l := &c.proposer
	l.driveAt = time.Time{}
	if l.ballot.Superseded(c.views.Decided) {
		l.ballot.ClearProposal()
	}
	if v := l.ballot.Proposal; v != nil && v.Number > c.views.Decided.Number {
		c.driveProposal()
	} else {
		c.maybeActivate()
		if c.Leads() {
			c.propose()
		}
	}
	return c.takeDriveDue()
}

// Leads reports whether this node is the leader and may act as one.
func (c *Consensus) Leads() bool { return c.node.Leader() == c.cfg.Self && c.cfg.Lease.Holds() }

// propose starts what is due: a prepare round when this node has just taken over,
// else the next view.
func (c *Consensus) propose() {
	l := &c.proposer
	if c.cfg.External != nil && !c.cfg.External.Holds(c.now()) {
		return // only its holder leads
	}
	if !c.views.Decided.Votes(c.cfg.Self) {
		return // a leader never removes itself, which leaves a voter only if it is one
	}
	if c.views.Promised.Compare(l.ballot.Term) > 0 {
		l.ballot.Term = memberstate.Term{}
	}
	next, unfinished := c.node.NextView(&l.builder), l.ballot.Unfinished()
	orphaned := next == nil && unfinished == nil && c.hasOrphanedProposal()
	if next == nil && unfinished == nil && !orphaned {
		return
	}
	if c.now().Before(l.backoffUntil) {
		c.DriveAt(l.backoffUntil)
		return
	}
	switch {
	case l.ballot.Term.Counter == 0 || orphaned:
		c.campaign()
	case !c.promisedByQuorum():
		c.sendPrepare()
	case unfinished != nil:
		c.sendAccept(unfinished)
	case next != nil:
		next.Term = l.ballot.Term
		c.sendAccept(next)
	}
}

// hasOrphanedProposal reports whether somebody acknowledged a view that was never decided here, and
// nobody has finished it for a while: its leader is gone.
func (c *Consensus) hasOrphanedProposal() bool {
	timeout := 2 * c.cfg.Retry
	if c.now().Sub(c.changedAt) < timeout || c.now().Sub(c.proposer.campaignedAt) < timeout {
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

// campaign picks a term above all that this node has seen, promises it and starts the prepare
// round.
func (c *Consensus) campaign() {
	l := &c.proposer
	counter := max(c.views.Promised.Counter, l.highestCounter)
	if c.cfg.External != nil {
		counter = max(counter, c.cfg.External.MinCounter())
	}
	counter++
	if counter == 0 {
		return // terms are used up: only a forged one can bring that about
	}
	l.stepDown(time.Time{})
	l.campaignedAt, l.resendAt = c.now(), time.Time{}
	l.ballot = proposal.Prepare(memberstate.Term{Counter: counter, Leader: c.cfg.Self})
	c.views.Promised = l.ballot.Term
	if c.views.Acked != c.views.Decided {
		c.recordUnfinished(c.views.Acked, c.views.Ballot)
	}
	c.sendPrepare()
	c.driveDue = c.promisedByQuorum() // nobody needs to be waited for
}

// recordUnfinished notes a view that may be decided, though nobody here knows that.
func (c *Consensus) recordUnfinished(v *memberstate.View, ballot memberstate.Term) {
	if !c.without(rules.V2Finish) {
		c.proposer.ballot.RecordUnfinished(v, ballot)
	}
}

// promisedByQuorum reports whether enough voters are bound to this node's term and have shown what
// they know. The holder of an external lease needs none: the note beside the lease has told that
// nothing is decided that it does not know.
func (c *Consensus) promisedByQuorum() bool {
	switch {
	case c.without(rules.V2Read):
		return true
	case c.cfg.External != nil:
		return c.cfg.External.Holds(c.now())
	}
	return c.cfg.Downing.Quorum(c.views.Decided.Members, c.proposer.ballot.HasPromise)
}

// sendPrepare sends Prepare, once in each retry interval, to the members that have not promised. No
// quorum needs the non-voting ones, but they may have acknowledged a view that must be finished.
func (c *Consensus) sendPrepare() {
	l := &c.proposer
	if c.without(rules.V2Read) {
		return
	}
	if !c.now().Before(l.resendAt) {
		l.resendAt = c.now().Add(c.cfg.Retry)
		var asked []member.Node
		for i := range c.views.Decided.Members {
			m := &c.views.Decided.Members[i]
			if m.Status.Hosts() && !l.ballot.HasPromise(m.Node) {
				asked = append(asked, m.Node)
			}
		}
		base := c.views.Decided.Number
		c.broadcast(broadcastID{prepareBroadcast, l.ballot.Term, base}, &message.Prepare{Term: l.ballot.Term, Base: base}, asked)
	}
	c.DriveAt(l.resendAt)
}

// onPromise counts promises and keeps the newest view that they show. A relay aggregates them
// instead.
func (c *Consensus) onPromise(from member.Node, p *message.Promise) error {
	l := &c.proposer
	if !c.views.Decided.Hosts(from) {
		return nil // nobody asked it
	}
	mine := p.Term == l.ballot.Term && p.Term.Counter != 0
	if !mine {
		c.aggregatePromise(p)
		c.onTally(from, broadcastID{prepareBroadcast, p.Term, p.Base}, &p.Tally)
		return nil
	}
	var acked *memberstate.View
	if p.Acked != nil && p.Acked.Base == c.views.Decided.Number {
		view, _, err := c.views.Resolve(p.Acked)
		if err != nil {
			return err
		}
		acked = view
	}
	reached := c.onTally(from, broadcastID{prepareBroadcast, p.Term, p.Base}, &p.Tally)
	if p.Newer != 0 {
		// One of them knows a later view decided, and has sent it. It has not shown
		// what it acknowledged after that view, so all of them are asked again.
		return nil
	}
	if acked != nil {
		c.recordUnfinished(acked, p.Ballot)
	}
	l.ballot.RecordPromise(reached...)
	c.driveDue = true
	return nil
}

// aggregatePromise merges a subtree's promise into the one that this node will send up.
func (c *Consensus) aggregatePromise(p *message.Promise) {
	sum := &c.relay.promise
	if sum.Term != p.Term || sum.Base != p.Base {
		return // of another broadcast than the one that is passed on
	}
	sum.Newer = max(sum.Newer, p.Newer)
	if p.Acked != nil && (sum.Acked == nil || newerAcked(p, sum)) {
		sum.Acked, sum.Ballot = p.Acked, p.Ballot
	}
}

// newerAcked reports whether the view in p takes precedence over that in sum. A later base wins,
// whatever the ballot. Somebody who is behind may have acknowledged an earlier view again under a
// higher one.
func newerAcked(p, sum *message.Promise) bool {
	if p.Acked.Base != sum.Acked.Base {
		return p.Acked.Base > sum.Acked.Base
	}
	return p.Ballot.Compare(sum.Ballot) > 0
}

// sendAccept sends a proposal to all members of the decided view and of the
// proposed one.
func (c *Consensus) sendAccept(v *memberstate.View) {
	l := &c.proposer
	l.ballot.Propose(v, c.views.Decided, c.cfg.Self, c.isQuiet(v))
	l.builder.ResetBatch()
	c.acknowledge(v, l.ballot.Term)
	l.resendAt = time.Time{}
	c.driveProposal()
}

// driveProposal sends the proposal to the members that have not acknowledged it, and decides it
// once a quorum has.
func (c *Consensus) driveProposal() {
	l := &c.proposer
	if !c.now().Before(l.resendAt) && c.cfg.Lease.Holds() {
		l.resendAt = c.now().Add(c.cfg.Retry)
		var asked []member.Node
		for _, n := range audience(c.views.Decided, l.ballot.Proposal) {
			if !l.ballot.Acked(n) {
				asked = append(asked, n)
			}
		}
		broadcast := &message.Accept{Term: l.ballot.Term, Change: c.views.PatchTo(l.ballot.Proposal)}
		c.broadcast(broadcastID{acceptBroadcast, l.ballot.Term, l.ballot.Proposal.Number}, broadcast, asked)
	}
	if c.ackedByQuorum() {
		c.decide()
		return
	}
	if c.cfg.Lease.Holds() { // otherwise it waits for the lease to return
		c.DriveAt(l.resendAt)
	}
}

// ackedByQuorum reports whether a quorum of the last view's voters has acknowledged the proposal:
// of all of them, whether they can be reached or not.
func (c *Consensus) ackedByQuorum() bool {
	if c.cfg.External != nil {
		return c.cfg.External.Holds(c.now()) && c.confirmWithExternalLease()
	}
	acked := c.proposer.ballot.Acked
	if c.without(rules.V3Voters) {
		acked = func(n member.Node) bool { return c.proposer.ballot.Acked(n) || !c.node.Reachable(n) }
	}
	return c.without(rules.V3Quorum) || c.cfg.Downing.Quorum(c.views.Decided.Members, acked)
}

// decide makes the proposal the decided view. The members that it removes are told at once,
// everybody else when it is active.
func (c *Consensus) decide() {
	l := &c.proposer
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
	l.refusals, l.resendCommitAt = 0, l.resendAt
	c.Learn(v)
}

// audience returns the members of two views, sorted.
func audience(a, b *memberstate.View) []member.Node {
	nodes := make([]member.Node, 0, len(b.Members)+1)
	for was, is := range memberstate.Beside(a, b) {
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
	if id == c.relay.acceptID && !a.Quiet {
		c.relay.notQuiet = true
	}
	reached := c.onTally(from, id, &a.Tally)
	b := &c.proposer.ballot
	switch {
	case b.Proposal == nil || a.Term.Counter == 0 || a.Term != b.Term || a.Number != b.Proposal.Number:
	case c.views.Decided.Find(from) == nil && b.Proposal.Find(from) == nil: // nobody asked it
	default:
		b.RecordAck(a.Quiet, reached...)
		c.driveDue = true
	}
}

// onRefusal gives up a term that a higher one has beaten. The first time this node tries again at
// once: the higher term may be an old one that it had not heard of. After that it backs off for a
// random time, since another node also acts as the leader.
func (c *Consensus) onRefusal(r *message.Refusal) {
	l := &c.proposer
	if r.Term.Counter == 0 || r.Term != l.ballot.Term || r.Highest.Compare(r.Term) <= 0 {
		return
	}
	l.highestCounter = max(l.highestCounter, r.Highest.Counter)
	l.refusals++
	until := c.now()
	if l.refusals > 1 {
		retry := c.cfg.Retry
		until = c.now().Add(retry/2 + time.Duration(c.cfg.Rand.Int64N(int64(retry))))
	}
	l.stepDown(until)
	c.driveDue = true
}

// confirmWithExternalLease stores the proposal in the note of the external lease, which decides it,
// and reports whether that is done. It first waits for the acks of all reachable voters, so that
// none of them is behind.
func (c *Consensus) confirmWithExternalLease() bool {
	l, v := &c.proposer, c.proposer.ballot.Proposal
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
func (c *Consensus) StepDown() { c.proposer.stepDown(time.Time{}) }
