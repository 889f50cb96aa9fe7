package entities

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/pando-go/pando/clusterd/internal/entities/delays"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
	"github.com/pando-go/pando/clusterd/internal/operations/health"
	"github.com/pando-go/pando/clusterd/internal/operations/inspect"
)

// This file reports overdue and failing work. It never waits for a shard actor, which may be blocked.

// Overdue returns the overdue work of this node's shards. The result contains users' data.
func (rt *Runtime) Overdue() inspect.Overdue { return rt.delayedWork((*delays.Delay).Overdue) }

// Failing is like Overdue for the work that has failed, but is not overdue yet.
func (rt *Runtime) Failing() inspect.Overdue { return rt.delayedWork((*delays.Delay).Failing) }

// delayFilter selects delayed work at a given time.
type delayFilter func(*delays.Delay, time.Time) bool

func (rt *Runtime) delayedWork(selected delayFilter) (o inspect.Overdue) {
	now := time.Now()
	rt.visitDelays(now, selected, func(d *delays.Delay) { rt.addWork(&o, d, now) })
	return o
}

func (rt *Runtime) addWork(to *inspect.Overdue, d *delays.Delay, now time.Time) {
	seconds := now.Sub(d.Due).Seconds()
	to.Add(seconds, func() inspect.Work {
		return inspect.Work{Ref: rt.refOf(d.Entity), Class: string(d.Class), Label: d.Label(), Method: d.Method, Seconds: seconds, Reason: d.Reason(now)}
	})
}

// overdueFindings returns at most one finding. It needs no token, so it has neither IDs nor errors.
func (rt *Runtime) overdueFindings() []health.Finding {
	var oldest time.Duration
	now, counts := time.Now(), map[delays.Class]int{}
	rt.visitDelays(now, (*delays.Delay).Overdue, func(d *delays.Delay) {
		counts[d.Class]++
		oldest = max(oldest, now.Sub(d.Due))
	})
	if len(counts) == 0 {
		return nil
	}
	var parts []string
	for _, class := range slices.Sorted(maps.Keys(counts)) {
		parts = append(parts, health.CountOf(counts[class], string(class)))
	}
	return []health.Finding{{
		Condition: health.WorkOverdue,
		Text:      fmt.Sprintf("stored work has been failing or waiting for up to %v: %s", oldest.Round(time.Second), strings.Join(parts, ", ")),
		Remedy: "run pandoctl stuck with the token to see the entities and reasons; the work continues once the cause is fixed, " +
			"and pandoctl cancel KIND ID NAME stops a timer or task of a typed entity",
	}}
}

func (rt *Runtime) visitDelays(now time.Time, selected delayFilter, f func(*delays.Delay)) {
	visit := func(d *delays.Delay) {
		if selected(d, now) && !rt.isRemovedJob(d.Entity) {
			f(d)
		}
	}
	for s := range rt.spawnedShards {
		if r := s.current.Load(); r != nil {
			r.delays.Visit(now, visit)
		}
	}
	for _, pool := range rt.host.pools { // order: up to the caller
		if d := pool.delay(now); d != nil {
			visit(d)
		}
	}
}

// isRemovedJob reports whether an entity is a job that the program lacks. Its tick is meant to fail until
// the job is forgotten.
func (rt *Runtime) isRemovedJob(entity shardstate.Key) bool {
	return entity.Kind == typed.JobKind && !slices.Contains(rt.host.kind(entity.Kind).Always, entity.ID)
}
