package remote

import (
	"strings"

	pa "github.com/asynkron/protoactor-go/actor"
	"github.com/cespare/xxhash/v2"

	"github.com/pando-go/pando/actor"
)

// maxActorLanes limits the user lanes over which actors and entities are spread.
const maxActorLanes = 60

// The dedicated lanes each carry one kind of traffic, so that a flood delays no other kind. Their
// indexes are the same on all nodes, and leave the last one to [peer.knownUIDStillAnswers].
const (
	callLane    = maxActorLanes + iota // typed calls, admin requests, and replies to callers outside actors
	serviceLane                        // protocols, such as Raft and the gossip of subscriptions
	topicLane                          // publications
)

// dedicatedLaneNames are in the order of the indexes.
var dedicatedLaneNames = [...]string{"calls", "services", "topics"}

// adminID receives the admin requests of other nodes. It lacks the "$" because released nodes use this name.
const adminID = "pando.admin"

// dedicatedLaneOf returns the lane for the id of a service, or false for one that leads to an actor or entity.
// The package that owns an id checks it in its tests; see clusterd/architecture.md.
func dedicatedLaneOf(id string) (index uint32, ok bool) {
	if id == "" || id[0] != '$' {
		return callLane, id == adminID
	}
	switch service, rest, _ := strings.Cut(id, "/"); service {
	case "$ask":
		_, toActor := actor.OrderKey(id)
		return callLane, !toActor
	case "$durable.list", "$entity.process":
		return callLane, true
	case "$durable.groups", "$durable.routes", "$spread", "$ring", "$routes", "$gateway-leaves", "$subscribers", "$subscribers-leave":
		return serviceLane, true
	case "$client":
		return serviceLane, rest == "hello//" || rest == "confirm///"
	case "$topic", "$heard":
		return topicLane, true
	}
	return 0, false
}

func isDedicatedLane(index uint32) bool { return index >= callLane && index <= topicLane }

// typedCall is a message of the protocol of typed entities. The receiver's id cannot select its lane,
// because entities that take tells have ids of the same form.
type typedCall interface{ PandoTypedCall() }

// queueForMessage returns the queue for a message, which may be in an envelope.
func (p *peer) queueForMessage(id string, message any) *userQueue {
	if _, ok := pa.UnwrapEnvelopeMessage(message).(typedCall); ok {
		return p.queueAt(callLane)
	}
	return p.queueFor(id)
}

// queueFor returns the queue for a receiver.
func (p *peer) queueFor(id string) *userQueue {
	if index, ok := dedicatedLaneOf(id); ok {
		return p.queueAt(index)
	}
	queues := p.actorQueues()
	if len(queues) == 1 {
		return queues[0]
	}
	return queues[int(receiverOf(id))%len(queues)]
}

// queueAt returns the queue of a user lane, or that of the last actor lane if there is no such lane here.
func (p *peer) queueAt(index uint32) *userQueue {
	n := len(p.actorQueues())
	if isDedicatedLane(index) {
		return p.users[n+int(index-callLane)]
	}
	return p.users[min(int(index), n-1)]
}

func (p *peer) actorQueues() []*userQueue { return p.users[:len(p.users)-len(dedicatedLaneNames)] }

// receiver identifies an actor, entity or service, whose messages must stay in order. Two may have the same.
type receiver uint16

// receiverOf returns the receiver that an id leads to, also by way of a client's gateway.
func receiverOf(id string) receiver {
	if relayed, ok := strings.CutPrefix(id, viaPrefix); ok {
		_, id, _ = strings.Cut(relayed, "/")
	}
	if forwarded, ok := strings.CutPrefix(id, "$durable/"); ok {
		_, id, _ = strings.Cut(forwarded, "/") // the hop count varies between the messages to one entity
		return receiver(xxhash.Sum64String(id))
	}
	key, ordered := actor.OrderKey(id)
	if !ordered {
		return receiver(xxhash.Sum64String(id)) // a large reply must not delay the others
	}
	return receiver(key)
}
