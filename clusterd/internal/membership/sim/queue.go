package sim

import (
	"time"

	"github.com/pando-go/pando/clusterd/internal/membership"
	"github.com/pando-go/pando/clusterd/internal/membership/core"
	"github.com/pando-go/pando/clusterd/internal/primitives/pqueue"
)

// eventKind is the type of an event.
type eventKind uint8

const (
	evDeliver     eventKind = iota + 1 // a packet reaches its node
	evSendFailed                       // a sender learns that a packet did not arrive
	evWake                             // a node's timer is due
	evDrained                          // a leaving node's services have handed over
	evRejoin                           // a removed node starts again
	evShutdown                         // the whole cluster stops, and this node leaves it
	evClaim                            // a claim reaches the external lease
	evClaimResult                      // the reply to a claim reaches its node
	evCopyData                         // a member gets the data of its cluster
	evAction                           // the world changed; never queued, only recorded
	evDialed                           // a dial by name ends
)

// String returns the word that transcripts use.
func (k eventKind) String() string {
	return [...]string{"?", "deliver", "failed", "wake", "drained", "rejoin", "closing", "claims", "answered", "copied", "action", "dialed"}[k]
}

// event is one thing that will happen.
type event struct {
	pqueue.Place
	at     time.Duration // since the start of the world
	seq    uint64        // order of creation, which breaks ties
	kind   eventKind
	from   int          // for evDeliver: the sender
	to     int          // node that it happens to
	uid    uint64       // the target incarnation, or 0 for any
	packet *core.Packet // for evDeliver
	extra  *eventExtra  // nil for most events
}

// eventExtra holds the fields that few events need.
type eventExtra struct {
	seal   uint64            // for evDeliver, with Config.Sealed: the packet's hash when it was sent
	fail   *core.SendFailed  // for evSendFailed
	claim  *membership.Claim // for evClaim
	answer core.Input        // for evClaimResult
	conn   *conn             // for evDialed
}

// Before orders events.
func (e *event) Before(o *event) bool { return e.at < o.at || e.at == o.at && e.seq < o.seq }
