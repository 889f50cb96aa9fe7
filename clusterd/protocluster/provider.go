package protocluster

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"

	"github.com/asynkron/protoactor-go/cluster"

	"github.com/pando-go/pando/clusterd"
)

// Provider is a cluster.ClusterProvider that runs a Pando node. It can be started once, and must be
// configured together with its [Provider.Lookup].
type Provider struct {
	cfg     clusterd.Config
	started atomic.Bool
	service atomic.Pointer[service] // nil until the node has started
}

var _ cluster.ClusterProvider = (*Provider)(nil)

// New returns a provider that starts a node with cfg when its cluster.Cluster starts. The node needs
// its own port, in addition to the gRPC port.
//
// Name and Logger default to those of the cluster.Cluster. The provider adds its own services to
// Services, and sets StopWhenRemoved for a member and NonVoting for a client.
func New(cfg clusterd.Config) *Provider { return &Provider{cfg: cfg} }

// Lookup returns the identity lookup to pass to cluster.Configure together with p.
func (p *Provider) Lookup() cluster.IdentityLookup { return lookup{p} }

// Node returns the provider's node, or nil if it has not started.
//
// protoactor-go never readmits a member, so the node of a member stops when the cluster removes it.
// A program should wait for [clusterd.Node.Done] and then exit, so that it is restarted.
func (p *Provider) Node() *clusterd.Node {
	if s := p.service.Load(); s != nil {
		return s.node
	}
	return nil
}

// NodeOf returns the node of c, or nil if c has another provider or has not started. A grain uses
// NodeOf(ctx.Cluster()) to call typed entities and other services.
func NodeOf(c *cluster.Cluster) *clusterd.Node {
	if p, ok := c.Config.ClusterProvider.(*Provider); ok {
		return p.Node()
	}
	return nil
}

// StartMember is called by cluster.Cluster.StartMember, which panics if it fails. It starts a node
// that hosts the kinds of c, and fails if the configuration cannot work or the cluster refuses the
// node. It waits up to three times Timing.Found, 9 s by default, for the node to join. After that the
// node keeps trying in the background; use [clusterd.Node.Ready] to wait longer.
func (p *Provider) StartMember(c *cluster.Cluster) error { return p.start(c, false) }

// StartClient is called by cluster.Cluster.StartClient. It is like [Provider.StartMember], but the
// node does not vote, hosts no grains and does not appear in the cluster's MemberList.
func (p *Provider) StartClient(c *cluster.Cluster) error { return p.start(c, true) }

func (p *Provider) start(c *cluster.Cluster, client bool) error {
	if p.started.Swap(true) {
		return errors.New("protocluster: the provider was already started; create one for each cluster.Cluster")
	}
	if err := p.validate(c, client); err != nil {
		return fmt.Errorf("protocluster: %w", err)
	}
	s := newService(c)
	if _, err := clusterd.Start(context.Background(), s.nodeConfig(p.cfg, client)); err != nil {
		return fmt.Errorf("protocluster: %w", err)
	}
	p.service.Store(s)
	s.start()
	if err := s.awaitJoin(); err != nil {
		return errors.Join(fmt.Errorf("protocluster: %w", err), p.Shutdown(false))
	}
	return nil
}

// Shutdown stops the node, and is called by cluster.Cluster.Shutdown. If graceful is true, the node
// first stops its grains and leaves the cluster, within Config.LeaveTimeout. Otherwise it stops as
// in a crash. It is safe to call Shutdown more than once, but not from a grain's handler.
func (p *Provider) Shutdown(graceful bool) error {
	s := p.service.Load()
	if s == nil {
		return nil
	}
	defer s.background.Wait()
	if graceful {
		return s.node.Close()
	}
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	_ = s.node.Leave(ctx) // the error only reports the cancellation
	return nil
}
