package entities

import (
	"context"
	"maps"
	"sync"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
	"github.com/pando-go/pando/clusterd/internal/entities/valuescan"
	"github.com/pando-go/pando/clusterd/slots"
)

// The check of stored types asks the primaries, because a joining node has no data of its own.

const (
	namesTimeout     = 10 * time.Second // for all shards to list their names
	namesConcurrency = 64
)

// storedNames skips the shards that are unavailable: they may be waiting for this node to be ready.
func (rt *Runtime) storedNames() (stored map[string]bool, complete bool) {
	ctx, cancel := context.WithTimeout(rt.ctx, namesTimeout)
	defer cancel()
	var mu sync.Mutex
	var workers sync.WaitGroup
	stored, answered := map[string]bool{}, 0
	for first := range min(namesConcurrency, rt.cfg.Shards) {
		workers.Go(func() {
			for shard := first; shard < rt.cfg.Shards; shard += namesConcurrency {
				names, ok := rt.namesOf(ctx, shard)
				mu.Lock()
				maps.Copy(stored, names)
				if ok {
					answered++
				}
				mu.Unlock()
			}
		})
	}
	workers.Wait()
	return stored, answered == rt.cfg.Shards
}

func (rt *Runtime) namesOf(ctx context.Context, shard int) (names map[string]bool, ok bool) {
	names = map[string]bool{}
	for request := new(durablepb.List); ; {
		page, failure := rt.caller.Page(ctx, typed.NamesQuery, typed.ShardEntity(shard, rt.cfg.Shards), request)
		for _, e := range page.GetEntities() {
			names[e.Id], request.After = true, e.Id
		}
		if !page.GetMore() {
			return names, failure == nil
		}
	}
}

// valuesQuery returns the method of typed.ShardKind with which starting nodes read stored values.
func (rt *Runtime) valuesQuery() *typed.Method {
	return &typed.Method{Name: valuescan.Query, Role: typed.Query, ReadsShard: true, Run: func(t *typed.Turn) *durablepb.Outcome {
		var want durablepb.ValueRange
		if err := proto.Unmarshal(t.In.Request, &want); err != nil {
			return typed.Failed(err)
		}
		run := rt.shards[rt.ShardOf(slots.Of(t.ID))].Load().current.Load()
		if run == nil {
			return refusal(ErrNoPrimary)
		}
		page, err := valuescan.Shard{State: run.state, Store: run.store}.Read(t.Context, &want)
		if err != nil {
			return refusal(err)
		}
		return typed.OK(shardstate.Marshal(page))
	}}
}
