package gatekeeper

import (
	"errors"

	"github.com/pando-go/pando/clusterd/internal/membership/core"
)

var errSuspended = errors.New("clusterd: this node's entities are paused, because its cluster cannot reach the database and has lost a member " +
	"that may replace it; they resume automatically when the database or that member is back")

// suspension pauses a node whose cluster may be replaced through the database.
type suspension struct {
	fence       core.Fence
	replaceable bool // fixed once the node has started
	suspended   bool // owned by the caller of SetCutOff
}

// SetFence implements [core.Gatekeeper].
func (g *Gatekeeper) SetFence(f core.Fence) { g.fence = f }

// HasQuorum is like the node's MayAct, but ignores SetCutOff. It is safe for concurrent use.
func (g *Gatekeeper) HasQuorum() bool { return g.fence.HasQuorum() }

// MarkReplaceable records that nodes without a quorum form a new cluster once the lease on the schema has
// expired. Call it during Install.
func (g *Gatekeeper) MarkReplaceable() { g.replaceable = true }

// SetCutOff reports whether the cluster is cut off from both the database and a former member. A replaceable
// node pauses meanwhile. Only one goroutine may call it.
func (g *Gatekeeper) SetCutOff(cutOff bool) {
	if !g.replaceable || cutOff == g.suspended {
		return
	}
	g.suspended = cutOff
	if cutOff {
		g.fence.Suspend(errSuspended)
		g.cfg.Log.Warn("lost both the database and a member that may replace this cluster; pausing entities",
			"remedy", "they resume once the database or that member is back; check the network and the server")
	} else {
		g.fence.Suspend(nil)
		g.cfg.Log.Info("no longer cut off from both the database and a member; resuming entities")
	}
	g.node.ServiceHandle().Poke(serviceName) // the node then notifies its services
}
