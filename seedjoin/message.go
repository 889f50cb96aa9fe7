package seedjoin

import (
	"time"

	"github.com/pando-go/pando/seedjoin/member"
)

// Message is sent from one machine to another. The machine sets From and To. A To.UID of 0
// addresses any incarnation.
type Message struct {
	From, To member.Node
	Body     Body
}

// Body is one of Probe, Answer, Join, Refusal, Invite, Look, Reached and Yielding. The welcome
// message is sent by the engine, because it carries the membership.
type Body interface{ body() }

// Stamp is the time since the probing machine started. The answer echoes it, which shows the
// answer's age. Other machines use only the order of one machine's stamps.
type Stamp = time.Duration

// Probe asks whether there is a cluster.
type Probe struct {
	// Asked is the address that the sender dialed. The reply echoes it, so that the sender learns
	// which node has that address.
	Asked string
	// Name is the sender's cluster name.
	Name string
	// Candidate is set if the sender is a seed that intends to form a cluster. A reply of [None]
	// promises it the receiver's vote (rule S2).
	Candidate bool
	Stamp     Stamp
}

// State describes what the sender of an [Answer] knows about a cluster.
type State uint8

// These are the values of [State].
const (
	// None means that the sender knows of no cluster.
	None State = 1 + iota
	// Forming means that the sender knows of no cluster, but Answer.Node is forming one. If Node is
	// zero, the sender is in the process of joining a cluster.
	Forming
	// Heard means that the sender is not a member, but Answer.Node has reported being one.
	Heard
	// Member means that the sender is or was a member.
	Member
)

// Answer is the reply to a [Probe] or an [Invite]. A process that cannot join a cluster because of its data
// also sends one in return for a member's, with Asked empty.
type Answer struct {
	// Asked is copied from the probe or invitation.
	Asked string
	// Stamp is copied from the probe or invitation.
	Stamp Stamp
	State State
	// Identity identifies the cluster, in states Heard and Member.
	Identity member.Identity
	// View is the sender's newest active view, in state Member.
	View uint64
	// Lease reports, in state Member, whether the sender holds a lease and can therefore admit
	// nodes (rule S4).
	Lease bool
	// Leaving reports, in state Member, whether the sender is leaving and therefore cannot admit
	// nodes.
	Leaving bool
	// Size is the number of members in the cluster, in state Member.
	Size uint32
	// Node is the node that states Forming and Heard refer to. In state Member, if the sender
	// cannot admit nodes, it is a member that may be able to.
	Node member.Node
	// Stores identifies the sender's data or, in state Member, its cluster's data. It is empty if
	// there is none or it was not reported.
	Stores Stores
	// Finalized is the cluster's finalized protocol version, in state Member. A process does not
	// join through a member that leaves it zero.
	Finalized uint32
}

// Join asks a member for admission.
type Join struct {
	Name     string
	Info     member.Info
	Versions Versions
	Settings []Setting // sorted by key
	Stores   Stores    // identifies the sender's data
}

// Code is the reason for a [Refusal].
type Code uint8

// These are the values of [Code]. Wait and AskAnother are temporary; the others require operator
// action.
const (
	WrongName     Code = 1 + iota // the cluster names differ
	WrongVersion                  // the nodes have no protocol version in common
	WrongSettings                 // settings that must match differ
	AddressInUse                  // a live member responds at the address
	StaleUID                      // a higher UID is known at the address: see Exceed
	Wait                          // the previous incarnation at the address must be removed first
	AskAnother                    // this member is leaving, or cannot act now
	Full                          // the cluster has reached its member limit
)

// Refusal rejects a [Join], or any message that carries a different cluster name.
type Refusal struct {
	Code   Code
	Text   string // describes the problem and its remedy for an operator
	Exceed uint64 // for StaleUID, the value that the next UID must exceed
}

// Invite notifies a configured seed that a cluster exists and that the sender would admit it (rule
// S3). If the sender has no lease, it only announces the cluster (rule S5).
type Invite struct {
	Asked    string
	Name     string
	Stamp    Stamp
	Identity member.Identity
	View     uint64
	Size     uint32 // the number of members in the sender's cluster
	Paused   bool   // the sender has no lease and cannot admit nodes
	Stores   Stores // identifies the cluster's data; empty if there is none or it was not reported

	Finalized uint32 // as in [Answer]
}

// Look asks a member of the cluster Own to probe At, a member of a separate cluster. A node that
// belongs to neither cluster but has seeds in both also sends it, to introduce the clusters to each
// other.
type Look struct {
	Own, Other member.Identity
	At         member.Node
}

// Reached notifies a monitor node in the sender's cluster that the sender received a reply from At,
// a member of a separate cluster that holds a lease.
type Reached struct {
	Own, Other member.Identity
	At         member.Node
	Size       uint32 // the number of members in the separate cluster
	Durable    bool   // the sender holds durable data
}

// Yielding tells all members of the sender's cluster to dissolve it and join the cluster of At.
type Yielding struct {
	Own, Other member.Identity
	At         member.Node
	Asked      bool // an operator requested it
}

func (Probe) body()    {}
func (Answer) body()   {}
func (Join) body()     {}
func (Refusal) body()  {}
func (Invite) body()   {}
func (Look) body()     {}
func (Reached) body()  {}
func (Yielding) body() {}
