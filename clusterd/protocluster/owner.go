package protocluster

import (
	"sync/atomic"

	pa "github.com/asynkron/protoactor-go/actor"
	"github.com/asynkron/protoactor-go/cluster"
	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/sharding"
)

// owner is the entity that spawns one grain. Sharding runs one owner per identity, and the grain
// never outlives it.
type owner struct {
	service *service
	props   *pa.Props
	grain   *activation // nil until the first request
	stopped atomic.Bool // read by the grain's goroutine
}

// hostOwners returns the service that hosts the owners of one grain kind.
func hostOwners(s *service, kind string, props *pa.Props) clusterd.Service {
	return sharding.Host(actor.NewKind(ownerKind(kind), func(string) actor.Behavior[proto.Message] {
		return &owner{service: s, props: props}
	}))
}

// Receive answers lookups, and stops the owner of a grain that has stopped.
func (o *owner) Receive(c *actor.Context[proto.Message], m proto.Message) error {
	if request, ok := m.(*cluster.ActivationRequest); ok {
		if err := o.ensureGrain(c.Self(), request.GetClusterIdentity()); err != nil {
			return err
		}
		c.Reply(&cluster.ActivationResponse{Pid: o.grain.pid})
	} else if o.grain == nil || o.grain.isDone() {
		c.Stop()
	}
	return nil
}

// ensureGrain spawns the grain unless it is running. It waits for one that is stopping, because a
// caller would use up all its retries on that PID.
func (o *owner) ensureGrain(self actor.Ref[proto.Message], id *cluster.ClusterIdentity) (err error) {
	if o.grain != nil {
		if !o.grain.stopping.Load() {
			return nil
		}
		<-o.grain.done
	}
	s := o.service
	<-s.started
	kind, counted := s.cluster.TryGetClusterKind(id.GetKind())
	o.grain, err = activate(s, o.props, id, func(pid *pa.PID) {
		if counted {
			kind.Dec()
		}
		event := &cluster.ActivationTerminated{Pid: pid, ClusterIdentity: id}
		if !o.stopped.Load() {
			self.Tell(event)
		}
		s.topology.broadcast(event)
	})
	if err == nil && counted {
		kind.Inc()
	}
	return err
}

// Snapshot implements sharding.Mover, so that a join may move the owner. A grain loads its own state.
func (*owner) Snapshot() (proto.Message, error) { return nil, nil }

// Restore implements sharding.Mover.
func (*owner) Restore(proto.Message) error { return nil }

// Stopped stops the grain. The fence decides whether its Terminate runs.
func (o *owner) Stopped(*actor.Context[proto.Message], error) {
	o.stopped.Store(true)
	if o.grain != nil {
		o.grain.stop()
	}
}
