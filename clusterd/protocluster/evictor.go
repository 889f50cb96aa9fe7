package protocluster

import (
	"time"

	pa "github.com/asynkron/protoactor-go/actor"
	"github.com/asynkron/protoactor-go/cluster"
	"github.com/asynkron/protoactor-go/remote"
)

// secondEvictionDelay is when an eviction is repeated. protoactor-go caches a PID after the lookup
// has returned it, which can be after the grain has stopped.
const secondEvictionDelay = time.Second

// evictorName is the same in all releases, so that grains recognize each node's evictor.
const evictorName = "protocluster-evictor"

// evictor is a process that evicts the PIDs of grains from the cache when they stop or their connection
// fails. cluster.Cluster.RequestFuture would otherwise use a stale PID forever.
//
// Members learn of both from the event stream. The evictor watches a grain only if that is not certain, as on a
// client, because a watch costs a message for each lookup.
type evictor struct {
	cluster *cluster.Cluster
	self    *pa.PID
}

func newEvictor(c *cluster.Cluster) *evictor {
	e := &evictor{cluster: c}
	e.self, _ = c.ActorSystem.ProcessRegistry.Add(e, evictorName)
	c.ActorSystem.EventStream.Subscribe(e.handleEvent)
	return e
}

func (e *evictor) handleEvent(event any) {
	switch event := event.(type) {
	case *cluster.ActivationTerminated:
		e.evict(event.GetPid())
	case *remote.EndpointTerminatedEvent:
		if host, port, ok := splitAddress(event.Address); ok {
			e.cluster.PidCache.RemoveByMember(&cluster.Member{Host: host, Port: port})
		}
	}
}

func (e *evictor) watch(grain *pa.PID) {
	sendSystemMessage(e.cluster.ActorSystem, grain, &pa.Watch{Watcher: e.self})
}

func sendSystemMessage(system *pa.ActorSystem, to *pa.PID, msg pa.SystemMessage) {
	process, _ := system.ProcessRegistry.Get(to) // or dead letters, which answer a Watch with Terminated
	process.SendSystemMessage(to, msg)
}

// SendSystemMessage handles the termination of a grain.
func (e *evictor) SendSystemMessage(_ *pa.PID, msg any) {
	if t, ok := msg.(*pa.Terminated); ok {
		e.evict(t.Who)
	}
}

func (e *evictor) evict(grain *pa.PID) {
	kind, identity := parseActorName(grain.GetId())
	remove := func() { e.cluster.PidCache.RemoveByValue(identity, kind, grain) }
	remove()
	time.AfterFunc(secondEvictionDelay, remove)
}

func (*evictor) SendUserMessage(*pa.PID, any) {}
func (*evictor) Stop(*pa.PID)                 {}
