package raft

import (
	"cmp"
	"context"
	"encoding/hex"
	"fmt"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/internal/backend/fitness/monitor"
	"github.com/pando-go/pando/clusterd/internal/entities"
	"github.com/pando-go/pando/clusterd/internal/membership/core"
	"github.com/pando-go/pando/clusterd/store"
	"github.com/pando-go/pando/seedjoin/member"
)

// ServiceName is the name under which the services of all nodes find each other.
const ServiceName = "durable"

// Node is the part of a cluster node that the driver uses.
type Node interface {
	PublishMeta(key, value string) error
	KeepsData(service, id string) error
	RequireProtocol(version uint32) error
	Post(to member.Node, service string, payload []byte)
	Drained(service string)
	AwaitedSeeds(members []clusterd.Member) string
	MayAct() bool
	View() clusterd.View
}

var (
	_ clusterd.Attached = (*Driver)(nil)
	_ clusterd.Starting = (*Driver)(nil)
	_ core.Finisher     = (*Driver)(nil)
	_ core.Resuming     = (*Driver)(nil)
)

// Install attaches a new driver to a node. It sets cfg.Node, cfg.Timing, cfg.Poke, cfg.Peers, cfg.Fitness,
// cfg.TypesChecked and the lifetimes of idempotency keys.
func Install(n *clusterd.Node, cfg Config) error {
	handle := n.ServiceHandle()
	cfg.Node, cfg.Timing = clusterNode{handle, n}, n.Timing()
	cfg.Poke = func() { handle.Poke(ServiceName) }
	if _, volatile := cfg.Store.(store.Volatile); !volatile {
		cfg.KeyTTL, cfg.MinKeyTTL = entities.DiskKeyTTL, entities.CappedKeyTTL // disks have held keys of an hour too
	}
	if len(cfg.Kinds) > 0 {
		cfg.Peers = func() []member.Node { return orderingPeers(n) }
		if err := handle.PublishMeta(orderKey, "yes"); err != nil {
			return err
		}
	}
	if cfg.Host {
		fitness, err := monitor.Install(n, cfg.Typed, isHost)
		if err != nil {
			return err
		}
		cfg.Fitness, cfg.TypesChecked = fitness, fitness.TypesChecked
	}
	dr, err := New(cfg)
	if err != nil {
		return err
	}
	return handle.Attach(ServiceName, dr)
}

// clusterNode implements [Node].
type clusterNode struct {
	clusterd.ServiceHandle
	node *clusterd.Node
}

func (n clusterNode) MayAct() bool        { return n.node.MayAct() }
func (n clusterNode) View() clusterd.View { return n.node.View() }

// ViewActive queues a view for the loop. The first view starts the driver.
func (dr *Driver) ViewActive(v clusterd.ViewActive) {
	// Queue the view first. Shards that start before it is known must be stopped for good if it shows
	// this node's former member with the same store.
	dr.put(viewChanged{v, epochOf(dr.node.View().ClusterID, v.Number)})
	if !dr.started {
		dr.started = true
		dr.start()
	}
}

// epochOf returns a view number that keeps increasing across restarts of the whole cluster. After such a
// restart, views count from 1 again under a new ClusterID, whose first 48 bits are its creation time in
// milliseconds.
func epochOf(cluster string, view uint64) uint64 {
	b, err := hex.DecodeString(cluster)
	if err != nil || len(b) < 6 {
		return view
	}
	var ms uint64
	for _, x := range b[:6] {
		ms = ms<<8 | uint64(x)
	}
	const viewBits = 26
	return ms>>10<<viewBits | view&(1<<viewBits-1)
}

// Waiting implements clusterd.Starting.
func (dr *Driver) Waiting() string {
	dr.mu.Lock()
	defer dr.mu.Unlock()
	if dr.status.Waiting == "" && !dr.startupDone.Load() {
		return "this node has just started, and knows no primary of some shards yet"
	}
	why := dr.rt.Waiting()
	if n := dr.noPrimary.Load(); why != "" && n > 0 { // the check of the stored types waits for them
		why = fmt.Sprintf("%d shards have no primary, so start the nodes that hold their replicas; %s", n, why)
	}
	return cmp.Or(dr.status.Waiting, why)
}

// Receive queues a control packet from another node's driver.
func (dr *Driver) Receive(from member.Node, payload []byte) {
	dr.put(controlPacket{from, payload})
}

// SendFailed does nothing, because important control packets are repeated.
func (dr *Driver) SendFailed(member.Node, []byte, error) {}

// FinishWork implements core.Finisher.
func (dr *Driver) FinishWork(ctx context.Context) {
	dr.stopping.Store(true)
	dr.rt.Drain(ctx)
}

// Leaving hands the shards over.
func (dr *Driver) Leaving() { dr.put(leaving{}) }

// Fenced does nothing: the lease is checked for each message, so there is nothing to pause.
func (dr *Driver) Fenced(bool) {}

// Tick retries or expires the messages that wait in the router.
func (dr *Driver) Tick(now time.Time) time.Time { return dr.groups.Sweep(now) }

// Removed does not end any run: the Raft groups choose the primaries, and a removed node cannot serve because
// it has no lease.
func (dr *Driver) Removed(context.Context) error {
	dr.put(removed{})
	return nil
}

var _ core.Aborter = (*Driver)(nil)

// Abort implements core.Aborter. The store is closed by whoever opened it.
func (dr *Driver) Abort() {
	if app := dr.cfg.Typed; app != nil && app.StartFailed != nil {
		app.StartFailed()
	}
}

// Stop ends the service.
func (dr *Driver) Stop(ctx context.Context) {
	dr.rt.Stop()
	if err := dr.stop(ctx, dr.started); err != nil {
		dr.log.Error("store did not close", "error", err,
			"remedy", "check the disk; no acknowledged write is lost")
	}
}
