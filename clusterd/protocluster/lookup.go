package protocluster

import (
	"context"
	"errors"
	"fmt"
	"math"
	"time"
	"unicode/utf8"

	pa "github.com/asynkron/protoactor-go/actor"
	"github.com/asynkron/protoactor-go/cluster"
	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
)

// retryDelay is the pause between two attempts to reach an owner.
const retryDelay = 20 * time.Millisecond

// lookup is the cluster.IdentityLookup of a provider. It is a separate type because the two
// interfaces have different Shutdown methods.
type lookup struct{ provider *Provider }

// Setup runs before gossip starts. It disables the failure detector of protoactor-go's gossip, which
// would permanently block members that Pando has not removed.
func (l lookup) Setup(c *cluster.Cluster, _ []string, client bool) {
	if c.Config.ClusterProvider != l.provider {
		panic(fmt.Errorf("protocluster: %w", errUnpaired)) // as StartMember does for a provider's errors
	}
	c.Config.HeartbeatExpiration = math.MaxInt64
	if client {
		// cluster.Cluster.Shutdown panics unless gossip has started, so start one that never sends.
		c.Config.GossipInterval = math.MaxInt64
		_ = c.Gossip.StartGossiping() // it fails only if it has started already
	}
}

// Get returns the PID of a grain, which it activates if necessary, or nil if that fails.
func (l lookup) Get(id *cluster.ClusterIdentity) *pa.PID {
	s := l.provider.service.Load()
	if s == nil {
		return nil
	}
	pid, err := askOwner(s, id)
	if err != nil {
		s.log.Warn("cannot activate grain", "kind", id.Kind, "id", ownerID(id.Identity), "error", err,
			"remedy", "check that the cluster has a quorum, and that a member hosts the kind")
		return nil
	}
	s.evictor.watch(pid)
	return pid
}

// RemovePid evicts a PID from the cache.
func (l lookup) RemovePid(id *cluster.ClusterIdentity, pid *pa.PID) {
	if s := l.provider.service.Load(); s != nil {
		s.cluster.PidCache.RemoveByValue(id.Identity, id.Kind, pid)
	}
}

// Shutdown does nothing, because the provider stops the grains.
func (lookup) Shutdown() {}

// askOwner retries for the cluster's request timeout, because protoactor-go's own retries are too
// quick to outlast a failover.
func askOwner(s *service, id *cluster.ClusterIdentity) (*pa.PID, error) {
	if !utf8.ValidString(id.Identity) || !utf8.ValidString(id.Kind) {
		return nil, errors.New("the identity and kind must be valid UTF-8")
	}
	kind := ownerKind(id.Kind)
	ref := actor.EntityRef[proto.Message](s.node.System(), kind, ownerID(id.Identity))
	deadline := time.Now().Add(s.cluster.Config.RequestTimeoutTime)
	for !s.topology.lacks(kind) {
		request := ref.With(&cluster.ActivationRequest{ClusterIdentity: id})
		timeout := max(retryDelay, min(s.node.Timing().Retry, time.Until(deadline)))
		reply, err := actor.Ask[*cluster.ActivationResponse](context.Background(), request.Within(timeout))
		_, unanswered := errors.AsType[*actor.AskError](err)
		if !unanswered || errors.Is(err, actor.ErrNotPortable) || time.Until(deadline) <= retryDelay {
			return reply.GetPid(), err
		}
		select {
		case <-time.After(retryDelay):
		case <-s.node.Done():
			return nil, clusterd.ErrStopped
		}
	}
	return nil, errors.New("no member hosts the kind")
}
