package clusterd

import (
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/internal/membership/core"
)

// Loading reports whether this node is still copying the cluster's replicated data and
// subscriptions after starting or rejoining. The node runs no entities during that time, and is
// given only those that have no other host. If copying makes no progress for a minute, the node logs
// an error and stops waiting. Loading is always false for a nil node and for a node without these
// services. It is safe for concurrent use.
func (h ServiceHandle) Loading() bool { return h.node != nil && h.node.loading.Load() }

// beginLoading makes a new incarnation wait for its services' data.
func (n *Node) beginLoading() {
	n.loadedAt.Store(nil)
	n.loading.Store(n.anyServiceLoading())
}

// startupGrace is how long services normally take, after loading, to find their peers and primaries.
const startupGrace = 10 * time.Second

// isStarting reports whether it is still normal that a service waits.
func (n *Node) isStarting() bool {
	at := n.loadedAt.Load()
	return at == nil || time.Since(*at) < startupGrace
}

func (n *Node) anyServiceLoading() bool {
	return slices.ContainsFunc(n.attached, func(a *attachment) bool {
		l, ok := a.service.(core.Loader)
		return ok && !l.Loaded(n.self().UID)
	})
}

// checkReady ends the loading once all services have their data, and releases the callers of Ready.
// Called by the loop.
func (n *Node) checkReady(now time.Time) {
	if n.loading.Load() && !n.anyServiceLoading() {
		n.loading.Store(false)
		for _, a := range n.attached {
			a.tickAt = now
		}
	}
	if !n.upSince.IsZero() && !n.loading.Load() && n.loadedAt.Load() == nil {
		n.loadedAt.Store(new(now))
	}
	if n.upSince.IsZero() || isClosed(n.ready) {
		return
	}
	// Below MinMembers the services get no view, so they cannot load. The caller of Ready may be the
	// program that starts the missing members.
	if !n.loading.Load() || !n.core.Snapshot().Open {
		close(n.ready)
	}
}
