package protocluster

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/asynkron/protoactor-go/cluster"

	"github.com/pando-go/pando/actor/proclimit"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/replicated"
	"github.com/pando-go/pando/clusterd/sharding"
)

// systemPollInterval is how often the service checks whether the program's actor system has stopped.
const systemPollInterval = 100 * time.Millisecond

// service connects one cluster.Cluster to its node.
type service struct {
	cluster    *cluster.Cluster
	topology   *topology
	evictor    *evictor
	started    chan struct{} // closed once NodeOf returns the node
	background sync.WaitGroup

	// Set by Install.
	node  *clusterd.Node
	fence *fence
	log   *slog.Logger
}

func newService(c *cluster.Cluster) *service {
	return &service{cluster: c, topology: newTopology(c), evictor: newEvictor(c), started: make(chan struct{})}
}

// nodeConfig completes the program's configuration.
func (s *service) nodeConfig(cfg clusterd.Config, client bool) clusterd.Config {
	cfg.Name = cmp.Or(cfg.Name, s.cluster.Config.Name)
	cfg.Logger = cmp.Or(cfg.Logger, s.cluster.Logger())
	own := []clusterd.Service{
		s, // first, so that the fence closes before sharding waits for the owners
		replicated.Host(),
	}
	if client {
		cfg.NonVoting = true
		own = append(own, sharding.Proxy(), announcement{clientKey, s.cluster.ActorSystem})
	} else {
		cfg.StopWhenRemoved = true
		own = append(own, announcement{serviceName, s.cluster.ActorSystem})
		kinds := map[string]*cluster.Kind{cluster.TopicActorKind: topicKind(s)}
		maps.Copy(kinds, s.cluster.Config.Kinds)
		for _, name := range slices.Sorted(maps.Keys(kinds)) {
			own = append(own, hostOwners(s, name, kinds[name].Props))
		}
	}
	cfg.Services = append(own, cfg.Services...)
	return cfg
}

// Install is called by clusterd.Start.
func (s *service) Install(n *clusterd.Node) error {
	s.node, s.fence, s.log = n, newFence(n), proclimit.Logger(n.System().Log())
	return n.ServiceHandle().Attach(serviceName, s.fence)
}

// start starts the goroutines that run until the node stops.
func (s *service) start() {
	close(s.started)
	s.background.Go(func() { s.topology.follow(s.node) })
	s.background.Go(s.watchShutdown)
}

// watchShutdown makes the node leave when the actor system stops, because
// cluster.Cluster.Shutdown(false) does not call the provider. It also reports a removal.
func (s *service) watchShutdown() {
	tick := time.Tick(systemPollInterval)
	for !s.cluster.ActorSystem.IsStopped() {
		select {
		case <-tick:
		case <-s.node.Done():
			if err := s.node.Err(); err != nil {
				s.log.Error("grains are unavailable until this process restarts", "error", err,
					"remedy", "make the process exit when Node.Done is closed")
			}
			return
		}
	}
	if err := s.node.Close(); err != nil {
		s.log.Warn("graceful shutdown failed", "error", err)
	}
}

// awaitJoin waits for the first topology. It is not an error if that takes too long, because the
// program may start the other seeds only after this call has returned.
func (s *service) awaitJoin() error {
	ctx, cancel := context.WithTimeout(context.Background(), 3*s.node.Timing().Found)
	defer cancel()
	err := s.node.Ready(ctx)
	if _, waiting := errors.AsType[*clusterd.WaitingError](err); waiting {
		s.log.Warn("grains are unavailable until this node has joined", "error", err,
			"remedy", "check that the seeds are running")
		return nil
	}
	if err == nil {
		s.topology.await(ctx)
	}
	return err
}
