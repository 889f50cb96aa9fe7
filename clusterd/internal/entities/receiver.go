package entities

import (
	"strings"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/slots"
)

// This file resolves the receivers of durable sends.

// canReach reports whether this node knows a durable receiver's kind and its primary.
func (rt *Runtime) canReach(to shardstate.Key) bool {
	return rt.hasKind(to.Kind) && rt.backend.Reachable(rt.ShardOf(slots.Of(to.ID)))
}

// undelivered reports a send that will never be handled: it is logged, counted and made a dead letter.
func (rt *Runtime) undelivered(to shardstate.Key, m *durablepb.Send, reason error) {
	rt.log.Warn("durable send dropped", "to", describeReceiver(to, rt.sys), "type", m.GetType(), "error", reason,
		"remedy", "the sender's change stays committed; repair the data from the dead letter, which contains the message")
	rt.undeliveredSends.Add(1)
	msg, err := shardstate.Decode(shardstate.Message{Type: m.GetType(), Data: m.GetData()})
	if err != nil {
		rt.sys.ServiceHandle().DeadLetter(receiverPID(to, rt.sys), nil, m, reason)
		return
	}
	rt.sys.ServiceHandle().DeadLetter(receiverPID(to, rt.sys), nil, msg, reason)
}

// describeReceiver returns a receiver's name for the log.
func describeReceiver(k shardstate.Key, sys *actor.System) string {
	if k.Durable() {
		return k.Kind + "/" + k.ID
	}
	return withCluster(k.ID, sys.Name())
}

// receiverPID is the address of a receiver, nil if it has none in this system.
func receiverPID(k shardstate.Key, sys *actor.System) *pa.PID {
	if k.Durable() {
		return entityPID(k.Kind, k.ID)
	}
	ref, _ := receiverRef(k, sys)
	return ref.PID()
}

func entityPID(kind, id string) *pa.PID { return pa.NewPID(actor.EntityAddress, kind+"/"+id) }

// receiverRef returns a receiver that is not durable.
func receiverRef(k shardstate.Key, sys *actor.System) (actor.Ref[any], error) {
	return actor.ParseRef[any](sys, withCluster(k.ID, sys.Name()))
}

// withCluster replaces the cluster's name in the text of a ref. Sends are stored without one, since the
// data may outlive it.
func withCluster(ref, name string) string {
	scheme, rest, _ := strings.Cut(ref, "//")
	return scheme + "//" + name + rest[max(0, strings.IndexAny(rest, "@/")):]
}
