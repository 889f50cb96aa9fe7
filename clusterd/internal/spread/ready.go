package spread

import (
	"time"

	"github.com/pando-go/pando/clusterd/engine/member"
	"github.com/pando-go/pando/clusterd/internal/spread/spreadpb"
)

// Ready is what the shell of a [Machine] has to do.
type Ready struct {
	Packets []Packet
	Events  []Event
	Wake    time.Time // when Tick is due; zero = not before an input
}

// Packet is a message for another member.
type Packet struct {
	Peer    member.Node
	Message *spreadpb.Packet
}

// Event is a [Changed], [Reached], [Lost] or [Discarded].
type Event interface{ event() }

// Changed tells that this node has another value of a key, by its own write or that of
// another member.
type Changed struct{ Old, New *Entry } // nil = there is none, or a tombstone

// Reached tells that as many members have a write as were asked for by [Machine.Await].
type Reached struct{ ID uint64 }

// Lost hands over what only this node had, and no longer has: its process was away for
// so long that what others deleted meanwhile could not be told from it.
type Lost struct {
	Entry *Entry
	Keeps int // how often Config.Keep has passed since all members last had all that this node had
}

// Discarded tells that a store came too late to be merged, and how many of its entries the
// cluster may never have had.
type Discarded struct{ Entries int }

func (Discarded) event() {}
func (Changed) event()   {}
func (Reached) event()   {}
func (Lost) event()      {}
