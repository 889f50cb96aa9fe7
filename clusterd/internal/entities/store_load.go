package entities

import (
	"errors"
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/internal/entities/cache"
	"github.com/pando-go/pando/clusterd/internal/entities/delays"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

// This file connects the turn executor to the store and to package cache.

const defaultCacheBytes = 64 << 20

func (x *turnExecutor) load(a *activation) {
	a.loading = true
	x.rt.loads.Add(1)
	x.run.store.LoadEntity(a.key, func(e *durablepb.Entity, err error) {
		x.posted.post(func() {
			if err != nil {
				x.loadFailed(a, err)
			} else {
				x.loaded(a, e)
			}
		})
	})
}

func (x *turnExecutor) loaded(a *activation, e *durablepb.Entity) {
	x.run.state.Load(a.key, e)
	x.run.delays.Forget(delays.Key{Entity: a.key, Class: delays.Load})
	a.rec, a.loading = x.run.state.Get(a.key).Clone(), false
	a.cached = x.cache.Add(a.key, e.GetHistory(), a.rec.HeapBytes(a.key))
	x.pager.loaded(a.key, a.cached.Bytes())
	a.queries = slices.DeleteFunc(a.queries, func(q *openCall) bool {
		if q.latest.FromTurn { // it waits for no timer
			x.startQuery(a, q)
		}
		return q.latest.FromTurn
	})
	x.next(a)
}

// loadFailed turns away the work that its senders repeat. For any other work it tries again.
func (x *turnExecutor) loadFailed(a *activation, err error) {
	for _, call := range slices.Concat(a.calls.waiting, a.queries) {
		x.reply(a, call, typed.Refused("cannot load the entity: %v", err))
	}
	for _, p := range a.packets {
		x.queue.release(p.call)
	}
	a.calls, a.queries, a.packets = callLine{}, nil, nil
	key := delays.Key{Entity: a.key, Class: delays.Load}
	timerIsDue := x.pager.loadFailed(a.key)
	if timerIsDue || len(a.internal) > 0 || x.run.timers.HasFailures(a.key) {
		x.run.delays.Fail(key, delays.Failure{Error: err.Error(), Pause: retryDelay}, time.Now())
		x.posted.after(retryDelay, func() { x.load(a) })
	} else {
		x.run.delays.Forget(key)
		delete(x.active, a.key)
	}
}

// useKey returns an idempotency key, and starts to load it if that is necessary.
func (x *turnExecutor) useKey(entity shardstate.Key, name string) *cache.Key {
	key, load := x.keys.Use(entity, name)
	if load {
		x.run.store.LoadKey(entity, name, func(r *durablepb.Receipt, err error) {
			x.posted.post(func() {
				key.Loaded(r, err)
				if a := x.active[entity]; a != nil {
					x.next(a)
				}
			})
		})
	}
	return key
}

// maintainCache is called whenever the shard actor has done some work, and returns when to call it again.
func (x *turnExecutor) maintainCache() time.Time {
	if x.active == nil { // a standIn has seen the end of the run
		return time.Time{}
	}
	x.keys.Applied(x.run.log.Applied())
	x.cache.SetOutbox(int64(x.run.state.OutboxBytes()))
	x.cache.Evict(func(key shardstate.Key) bool {
		paged := x.pager.takeOver(x.run.state, key, x.rt.caller.Now())
		if paged {
			x.run.state.Evict(key)
		}
		return paged
	})
	return x.pageTimers()
}

// checkWrite returns an error if the store cannot take a change now. Turns that handle sends are exempt from
// the limit on sends, or outboxes could block each other.
func (x *turnExecutor) checkWrite(a *activation, t *typed.Turn, ch *durablepb.Change) error {
	limit := x.rt.cfg.MaxOutboxBytes
	limited := limit > 0 && len(ch.Sends) > 0 && ch.Taken == nil && !t.UsesReserve
	if limited && x.cache.OutboxExceeds(limit) {
		return errors.New("the undelivered or parked sends of the entity's node take too much memory")
	}
	return x.run.store.CheckWrite(a.key)
}
