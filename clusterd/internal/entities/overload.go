package entities

import (
	"sync/atomic"
	"time"

	"github.com/pando-go/pando/clusterd/internal/sharding/router"
)

// This file reports overload: queues that keep growing, and calls that a kind's options shed.

// shedCounts counts the calls of a kind that this node did not handle because of overload.
type shedCounts struct {
	droppedAsks, refused atomic.Uint64
	logged               uint64 // their sum at the last warning; owned by the backend's goroutine
}

// reportOverload logs overload once per router.WatchInterval. It runs periodically.
func (rt *Runtime) reportOverload(now time.Time) {
	if now.Before(rt.nextOverloadReport) {
		return
	}
	rt.nextOverloadReport = now.Add(router.WatchInterval)
	for s := range rt.spawnedShards {
		sample, newest := s.calls.sample(now)
		if sample.KeepsGrowing(s.lastQueue) {
			rt.log.Warn("queue of a shard keeps growing", "shard", s.index, "messages", sample.Queued, "kind", newest.Kind, "id", newest.ID,
				"remedy", "spread the load over more entities, or slow the senders down")
		}
		s.lastQueue = sample
	}
	for name, k := range rt.kinds { // order: each is logged separately
		if sum := k.shed.droppedAsks.Load() + k.shed.refused.Load(); sum != k.shed.logged {
			k.shed.logged = sum
			rt.log.Warn("overloaded entities drop or refuse messages", "kind", name,
				"remedy", "find them with pandoctl hot")
		}
	}
}
