package placement

import (
	"fmt"

	"github.com/pando-go/pando/clusterd/internal/sharding/slotset"
	"github.com/pando-go/pando/clusterd/slots"
	"github.com/pando-go/pando/seedjoin/member"
)

// Epoch orders the holders of one slot: the number of the view in which its
// token was issued or last handed off, then the hand-offs in that view. It
// only grows.
type Epoch uint64

const movesBits = 20

// issueEpoch returns the epoch of a token that is issued in a view. It is above
// each epoch of earlier views: a token would have to move a million times in
// one view for its moves to run over into the view's bits.
func issueEpoch(view uint64) Epoch { return Epoch(view << movesBits) }

// IsIssued reports whether e is the epoch of a token that has not moved since it was issued.
func (e Epoch) IsIssued() bool { return e&(1<<movesBits-1) == 0 }

// next returns the epoch after e of a token that is handed off in a view. All first hand-offs in a view get
// the same epoch, so that tables consist of few spans.
func (e Epoch) next(view uint64) Epoch { return max(e, issueEpoch(view)) + 1 }

// String returns view.moves.
func (e Epoch) String() string {
	return fmt.Sprintf("%d.%d", uint64(e)>>movesBits, uint64(e)&(1<<movesBits-1))
}

// Message goes between two machines.
type Message struct {
	View uint64 // the sender's newest active view
	Body Body
}

// Body is one of [Inventory], [Claims], [Issue], [IssueAck], [Plan], [PlanAck], [FetchPlans],
// [LoadReport], [Part], [PartAck], [HandOffDone], [Correction], [Leave], [LeaveAck], [Pins].
type Body interface{ body() }

// These are the message bodies.
type (
	// Inventory asks what the receiver has in custody, for the view of the message.
	Inventory struct{}

	// Claims answers [Inventory] for the view of the message.
	Claims struct {
		Kinds   []Claim
		Loading bool // the sender runs no entities yet
	}

	// Issue gives the receiver the tokens of slots that nobody claimed.
	Issue struct {
		Kind  string
		Slots *slotset.Set
	}

	// IssueAck acknowledges [Issue].
	IssueAck struct{ Kind string }

	// Plan says where the tokens of a kind are and where they are to go.
	Plan struct {
		Kind    string
		Number  uint32 // grows with each plan of the kind in one view, from 1
		Current []Span // where the tokens are, or are being sent
		Target  []Span // where they ought to be; epochs are 0

	}

	// PlanAck acknowledges [Plan], and reports the progress of its sender.
	PlanAck struct {
		Kind    string
		Number  uint32
		Left    uint32 // slots that have yet to move to or from the sender
		Current []Span // the sender's slots, if Left is 0
	}

	// FetchPlans asks the coordinator for the plans of its view. Members that host nothing send it,
	// since they need routes too.
	FetchPlans struct{}

	// LoadReport tells the coordinator how busy the slots of a kind are at the sender.
	LoadReport struct {
		Kind  string
		Total uint64 // messages in the last period, of all slots
		Hot   []Load // the busiest slots
	}

	// Part is one part of a hand-off. The receiver gets the tokens once all parts have arrived. Kind, Plan,
	// Epoch and Slots are the same in all parts.
	Part struct {
		ID    uint64 // identifies the hand-off; increases with each one from this sender
		Kind  string
		Plan  uint32 // the number of the plan that moves the slots
		Epoch Epoch  // under which the receiver will hold the slots
		Slots *slotset.Set
		Index uint32 // of this part, from 0
		Count uint32 // of parts, at least 1
		Data  []byte // this part of the packed state

		Refusable bool // the sender understands [PartAck.Refused]
		Required  bool // the sender has discarded the states, so the receiver must accept the rest
	}

	// PartAck acknowledges a part, or with All the whole hand-off.
	PartAck struct {
		ID      uint64
		Index   uint32
		All     bool
		Refused bool // the receiver has no memory for the states, and will never take these tokens
	}

	// HandOffDone tells the receiver of a hand-off that its sender has let go.
	HandOffDone struct{ ID uint64 }

	// Correction corrects a table that is stale for some slots.
	Correction struct {
		Kind    string
		Current []Span
	}

	// Leave tells where the slots of a leaving sender went, so that the receiver stops sending it
	// entity messages.
	Leave struct{ Kinds []Correction }

	// LeaveAck acknowledges [Leave].
	LeaveAck struct{}
)

// Claim lists a member's tokens of one kind: those that it holds, stops or has in transit, or has
// had since it entered the view.
type Claim struct {
	Kind    string
	Slots   *slotset.Set
	Current []Span // the location or destination of the slots that it is still responsible for
}

// Load is how much one slot was used.
type Load struct {
	Slot     uint16
	Messages uint32 // in the last period
}

func (Inventory) body()   {}
func (Claims) body()      {}
func (Issue) body()       {}
func (IssueAck) body()    {}
func (Plan) body()        {}
func (PlanAck) body()     {}
func (FetchPlans) body()  {}
func (LoadReport) body()  {}
func (Part) body()        {}
func (PartAck) body()     {}
func (HandOffDone) body() {}
func (Correction) body()  {}
func (Leave) body()       {}
func (LeaveAck) body()    {}

// size is about how many bytes of memory a message takes.
func (m Message) size() int {
	const fixed, span = 64, 48
	switch b := m.Body.(type) {
	case Part:
		return fixed + slots.Count/8 + len(b.Data)
	case Issue, Pins:
		return fixed + slots.Count/8
	case Plan:
		return fixed + span*(len(b.Current)+len(b.Target))
	case PlanAck:
		return fixed + span*len(b.Current)
	case Correction:
		return fixed + span*len(b.Current)
	case Claims:
		n := fixed
		for _, k := range b.Kinds {
			n += slots.Count/8 + span*len(k.Current)
		}
		return n
	case Leave:
		n := fixed
		for _, k := range b.Kinds {
			n += fixed + span*len(k.Current)
		}
		return n
	}
	return fixed
}

// Packet is a message and its peer: the sender of an incoming message, or the receiver of an outgoing one.
type Packet struct {
	Peer    member.Node
	Message Message
}
