package seedjoin

import (
	"time"

	"github.com/pando-go/pando/seedjoin/member"
)

// Input is one of *Message, SetStanding, SendFailed, Connected, Denied, Seeds, SetStores and Dissolve.
type Input interface{ input() }

// Standing is the part of the membership engine's state that the machine needs.
type Standing = member.Standing

// SetStanding passes the engine's current state. Pass it to [Machine.Step] whenever the state
// changes.
type SetStanding struct{ Standing }

// SendFailed reports that a message to To certainly or probably did not arrive.
type SendFailed struct {
	To member.Node
	// Nobody is set if the connection was refused because no process is listening. This counts as a
	// reply of "no cluster" (rule S1).
	Nobody bool
	// Refused is the reason that the peer gave for rejecting the handshake. It is empty for other
	// failures, which count as no response.
	Refused string
	// Exceed is the value that this node's UID must exceed, if the handshake was rejected for a
	// stale UID. Otherwise it is zero.
	Exceed uint64
}

// Connected reports that a connection to Address has completed its handshake. Until a probe there
// fails, a seed at that address is known to run, and is given time to answer (rule S1). The input is
// optional, and matters only before the process has joined.
type Connected struct{ Address string }

// Denied reports that the engine rejected an [Admit].
type Denied struct {
	Node   member.Node
	Exceed uint64 // the UID known at the address if the joiner's is stale; otherwise 0
	Full   bool   // the cluster has reached its member limit
	Text   string // describes any other reason
}

// Seeds replaces the list of seeds with a newly discovered one. It requires Config.Symmetric,
// because a changing list has no fixed first seed. Addresses beyond MaxSeeds are ignored. The
// replies of the seeds that stay are kept. An empty list changes nothing, since it more likely
// comes from a faulty lookup.
type Seeds struct {
	Addresses []string
	Unsettled bool // the list is still changing: its seeds are probed, but no cluster is formed
}

// Dissolve is an operator's request to dissolve this node's cluster and join the separate cluster
// that was last reported. It is ignored if none is known, and expires unless that cluster confirms
// within Config.Found that it holds a lease. The data of this side is lost.
type Dissolve struct{}

func (*Message) input()    {}
func (SetStanding) input() {}
func (SendFailed) input()  {}
func (Connected) input()   {}
func (Denied) input()      {}
func (Seeds) input()       {}
func (Dissolve) input()    {}

// Ready is the machine's output since the last call of [Machine.Ready].
type Ready struct {
	Messages []*Message
	Events   []Event   // in order
	Wake     time.Time // when to call Tick; zero if no Tick is needed before the next Step
}

// Event is an output that the caller must act on. It is one of Founded, JoinSent, Admit, Replaced,
// SyncWith, Lost, RecoveryAgreed, Waiting, Refused, DataConflict, SettingsDiffer,
// SeparateClusterDetected and Dissolved.
type Event interface{ event() }

type (
	// Founded tells the engine to bootstrap the cluster. A machine emits it at most once.
	Founded struct{ ID member.ClusterID }
	// JoinSent reports that To was asked for admission. The engine must accept no other welcome.
	JoinSent struct{ To member.Node }
	// Admit tells the engine to make Node Joining and to welcome it. A known node is welcomed again,
	// since the first welcome may be lost.
	Admit struct {
		Node member.Node
		Info member.Info
	}
	// Replaced tells the engine to mark Old as down, because By now runs at its address and Old
	// does not respond there. It is repeated while By keeps asking to join.
	Replaced struct{ Old, By member.Node }
	// SyncWith tells the engine to exchange state with a member of this cluster that it does not know,
	// or that has a newer view. It repeats while this process has no lease.
	SyncWith struct{ Node member.Node }
	// Lost tells the engine to end this incarnation, since the cluster cannot recover (rule S5). It is
	// emitted at most once for each loss of the lease.
	Lost struct{ Why string }
	// RecoveryAgreed reports that the restarted processes of Standing.Replaced have all voted for
	// this node. This node and the members that it leads may continue without the old incarnations.
	RecoveryAgreed struct{ Replaced []member.Node }
	// Waiting reports, for the log, which nodes this process is waiting for. It repeats every few
	// seconds.
	Waiting struct {
		For []string // addresses
		Why string
	}
	// Refused reports why this process is not admitted. It repeats at each refusal.
	Refused struct {
		By     string // the address of the node that refused
		Code   Code   // 0 if the transport handshake was rejected
		Text   string
		Exceed uint64 // for StaleUID, the value that the UID must exceed
	}
	// DataConflict reports a contact whose cluster holds different data or, on a member, a process with
	// different data that is looking for its cluster. It is repeated while the conflict lasts.
	DataConflict struct {
		By     string // the contact's address
		Why    string // describes the conflict and its remedy for an operator
		Barred bool   // the conflict prevents this process from joining any cluster
	}
	// SettingsDiffer reports, for the log, that Node is admitted although its settings differ.
	SettingsDiffer struct {
		Node member.Node
		Text string
	}
	// SeparateClusterDetected reports another running cluster of the same name. It repeats every few
	// seconds while that cluster is seen.
	SeparateClusterDetected struct {
		By    member.Node     // a member of the other cluster
		Other member.Identity // the other cluster
		Size  int             // the number of members in the other cluster
		Own   int             // the number of members in this cluster
		Plan  string          // describes for an operator what happens next
		Stays bool            // the clusters stay separate until an operator acts
	}
	// Dissolved tells the engine to end this incarnation in order to join another cluster. The next
	// one should get By in Config.Contacts and From as Config.Shun. It is emitted once.
	Dissolved struct {
		From, To member.Identity
		By       member.Node // a member of the other cluster, to ask for admission
		Asked    bool        // an operator requested it, so this cluster's data is abandoned
	}
)

func (Founded) event()                 {}
func (JoinSent) event()                {}
func (Admit) event()                   {}
func (Replaced) event()                {}
func (SyncWith) event()                {}
func (Lost) event()                    {}
func (RecoveryAgreed) event()          {}
func (Waiting) event()                 {}
func (Refused) event()                 {}
func (DataConflict) event()            {}
func (SettingsDiffer) event()          {}
func (SeparateClusterDetected) event() {}
func (Dissolved) event()               {}
