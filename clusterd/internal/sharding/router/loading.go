package router

import (
	"math"
	"sync/atomic"
	"time"

	"github.com/pando-go/pando/clusterd"
)

// loading tracks [clusterd.ServiceHandle.Loading] for a router.
type loading struct {
	node       *clusterd.Node            // nil in tests without one
	loadingAt  atomic.Pointer[time.Time] // when a sweep last found the node loading
	wasLoading bool                      // owned by the node's goroutine
}

func (r *Router) bindNode() { r.node = clusterd.NodeOf(r.sys) }

// Loading reports whether entities must wait for the node's replicated data and subscriptions.
func (r *Router) Loading() bool { return r.node.ServiceHandle().Loading() }

// loadingEnded reports whether the loading has ended since the last call.
func (r *Router) loadingEnded() bool {
	was := r.wasLoading
	r.wasLoading = r.Loading()
	return was && !r.wasLoading
}

// extendForLoading returns how long the messages of a queue may wait. For a slot on this node, limit
// only counts from the end of the loading. Callers hold the lock.
func (r *Router) extendForLoading(q *queue, now time.Time, limit time.Duration) time.Duration {
	if r.Loading() {
		r.loadingAt.Store(new(now))
	}
	if at := r.loadingAt.Load(); at != nil && q.slot.state == here && limit > 0 && now.Sub(*at) < limit {
		return math.MaxInt64
	}
	return limit
}
