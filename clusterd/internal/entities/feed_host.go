package entities

import (
	"sync/atomic"

	"github.com/pando-go/pando/clusterd/internal/wait"
)

// feedHost is what the feeds of all shards of a node share.
type feedHost struct {
	runs        []atomic.Pointer[feedRun] // by shard; nil while this node does not serve it
	projections map[string]projectionHost
	declared    []uint32 // see declaredInputs
}

// projectionHost is what the workers of one projection share.
type projectionHost struct {
	slots  wait.Slots  // bounds the shards that have a batch in memory
	writer *sinkWriter // nil without a sink
}

// The number of slots of a projection without a sink, and with one.
const projectionConcurrency, sinkConcurrency = 32, 64

// newProjectionHosts divides the connections of sinks. Blocked projections leave half of a pool to the
// backend and the application, and one does not starve the others.
func newProjectionHosts(rt *Runtime) map[string]projectionHost {
	all, byPool := map[string]projectionHost{}, map[any]wait.Slots{}
	for name, p := range rt.host.Projections { // order: into maps
		if p.Sink == nil {
			all[name] = projectionHost{slots: make(wait.Slots, projectionConcurrency)}
			continue
		}
		pool, connections := p.Sink.Pool()
		if byPool[pool] == nil {
			byPool[pool] = make(wait.Slots, max(connections/2, 1))
		}
		own := max(connections/4, 1)
		all[name] = projectionHost{make(wait.Slots, max(sinkConcurrency, own)), newSinkWriter(rt, name, p.Sink, own, byPool[pool])}
	}
	return all
}
