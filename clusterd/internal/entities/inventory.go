package entities

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"

	"github.com/pando-go/pando/clusterd/internal/entities/caller"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
	"github.com/pando-go/pando/clusterd/internal/operations/inspect"
)

// This file lists, for operators, the parked sends and stored types of the shards that this node serves.

func (rt *Runtime) servedShards() iter.Seq2[int, *shardstate.State] {
	return func(yield func(int, *shardstate.State) bool) {
		for shard := range rt.cfg.Shards {
			if state := rt.backend.State(shard); state != nil && rt.backend.MayServe(shard) && !yield(shard, state) {
				return
			}
		}
	}
}

// ParkedSends lists the parked sends to a kind, or all if kind is empty. If id is not empty, it lists
// only that send.
func (rt *Runtime) ParkedSends(kind, id string) (all inspect.ParkedSends) {
	all.Coverage.Shards = rt.cfg.Shards
	for shard, state := range rt.servedShards() {
		part := inspect.ParkedSends{Coverage: inspect.Coverage{Read: 1}}
		for _, entry := range parkedIn(state, id) {
			var p durablepb.Parked
			if err := proto.Unmarshal(entry.State, &p); err != nil {
				p.Error = "the parked send is damaged: " + err.Error()
			}
			if kind != "" && typed.DeclaredName(kind) != typed.DeclaredName(p.To.GetKind()) {
				continue
			}
			part.Total++
			if part.Total <= inspect.MaxParked {
				part.Sends = append(part.Sends, inspect.ParkedSend{
					ID: strings.TrimPrefix(entry.ID, shardstate.ParkedPrefix), Shard: shard,
					From: inspect.Ref{Kind: p.From.GetKind(), ID: p.From.GetId()},
					To:   inspect.Ref{Kind: p.To.GetKind(), ID: p.To.GetId()}, Method: p.To.GetMethod(),
					Request: inspect.Encoded(p.Invocation.GetRequest(), inspect.MaxPayloadBytes), Error: p.Error, Since: time.Unix(0, p.Since).UTC(),
				})
			}
		}
		all.Merge(part)
	}
	return all
}

func parkedIn(state *shardstate.State, id string) []shardstate.Entry {
	if id == "" {
		return state.Parked()
	}
	key := shardstate.Key{ID: shardstate.ParkedPrefix + id}
	if sends, _, _ := state.NextSends(key, 0, 1, 0); len(sends) > 0 {
		return []shardstate.Entry{{ID: key.ID, State: sends[0].Data}}
	}
	return nil
}

// Unpark applies typed.RetryMethod or typed.DiscardMethod to a parked send in any shard.
func (rt *Runtime) Unpark(ctx context.Context, send inspect.ParkedSend, method string) error {
	outcome := rt.caller.Call(ctx, caller.Request{
		Kind: typed.ShardKind, ID: typed.ShardEntity(send.Shard, rt.cfg.Shards), Method: method, Data: []byte(shardstate.ParkedPrefix + send.ID),
	})
	switch outcome.Status {
	case durablepb.Outcome_OK:
		return nil
	case durablepb.Outcome_UNKNOWN:
		return fmt.Errorf("the command may have taken effect: %s", outcome.Text)
	}
	return errors.New(outcome.Text)
}

// StoredTypes lists the names that stored data refers to.
func (rt *Runtime) StoredTypes(ctx context.Context) (all inspect.StoredTypes) {
	all.Coverage.Shards = rt.cfg.Shards
	add := func(kind, name string, known bool) {
		t := inspect.StoredType{Kind: kind, Name: name}
		if !known {
			t.UnknownOn = []string{rt.sys.Address()}
		}
		all.Add(t)
	}
	for shard, state := range rt.servedShards() {
		if ctx.Err() != nil {
			break
		}
		for t := range state.BehaviorTypes() { // order: Add sorts
			hosted := t.Kind == "" || rt.kinds[t.Kind] != nil
			if _, err := protoregistry.GlobalTypes.FindMessageByName(protoreflect.FullName(t.Name)); t.Name != "" {
				add(t.Kind, "message "+t.Name, hosted && err == nil)
			} else {
				add(t.Kind, "state", hosted)
			}
		}
		names, ok := rt.typedNames(ctx, shard, state)
		for text := range names { // order: Add sorts
			kind, name, _ := strings.Cut(shardstate.TypedPrefix+text, " ")
			add(kind, name, rt.host.declares(text))
		}
		if ok {
			all.Coverage.Read++
		}
	}
	return all
}

// typedNames returns the results of typecheck.FormatName for a shard.
func (rt *Runtime) typedNames(ctx context.Context, shard int, state *shardstate.State) (names map[string]bool, ok bool) {
	if rt.host.hosted { // the backend may not have all entities in memory
		return rt.host.types.NamesOf(ctx, shard)
	}
	names = map[string]bool{} // without typed kinds, a blocked behavior would delay the query
	for _, e := range nameEntries(state.Names()) {
		names[e.ID] = true
	}
	return names, true
}
