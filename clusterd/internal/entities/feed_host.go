package entities

import (
	"context"
	"sync/atomic"
)

// feedHost is what the feeds of all shards of a node share.
type feedHost struct {
	runs        []atomic.Pointer[feedRun] // by shard; nil while this node does not serve it
	projections map[string]projectionHost
	declared    []uint32 // see declaredInputs
}

// projectionHost is what the workers of one projection share.
type projectionHost struct {
	slots  slotPool    // bounds the shards that have a batch in memory
	writer *sinkWriter // nil without a sink
}

// The number of slots of a projection without a sink, and with one.
const projectionConcurrency, sinkConcurrency = 32, 64

// newProjectionHosts divides the connections of sinks. Blocked projections leave half of a pool to the
// backend and the application, and one does not starve the others.
func newProjectionHosts(rt *Runtime) map[string]projectionHost {
	all, byPool := map[string]projectionHost{}, map[any]slotPool{}
	for name, p := range rt.host.Projections { // order: into maps
		if p.Sink == nil {
			all[name] = projectionHost{slots: make(slotPool, projectionConcurrency)}
			continue
		}
		pool, connections := p.Sink.Pool()
		if byPool[pool] == nil {
			byPool[pool] = make(slotPool, max(connections/2, 1))
		}
		own := max(connections/4, 1)
		all[name] = projectionHost{make(slotPool, max(sinkConcurrency, own)), newSinkWriter(rt, name, p.Sink, own, byPool[pool])}
	}
	return all
}

// slotPool holds one value for each slot that is in use.
type slotPool chan struct{}

// do calls f with a slot, unless ctx ends first.
func (s slotPool) do(ctx context.Context, f func() error) error {
	slot := heldSlot{of: s}
	if err := slot.acquire(ctx); err != nil {
		return err
	}
	defer slot.release()
	return f()
}

// heldSlot is one goroutine's slot of a slotPool.
type heldSlot struct {
	of   slotPool
	held bool
}

func (s *heldSlot) acquire(ctx context.Context) error {
	select {
	case s.of <- struct{}{}:
		s.held = true
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// release does nothing unless the slot is held.
func (s *heldSlot) release() {
	if s.held {
		<-s.of
		s.held = false
	}
}
