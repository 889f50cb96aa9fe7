package placement

import (
	"encoding/binary"
	"errors"

	"github.com/pando-go/pando/clusterd/internal/sharding/slotset"
	"github.com/pando-go/pando/clusterd/slots"
	"github.com/pando-go/pando/seedjoin/member"
)

// Action is something for the shell to do, in order: one of [Run], [Release],
// [Detach], [Forward], [Settle], [Discard], [Drop], [Route], [Progress].
type Action interface{ action() }

// The actions.
type (
	// Run tells the shell that the tokens are here, so entities may start. States holds the entities
	// that ran at the former home.
	Run struct {
		Kind   string
		Slots  *slotset.Set
		From   member.Node // the sender of the hand-off; zero if there was none
		States []SlotState
	}

	// Release tells the shell to stop the entities of the slots and buffer their messages. The
	// shell answers with [Stopped], for all slots at once or one by one.
	Release struct {
		Kind       string
		Slots      *slotset.Set
		KeepPinned bool // the shell answers with [Refused] for pinned slots
	}

	// Detach tells the shell of a leaving node to report [Stalled] slots as [Stopped] without waiting
	// for their remaining entities. The shell must keep those from starting at the next holder.
	Detach struct {
		Kind  string
		Slots *slotset.Set
	}

	// Forward tells the shell that To holds the slots now and gets their buffered messages.
	Forward struct {
		Kind      string
		Slots     *slotset.Set
		To        member.Node
		HadStates bool // states have moved with the slots
	}

	// Route tells the shell that the slots are at To, or on their way there. To is zero if their
	// home is unknown.
	Route struct {
		Kind  string
		Slots *slotset.Set
		To    member.Node
		Epoch Epoch
	}

	// Progress reports this node's progress with the current plan of a kind that it hosts.
	Progress struct {
		Kind string
		Plan uint32
		Left int // slots that are yet to come to this node or to go from it
	}

	// Drop tells the shell that the tokens are lost or nobody can take them. It stops the entities
	// and refuses their buffered messages.
	Drop struct {
		Kind   string
		Slots  *slotset.Set
		States []SlotState // those that were ready to move
	}
)

func (Run) action()      {}
func (Release) action()  {}
func (Detach) action()   {}
func (Forward) action()  {}
func (Drop) action()     {}
func (Route) action()    {}
func (Progress) action() {}

// SlotState is the entity state that moves with the token of one slot. Only the shell reads it.
type SlotState struct {
	Slot uint16
	Data []byte
}

var errStates = errors.New("placement: malformed entity states")

// encodeStates encodes each state as its slot number, length and data.
func encodeStates(list []SlotState) []byte {
	var b []byte
	for _, c := range list {
		b = binary.AppendUvarint(b, uint64(c.Slot))
		b = binary.AppendUvarint(b, uint64(len(c.Data)))
		b = append(b, c.Data...)
	}
	return b
}

// decodeStates is the inverse of encodeStates. The result aliases b.
func decodeStates(b []byte) ([]SlotState, error) {
	var list []SlotState
	for len(b) > 0 {
		slot, n := binary.Uvarint(b)
		if n <= 0 || slot >= slots.Count {
			return nil, errStates
		}
		b = b[n:]
		size, n := binary.Uvarint(b)
		if n <= 0 || size > uint64(len(b)-n) {
			return nil, errStates
		}
		list = append(list, SlotState{Slot: uint16(slot), Data: b[n : n+int(size)]})
		b = b[n+int(size):]
	}
	return list, nil
}
