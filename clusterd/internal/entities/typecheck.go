package entities

import (
	"context"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/fieldguard"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
	"github.com/pando-go/pando/clusterd/internal/entities/valuescan"
	"github.com/pando-go/pando/clusterd/slots"
)

// This file keeps a starting node from being ready if its program cannot read the stored typed entities.

// CheckStoredNames starts the check that [Runtime.Waiting] reports, unless it has started already.
func (rt *Runtime) CheckStoredNames() {
	if rt.host.hosted {
		rt.host.checkOnce.Do(func() { go rt.checkStoredNames() }) // it ends with rt.ctx
	}
}

// awaitStoredTypes waits until a host has passed that check, or ctx ends.
func (rt *Runtime) awaitStoredTypes(ctx context.Context) {
	rt.CheckStoredNames()
	select {
	case <-rt.host.accepted:
	case <-ctx.Done():
	}
}

// whenTypesAllowWrites calls f once the host's gate is open.
func (rt *Runtime) whenTypesAllowWrites(f func()) {
	rt.host.gate.WhenOpen(f)
	rt.openGateSoon()
}

// awaitGate waits until holds, which is a method of the host's gate, returns false, or ctx ends.
func (rt *Runtime) awaitGate(ctx context.Context, holds func() bool) {
	rt.openGateSoon()
	rt.host.gate.Await(ctx, holds)
}

// openGateSoon starts to open the host's gate. The full check may wait for unavailable shards, so only a program with
// an incompatible type has to finish it first.
func (rt *Runtime) openGateSoon() {
	rt.host.gateOnce.Do(func() {
		go func() { // it ends with rt.ctx
			if rt.host.fields.HasIncompatibleType(rt.ctx) {
				rt.CheckStoredNames()
			} else if rt.ctx.Err() == nil {
				rt.host.gate.Open()
			}
		}()
	})
}

// Waiting explains why this node is not ready for its typed kinds, or returns "".
func (rt *Runtime) Waiting() string {
	if why := rt.host.notReady.Load(); why != nil {
		return *why
	}
	return ""
}

const (
	namesTimeout     = 10 * time.Second // for all shards to list their names
	namesConcurrency = 64
	namesRecheck     = 10 * time.Second
)

// checkStoredNames keeps a starting node from being ready while any shard stores a name that the
// program lacks, or a value that it cannot read. It asks the primaries, because a joining node has
// no data of its own.
func (rt *Runtime) checkStoredNames() {
	defer rt.host.notReady.Store(nil)
	accept := sync.OnceFunc(func() { close(rt.host.accepted) })
	passed := false // names that appear after that belong to a newer program, which must not get every shard
	for stored := map[string]bool{}; rt.ctx.Err() == nil; {
		found, complete := rt.storedNames()
		if complete { // otherwise the unavailable shards are checked when they return
			clear(stored)
		}
		maps.Copy(stored, found)
		missing := slices.DeleteFunc(slices.Sorted(maps.Keys(stored)), func(name string) bool { return passed || rt.host.declares(name) })
		passed = passed || complete && len(missing) == 0
		conflicts, recorded := rt.host.fields.Record(rt.ctx, fieldguard.Stored{
			Has: func(n shardstate.Name) bool { return stored[formatName(n)] }, Complete: complete,
		})
		if !rt.host.IgnoreMissingTypes && rt.ctx.Err() == nil {
			rt.host.gate.OpenExcept(conflicts.Unwritable)
		}
		why := rt.reportStoredTypes(missing, conflicts)
		rt.host.notReady.Store(&why)
		if why == "" {
			accept()
		}
		if report := rt.cfg.TypesChecked; report != nil {
			report(why != "")
		}
		if why == "" && complete {
			if recorded {
				return
			} else if rt.host.fields.AwaitProtocol(rt.ctx) {
				continue
			}
		}
		select {
		case <-time.After(namesRecheck):
		case <-rt.ctx.Done():
		}
	}
}

// reportStoredTypes logs the findings of a check, and returns why they keep the node from being ready, or "".
func (rt *Runtime) reportStoredTypes(missing []string, conflicts fieldguard.Conflicts) string {
	reasons := slices.Concat(conflicts.Changed, conflicts.Renamed)
	if len(conflicts.Changed) > 0 {
		rt.log.Error("stored entity type has changed", "error", strings.Join(conflicts.Changed, "; "))
	}
	if len(conflicts.Renamed) > 0 {
		rt.log.Error("stored entity type has lost and gained fields", "error", strings.Join(conflicts.Renamed, "; "))
	}
	if names := strings.Join(missing, ", "); names != "" {
		rt.log.Error("stored entity types are missing from this program", "types", names)
		reasons = append(reasons, "this program lacks stored entity types: "+names+"; declare them, retire them as in docs/entities/data.md, or set entity.Config.IgnoreMissingTypes")
		if _, isDatabase := rt.backend.(Database); isDatabase {
			reasons = append(reasons, "if they belong to another program, give each program its own schema with Backend.Schema (Database.Schema in package app)")
		}
	}
	if rt.host.IgnoreMissingTypes {
		return ""
	}
	return strings.Join(reasons, "; ")
}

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
