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
	callLane    = maxActorLanes + iota // typed calls, admin requests, and replies to asks
	serviceLane                        // protocols, such as Raft and the gossip of subscriptions
	topicLane                          // publications
)

// dedicatedLaneNames are in the order of the indexes.
var dedicatedLaneNames = [...]string{"calls", "services", "topics"}

// adminID receives the admin requests of other nodes. It lacks the "$" because released nodes use this name.
const adminID = "pando.admin"

// dedicatedLaneOf returns the lane for the id of a service, or false for that of an actor or entity.
// The package that owns an id checks it in its tests; see clusterd/architecture.md.
func dedicatedLaneOf(id string) (index uint32, ok bool) {
	if id == "" || id[0] != '$' {
		return callLane, id == adminID
	}
	switch service, rest, _ := strings.Cut(id, "/"); service {
	case "$ask", "$flushed", "$durable.list", "$entity.process":
		return callLane, true
	case "$durable.groups", "$spread", "$ring", "$gateway-leaves", "$subscribers-leave":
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
	return queues[xxhash.Sum64String(receiverOf(id))%uint64(len(queues))]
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

// receiverOf returns the part of an id that identifies its receiver, whose messages must stay in order. It
// drops the UID. In a service's id, which begins with "$", it also drops everything before the last "//",
// where services put data that varies between messages.
func receiverOf(id string) string {
	if id != "" && id[0] == '$' {
		id = id[max(0, strings.LastIndex(id, "//")):]
	}
	id, _, _ = actor.CutUID(id)
	return id
}
