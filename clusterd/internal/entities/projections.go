package entities

import (
	"github.com/pando-go/pando/clusterd/internal/entities/contain"
	"github.com/pando-go/pando/clusterd/internal/entities/projection"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

// This file connects the runtime to package projection.

func (rt *Runtime) initProjections() {
	rt.projections = projection.NewHost(projection.Config{
		System: rt.sys, Log: rt.log, App: rt.host.Application, Backend: rt.backend, Shards: rt.cfg.Shards, ShardOf: rt.ShardOf,
		Types: rt.host.types, Containment: rt.containment, AbandonAfter: rt.host.abandonAfter,
	})
	projection.AddMethod(rt.projections, typed.HistoryQuery, typed.Query, rt.history)
}

func newFeed(r *run, recovery *contain.Recovery, posted *workQueue) *projection.Feed {
	s := r.shard
	return r.rt.projections.NewFeed(r.ctx, projection.Shard{
		Number: s.index, State: r.state, Capped: r.traits.Capped, Log: r.log, Recovery: recovery, Post: posted.post, After: posted.after,
		Writable:    func() bool { return s.MayAct() && !s.capacity().Unwritable },
		GrowthError: func() error { return s.capacity().growthError() },
	})
}

// FeedStats describes the feeds of the shards that this node serves. It does no I/O.
func (rt *Runtime) FeedStats() projection.Stats { return rt.projections.Stats() }
