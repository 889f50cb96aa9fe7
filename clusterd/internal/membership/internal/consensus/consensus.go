package consensus

import (
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/pando-go/pando/clusterd/engine/downing"
	"github.com/pando-go/pando/clusterd/internal/membership/internal/detector"
	"github.com/pando-go/pando/clusterd/internal/membership/internal/externallease"
	"github.com/pando-go/pando/clusterd/internal/membership/internal/proposal"
	"github.com/pando-go/pando/clusterd/internal/membership/internal/quorumlease"
	"github.com/pando-go/pando/clusterd/internal/membership/internal/viewchain"
	"github.com/pando-go/pando/clusterd/internal/membership/memberstate"
	"github.com/pando-go/pando/clusterd/internal/membership/message"
	"github.com/pando-go/pando/clusterd/internal/membership/rules"
	"github.com/pando-go/pando/seedjoin/member"
)

// Config describes one node's part in the consensus.
type Config struct {
	Self       member.Node
	Downing    downing.Strategy // says what a quorum is
	Retry      time.Duration    // between two tries of a broadcast
	Hop        time.Duration    // how long a message and its answer take at most, when nothing is wrong
	Tombstones time.Duration    // how long a removed UID is remembered
	Fanout     int              // of the tree that broadcasts travel
	MaxMessage int              // about how many bytes a message may have
	Rand       *rand.Rand
	Without    rules.Set

	Views    *viewchain.Chain
	Clock    *detector.Clock
	Peers    detector.Peers // tell which views the others know
	Lease    *quorumlease.Lease
	External *externallease.Holder // takes the place of the quorum; nil = there is no external lease
}

// Node is the interface through which the consensus queries and notifies the engine.
type Node interface {
	// Identity returns the cluster and its branch.
	Identity() member.Identity
	// Leader returns who leads, as this node sees it; zero = nobody.
	Leader() member.Node
	// Reachable reports whether n is reachable.
	Reachable(n member.Node) bool
	// Unreliable reports whether n should not be used as a relay.
	Unreliable(n member.Node) bool
	// Removed reports whether this incarnation is over.
	Removed() bool
	// NextView returns what a leader should propose, without its term; nil = nothing.
	NextView(*proposal.Builder) *memberstate.View

	// Send sends a message.
	Send(to member.Node, b message.Body)
	// SendHeartbeatReply sends a heartbeat, which tells the views that this node knows.
	SendHeartbeatReply(to member.Node)
	// CatchUpFrom starts anti-entropy with a node that knows a newer view.
	CatchUpFrom(n member.Node)

	// Acknowledged tells that a proposal is the newest view here.
	Acknowledged()
	// Decided tells of a newer decided view, which may remove this node.
	Decided(*memberstate.View)
	// Activated tells that the decided view is active.
	Activated(*memberstate.View)
	// ActivatedAsLeader tells that this node activated the view itself and has broadcast the
	// commit.
	ActivatedAsLeader()
	// Terminate tells that this node was removed by a view whose base it lacks.
	Terminate(member.Cause)
}

// Consensus is one node's part in deciding views. Create it with [New].
type Consensus struct {
	cfg  Config
	node Node

	views     *viewchain.Chain
	changedAt time.Time            // when a view was last acknowledged, decided or activated
	ended     map[member.Node]bool // removed nodes that said that they hold no lease any more; nil = none
	recovery  *message.Recovered   // what the survivors of a recovery are told until they show that they know; nil = none

	proposer   proposer
	broadcasts broadcastTree
	relay      relay
	driveDue   bool // the proposer has something new to act on
}

// New returns the part of a node that knows no view yet: see [Consensus.Learn].
func New(cfg Config, node Node) *Consensus {
	c := &Consensus{cfg: cfg, node: node, views: cfg.Views}
	c.broadcasts = c.newTree()
	return c
}

// Receive takes a message of the consensus from a node that was not removed, and reports
// whether [Consensus.Drive] is due. An error means that the message is malformed.
func (c *Consensus) Receive(from member.Node, b message.Body) (again bool, err error) {
	switch b := b.(type) {
	case *message.Prepare:
		c.onPrepare(from, b)
	case *message.Promise:
		err = c.onPromise(from, b)
	case *message.Accept:
		err = c.onAccept(from, b)
	case *message.Ack:
		c.onAck(from, b)
	case *message.Refusal:
		c.onRefusal(b)
	case *message.Pending:
		err = c.onPending(b)
	case *message.Commit:
		err = c.onCommit(from, b)
	case *message.Known:
		c.onKnown(from, b)
	case *message.Lack:
		c.onLack(from, b)
	case *message.Poll:
		c.onPoll(from, b)
	case *message.Vouch:
		c.onVouch(b)
	default:
		err = fmt.Errorf("body of type %T", b)
	}
	return c.takeDriveDue(), err
}

func (c *Consensus) takeDriveDue() bool {
	due := c.driveDue
	c.driveDue = false
	return due
}

// Tick retransmits the broadcasts that have timed out.
func (c *Consensus) Tick() {
	if due := c.broadcasts.Due(); !due.IsZero() && !c.now().Before(due) {
		c.sendParcels(c.broadcasts.Next(c.now()))
	}
}

// ReportUnreachable tells that n is probably gone: broadcasts go round it.
func (c *Consensus) ReportUnreachable(n member.Node) { c.broadcasts.Lost(c.now(), n) }

// Due returns when [Consensus.Tick] and [Consensus.Drive] are due; zero = not by themselves.
func (c *Consensus) Due() time.Time { return earliest(c.broadcasts.Due(), c.proposer.driveAt) }

// DriveAt makes [Consensus.Drive] due at a time, at the latest. The zero time changes nothing.
func (c *Consensus) DriveAt(t time.Time) { c.proposer.driveAt = earliest(c.proposer.driveAt, t) }

// ChangedAt returns when a view was last acknowledged, decided or activated here.
func (c *Consensus) ChangedAt() time.Time { return c.changedAt }

// Inspection is what tests look at.
type Inspection struct {
	Ballot     *proposal.Ballot // of this node as a leader
	Ended      int              // removed nodes that said that they hold no lease
	Broadcasts int              // on their way through this node
}

// Inspect returns what tests look at.
func (c *Consensus) Inspect() Inspection {
	return Inspection{Ballot: &c.proposer.ballot, Ended: len(c.ended), Broadcasts: c.broadcasts.Len()}
}

func (c *Consensus) now() time.Time { return c.cfg.Clock.Now() }

// without reports whether the simulator has taken a rule out.
func (c *Consensus) without(r rules.Rule) bool { return c.cfg.Without.Has(r) }

// earliest returns the first of two times that is set.
func earliest(a, b time.Time) time.Time {
	if a.IsZero() || !b.IsZero() && b.Before(a) {
		return b
	}
	return a
}
