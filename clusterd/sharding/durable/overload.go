package durable

import (
	"sync/atomic"
	"time"

	"github.com/pando-go/pando/clusterd/sharding/internal/router"
)

// This file reports overload: queues that keep growing, and calls that a kind's options shed.

// shedCounts counts the calls of a kind that this node did not handle because of overload.
type shedCounts struct {
	droppedAsks, refused atomic.Uint64
	logged               uint64 // their sum at the last warning; owned by the shell's goroutine
}

// reportOverload logs overload once per router.WatchInterval. It runs periodically.
func (sh *shell) reportOverload(now time.Time) {
	if now.Before(sh.nextOverloadReport) {
		return
	}
	sh.nextOverloadReport = now.Add(router.WatchInterval)
	for shard := range sh.locals {
		l := &sh.locals[shard]
		if l.home == nil {
			continue
		}
		sample, newest := l.home.calls.sample(now)
		if sample.KeepsGrowing(l.queue) {
			sh.svc.log.Warn("queue of a durable shard keeps growing", "shard", shard, "messages", sample.Queued, "kind", newest.kind, "id", newest.id)
		}
		l.queue = sample
	}
	for name, k := range sh.svc.kinds { // order: each is logged separately
		if sum := k.shed.droppedAsks.Load() + k.shed.refused.Load(); sum != k.shed.logged {
			k.shed.logged = sum
			sh.svc.log.Warn("overloaded entities drop or refuse messages", "kind", name)
		}
	}
}
