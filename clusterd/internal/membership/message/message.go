package message

import (
	"time"

	"github.com/pando-go/pando/clusterd/internal/membership/gossip"
	"github.com/pando-go/pando/clusterd/internal/membership/memberstate"
	"github.com/pando-go/pando/clusterd/internal/membership/reach"
	"github.com/pando-go/pando/seedjoin/member"
)

// Body is what a message says: one of *Heartbeat, *Digest, *Request, *Delta,
// *Aside, *Welcome, *Page, *Prepare, *Promise, *Accept, *Ack, *Refusal, *Commit, *Known,
// *Lack, *Pending, *Poll, *Vouch, *PingRequest, *PingAck, *Gone, *Ended and *Recovered.
type Body interface {
	check() error // the first fault of what came from outside
}

// Heartbeat shows that the sender is alive. It is both ping and ack, because it echoes the
// receiver's newest stamp.
type Heartbeat struct {
	Stamp   int64  // the sender's own monotonic clock, opaque to the receiver
	Echo    int64  // the newest stamp received from the receiver; 0 = none
	Lease   int64  // nanoseconds that the sender's lease lasts yet; 0 = it holds none
	Reply   bool   // sent in answer to a heartbeat; answered only if it brings the first echo
	View    uint64 // number of the highest view that the sender acknowledged
	Decided uint64 // number of the newest view that it knows decided
	Active  uint64 // number of the newest view that it knows active
	Counter uint64 // of the engine's loop: one that stands still is taken as silence
	Facts   uint64 // digest of all the sender's facts

	// Ballot is the term under which the sender acknowledged View. It is zero once that view
	// is known to be decided.
	Ballot memberstate.Term
}

// Digest summarizes the sender's facts and views for a peer that seems to differ. Buckets is set in
// the answer to a digest that differs.
type Digest struct {
	Facts   uint64   // digest of all records and rows
	View    uint64   // number of the newest decided view
	Active  uint64   // number of the newest active view
	Buckets []uint64 // digests of the parts of the table; empty or gossip.Buckets of them
}

// Request asks for facts that the sender lacks.
type Request struct {
	Buckets []uint32 // parts of the table that differ
	Have    []uint64 // hashes of the facts that the sender has in them
	Want    []uint64 // hashes of facts that the sender lacks
}

// Delta carries facts.
type Delta struct {
	Facts   uint64                // digest of all the sender's facts
	View    uint64                // as in Digest
	Active  uint64                // as in Digest
	Records []*memberstate.Record // what changed
	Rows    []*reach.Row          // what changed
	Note    gossip.Note           // of the sender's strategy; zero = none
}

// Aside is a gossip acknowledgement: an answer or a report that carries no facts.
type Aside struct {
	Note gossip.Note
}

// Welcome makes the receiver a member of the sender's cluster. Facts follow in
// deltas. A view that does not fit into a message comes in pages instead, and
// the receiver asks for the facts.
type Welcome struct {
	View   *memberstate.View   // the newest decided view
	Active uint64              // number of the newest active view
	Record *memberstate.Record // of the receiver
	Ages   *Ages               // nil = none
}

// Ages gives a joiner the ages of earlier views, and so of their tombstones. Otherwise a cluster
// whose members live shorter than a tombstone would never prune any.
type Ages struct {
	Views []Age // some of them, oldest first
}

// Age says that a view, and so each one before it, was decided at least so long ago. It is a
// duration because the clocks of two nodes cannot be compared.
type Age struct {
	Number uint64
	Age    time.Duration
}

// Leg is the subtree of a broadcast that the receiver must forward it to.
type Leg struct {
	Ticket uint64        // identifies the share; the Tally echoes it
	Share  []member.Node // the nodes that the receiver must reach
}

// Tally is the delivery report of a subtree. It lists the nodes that were not reached.
type Tally struct {
	Ticket  uint64
	Report  gossip.Report
	Missing []member.Node // in a partial or final report; never shortened
}

// Prepare asks the voters of a decided view to promise that they acknowledge
// no lower term, and for the newest view that they acknowledged.
type Prepare struct {
	Term memberstate.Term // drawn by the leader
	Base uint64           // number of the decided view whose voters are asked
	Leg
}

