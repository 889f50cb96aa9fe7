package gossipstore

import (
	"time"

	"github.com/pando-go/pando/clusterd/internal/gossipstore/spreadpb"
	"github.com/pando-go/pando/seedjoin/member"
)

// Ready is the output of a [Machine], which the caller must handle.
type Ready struct {
	Packets []Packet
	Events  []Event
	Flush   bool      // a write waits for this node's store: call TakeUnstored soon
	Wake    time.Time // when Tick is due; zero = not before an input
}

// Packet is a message for another member.
type Packet struct {
	Peer    member.Node
	Message *spreadpb.Packet
}

// Event is a [Changed], [LevelReached], [WriteLost], [StoreMerged] or [StoreDiscarded].
type Event interface{ event() }

// Changed reports that a local or remote write has changed a key on this node.
type Changed struct{ Old, New *Entry } // nil = there is none, or a tombstone

// LevelReached reports that a [Machine.AwaitWrite] or [Machine.Fetch] has completed.
type LevelReached struct{ ID uint64 }

// WriteLost reports a discarded local write that perhaps no other member had. The node was away for so long
// that its writes cannot be distinguished from entries deleted meanwhile.
type WriteLost struct {
	Entry *Entry
	// Steps bounds how many writes others may have made since this node's low watermark, if each has waited for the
	// one before to be stable.
	Steps int
}

// StoreDiscarded reports that a node was away from a running cluster for too long to keep its store,
// and how many of its entries the cluster may never have had.
type StoreDiscarded struct{ Entries int }

// StoreMerged reports that this node's store was merged into tables of another origin.
type StoreMerged struct {
	Changed     int  // the number of keys that the merge changed
	Uncertain   Keys // kept, although the cluster may have deleted them and purged the tombstones
	Overwritten Keys // replaced by later writes that were made without knowledge of them
}

// Keys counts keys, and names the first few.
type Keys struct {
	Count int
	First []Name
}

const maxNamedKeys = 10

func (k *Keys) add(e *Entry) {
	k.Count++
	if k.Count <= maxNamedKeys {
		k.First = append(k.First, Name{e.Table, e.Key})
	}
}

func (StoreMerged) event()    {}
func (StoreDiscarded) event() {}
func (Changed) event()        {}
func (LevelReached) event()   {}
func (WriteLost) event()      {}
