package seedjoin

import (
	"time"

	"github.com/pando-go/pando/clusterd/engine/member"
)

// Input is one of *Message, SetStanding, SendFailed, Denied, Seeds, SetStores and Dissolve.
type Input interface{ input() }

// Standing is what the engine knows, as far as this machine needs it.
type Standing = member.Standing

// SetStanding passes the engine's current state. Step it whenever that changes.
type SetStanding struct{ Standing }

// SendFailed reports that a message to To certainly or probably did not arrive.
type SendFailed struct {
	To      member.Node
	Nobody  bool   // connection refused: no process listens there. Counts as "no cluster" (rule S1)
	Refused string // the reason that the other side's handshake gave; "" = another failure, which is silence
	Exceed  uint64 // with Refused: the number that the UID here must exceed; 0 = that is not the reason
}

// Denied reports that the engine rejected an [Admit].
type Denied struct {
	Node   member.Node
	Exceed uint64 // the UID known at the address, when that is the reason; 0 = another reason
	Full   bool   // the cluster may have no more members
	Text   string // the other reason
}

// Seeds replaces the list of seeds with a newly discovered one. It needs Symmetric: a list that
// changes has no head. Addresses beyond MaxSeeds are ignored. The replies of the seeds that stay
// are kept. An empty list changes nothing, since it more likely comes from a faulty lookup.
type Seeds struct {
	Addresses []string
	Unsettled bool // the list still changes: its seeds are probed, but no cluster is formed
}

// Dissolve is an operator's request to end this node's cluster and join the separate cluster that
// was last reported. It is ignored if none is known, and lapses unless that one says within T_found
// that it may act. The data of this side is lost.
type Dissolve struct{}

func (*Message) input()    {}
func (SetStanding) input() {}
func (SendFailed) input()  {}
func (Denied) input()      {}
func (Seeds) input()       {}
func (Dissolve) input()    {}

// Ready is the machine's output since the last call of [Machine.Ready].
type Ready struct {
	Messages []*Message
	Events   []Event   // in order
	Wake     time.Time // when Tick is due; zero = not before the next Step
}

// Event is what the caller must act on: one of Founded, JoinSent, Admit, Replaced, SyncWith, Lost,
// RecoveryAgreed, Waiting, Refused, DataConflict, SettingsDiffer, SeparateClusterDetected and
// Dissolved.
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
	// Replaced tells the engine to down Old: By runs at its address, and Old does not answer there. It
	// repeats while By keeps asking.
	Replaced struct{ Old, By member.Node }
	// SyncWith tells the engine to exchange state with a member of this cluster that it does not know,
	// or that has a newer view. It repeats while this process has no lease.
	SyncWith struct{ Node member.Node }
	// Lost tells the engine to end this incarnation, since the cluster cannot recover (rule S5). It is
	// emitted at most once for each loss of the lease.
	Lost struct{ Why string }
	// RecoveryAgreed reports that the restarted processes of Standing.Replaced have all voted for this
	// node. It and the members that it leads may go on without the old incarnations.
	RecoveryAgreed struct{ Replaced []member.Node }
	// Waiting reports, for the log, whom this process waits for. It repeats every few seconds.
	Waiting struct {
		For []string // addresses
		Why string
	}
	// Refused reports why this process is not admitted. It repeats at each refusal.
	Refused struct {
		By     string // address
		Code   Code   // 0 when the transport's handshake refused
		Text   string
		Exceed uint64 // with StaleUID
	}
	// DataConflict reports a contact whose cluster keeps other data. It repeats while that is so.
	DataConflict struct {
		By     string // address
		Why    string // for the operator, with the remedy
		Barred bool   // this process joins nobody because of it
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
		Size  int             // how many members the other cluster has
		Own   int             // how many members this one has
		Plan  string          // for the operator: what will happen
		Stays bool            // the clusters stay separate until an operator acts
	}
	// Dissolved tells the engine to end this incarnation in order to join another cluster. The next
	// one should get By in Config.Contacts and From as Config.Shun. It is emitted once.
	Dissolved struct {
		From, To member.Identity
		By       member.Node // a member of the other cluster, to ask for admission
		Asked    bool        // an operator requested it: the data here is given up for that of the other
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
