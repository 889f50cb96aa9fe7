package protocluster

import (
	"time"

	pa "github.com/asynkron/protoactor-go/actor"
	"github.com/asynkron/protoactor-go/cluster"
)

// secondEvictionDelay is when an eviction is repeated. protoactor-go caches a PID after the lookup
// has returned it, which can be after the grain has stopped.
const secondEvictionDelay = time.Second

// evictorName is the same in all releases, so that grains recognize each node's evictor.
const evictorName = "protocluster-evictor"

// evictor is a process that watches grains, and evicts their PIDs from the cache when they stop or
// their connection fails. cluster.Cluster.RequestFuture would otherwise use a stale PID forever.
type evictor struct {
	cluster *cluster.Cluster
	self    *pa.PID
}

func newEvictor(c *cluster.Cluster) *evictor {
	e := &evictor{cluster: c}
	e.self, _ = c.ActorSystem.ProcessRegistry.Add(e, evictorName)
	return e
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
		kind, identity := parseActorName(t.Who.GetId())
		evict := func() { e.cluster.PidCache.RemoveByValue(identity, kind, t.Who) }
		evict()
		time.AfterFunc(secondEvictionDelay, evict)
	}
}

func (*evictor) SendUserMessage(*pa.PID, any) {}
func (*evictor) Stop(*pa.PID)                 {}