// Promise answers a Prepare for the sender and its subtree, except the nodes in Missing.
type Promise struct {
	Term   memberstate.Term   // the one that is promised
	Base   uint64             // as asked
	Newer  uint64             // number of the newest view that one of them knows decided, if newer than Base; else 0
	Acked  *memberstate.Patch // the view after Base acknowledged under the highest term; nil = none
	Ballot memberstate.Term   // under which it was acknowledged; zero without
	Tally
}

// Accept proposes a view, as the difference to the decided view before it.
type Accept struct {
	Term   memberstate.Term   // of the proposing leader; that of the view may be older
	Change *memberstate.Patch // from the decided view to the proposal
	Leg
}

// Ack answers an Accept for the sender and its subtree, except the nodes in Missing. They have
// accepted the view and no longer answer the members that it removes.
type Ack struct {
	Term   memberstate.Term // of the broadcast
	Number uint64           // of the view
	// Quiet means that none of them has answered a removed member for at least T_w. So no lease of
	// such a member depends on them (rule V4).
	Quiet bool
	Tally
}

// Known acknowledges a Commit that came down a tree.
type Known struct {
	Term   memberstate.Term // of the view
	Number uint64           // of the view
	Tally
}

// Lack requests a whole decided view, because the sender lacks the base of a patch. It also
// requests the remaining pages of a view.
type Lack struct {
	Number uint64           // of the view that is lacking, or of one before it
	Term   memberstate.Term // of the view of which a part is there; zero = none is
	First  uint32           // place of the first entry that is lacking: see Page
}

// Refusal answers a broadcast of a term lower than promised.
type Refusal struct {
	Term    memberstate.Term // the one that was refused
	Highest memberstate.Term // the one that is promised
}

// Commit tells that a view is decided: in full, or as the difference to the one
// before it.
type Commit struct {
	View   *memberstate.View  // nil where there is a Change
	Change *memberstate.Patch // nil where there is a View
	Active uint64             // number of the newest active view
	Leg                       // has no ticket if the commit was sent directly
}

// Pending sends a voter without a lease an acknowledged view that is not known to be decided. Its
// proposer may be gone. Nodes that know the view support no node that does not, so that voter could
// never lead.
type Pending struct {
	Ballot memberstate.Term   // under which the sender acknowledged the view
	Change *memberstate.Patch // from the decided view before it, which the receiver knows
}

// Poll asks the receiver which of some nodes know a view. The sender cannot hear them, and one bad
// link must not keep the view from becoming active.
type Poll struct {
	View  uint64        // number of the decided view that they should know
	Nodes []member.Node // sorted
}

// Vouch answers a Poll.
type Vouch struct {
	View  uint64        // as asked
	Nodes []member.Node // those that showed the sender that they know it; sorted
}

// PingRequest is SWIM's ping-req: it asks the receiver to probe a member that the asker does not
// hear. The receiver forwards it to that member, which answers with a PingAck.
type PingRequest struct {
	Subject member.Node // who is probed
	Asker   member.Node // who wants to know
	Stamp   int64       // the asker's own monotonic clock, opaque to all others
}

// PingAck answers a PingRequest. It travels from Subject, through the helper that asked it, to
// Asker.
type PingAck struct {
	Subject member.Node // who lives
	Asker   member.Node // as in the PingRequest
	Stamp   int64       // as in the PingRequest
	Counter uint64      // of the subject's loop, as in Heartbeat
	View    uint64      // number of the highest view that the subject acknowledged
	Decided uint64      // number of the newest view that it knows decided
}

// Gone tells the receiver that it was removed.
type Gone struct {
	View  uint64       // number of the view that removed it
	Cause member.Cause // why
}

// Ended confirms the sender's removal. It holds no lease and starts no more work, so the leader
// need not wait for its lease to expire (rule V4).
type Ended struct {
	View uint64 // number of the newest view that the sender knows decided
}

// Recovered moves the receiver, whose cluster has lost its quorum, to the branch that a recovery
// created. The message's Identity is that of the new branch.
type Recovered struct {
	From member.Identity   // the identity before
	View *memberstate.View // a decided view of the branch, normally its first
}
