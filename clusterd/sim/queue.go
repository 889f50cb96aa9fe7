package sim

import (
	"time"

	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/internal/core"
	"github.com/pando-go/pando/clusterd/internal/pqueue"
)

// eventKind tells what an event does when its time comes.
type eventKind uint8

const (
	evDeliver     eventKind = iota + 1 // a packet reaches its node
	evSendFailed                       // a sender learns that a packet did not arrive
	evWake                             // a node's timer is due
	evDrained                          // a leaving node's services have handed over
	evRejoin                           // a removed node starts again
	evShutdown                         // the whole cluster stops, and this node leaves it
	evClaim                            // a claim reaches the lease outside the cluster
	evClaimResult                      // and is answered
	evCopyData                         // a member gets the data of its cluster
	evAction                           // the world changed; never queued, only recorded
)

// String returns the word that transcripts use.
func (k eventKind) String() string {
	return [...]string{"?", "deliver", "failed", "wake", "drained", "rejoin", "closing", "claims", "answered", "copied", "action"}[k]
}

// event is one thing that will happen.
type event struct {
	pqueue.Place
	at     time.Duration // since the start of the world
	seq    uint64        // order of creation: decides between equal times
	kind   eventKind
	from   int          // deliver: who sent it
	to     int          // node that it happens to
	uid    uint64       // incarnation that it concerns; 0 = whoever runs
	packet *core.Packet // deliver
	extra  *eventExtra  // what few events have; nil = nothing of it
}

// eventExtra holds the fields that few events need.
type eventExtra struct {
	seal   uint64           // deliver: hash of the packet as it was sent, with Config.Sealed
	fail   *core.SendFailed // failed
	claim  *engine.Claim    // claims
	answer core.Input       // answered
}

// Before orders events.
func (e *event) Before(o *event) bool { return e.at < o.at || e.at == o.at && e.seq < o.seq }
