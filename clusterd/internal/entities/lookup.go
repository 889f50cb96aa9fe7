package entities

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/internal/entities/delays"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
	"github.com/pando-go/pando/clusterd/internal/operations/inspect"
	"github.com/pando-go/pando/clusterd/slots"
)

// Lookup describes an entity whose shard this node serves. It does not start the entity or wait for its
// handler. It returns false if the kind is not durable or typed.
func (rt *Runtime) Lookup(ctx context.Context, key shardstate.Key, withContents bool) (inspect.Entity, bool) {
	if !rt.hasKind(key.Kind) {
		return inspect.Entity{}, false
	}
	slot := slots.Of(key.ID)
	shard, isTyped := rt.ShardOf(slot), shardstate.IsTyped(key.Kind)
	e := inspect.Entity{Ref: rt.refOf(key), API: "durable", Slot: int(slot), Shard: &shard}
	affects := func(ref inspect.Ref, wholeShard *int) bool {
		return ref == e.Ref || !isTyped && wholeShard != nil && *wholeShard == shard
	}
	rt.visitUnfinished(func(h inspect.Handler) {
		if affects(h.Ref, h.Shard) {
			e.AddRunning(h)
		}
	}, func(q inspect.Queue) {
		if affects(q.Ref, q.Shard) {
			e.Queued = q.Messages
		}
	})
	if isTyped {
		e.API = "typed"
	}
	if withContents && isTyped {
		e.Contents = rt.caller.Inspect(ctx, rt.host.kind(key.Kind), key.ID)
		rt.measurements.failures.Describe(time.Now(), e.Ref, e.Contents)
	} else if withContents {
		e.Contents = rt.behaviorContents(ctx, shard, key)
	}
	if withContents {
		rt.explainDelays(e.Contents, shard, key)
	}
	return e, true
}

// Declaration returns a typed kind of this program, or a stand-in if the program lacks it.
func (rt *Runtime) Declaration(kind string) *typed.Kind { return rt.host.kind(kind) }

// explainDelays adds the reasons for which an entity's work is delayed to its contents. Work without an entry
// of its own gets a note.
func (rt *Runtime) explainDelays(c *inspect.Contents, shard int, key shardstate.Key) {
	var others inspect.Overdue
	now := time.Now()
	explain := func(d *delays.Delay) {
		if d.Entity != key {
			return
		}
		timer := slices.IndexFunc(c.Timers, func(t inspect.Timer) bool { return t.Name == d.Label() })
		task := slices.IndexFunc(c.Tasks, func(t inspect.Task) bool { return t.Name == d.Name && t.Status == "running" })
		switch {
		case timer >= 0 && d.Class == delays.Timer:
			c.Timers[timer].Reason = d.Reason(now)
		case task >= 0 && d.Waiting && d.Class == delays.Task:
			c.Tasks[task].Status, c.Tasks[task].Reason = "waiting", d.Reason(now)
		case task >= 0 && !d.Waiting && (d.Class == delays.Task || d.Class == delays.Job):
			c.Tasks[task].Status, c.Tasks[task].Reason = "retrying", d.Reason(now)
		default:
			rt.addWork(&others, d, now)
		}
	}
	for s := range rt.spawnedShards {
		if r := s.current.Load(); r != nil && s.index == shard {
			r.delays.Visit(now, explain)
		}
	}
	for _, w := range others.Oldest {
		c.Notef("%s: %s", w.Describe(), w.Reason)
	}
	for _, pool := range rt.host.pools { // order: a task is in one pool
		pool.explainQueued(key, c.Tasks)
	}
}

// behaviorContents reads the committed record of a durable behavior.
func (rt *Runtime) behaviorContents(ctx context.Context, shard int, key shardstate.Key) *inspect.Contents {
	state := rt.backend.State(shard)
	if state == nil {
		return inspect.Note("the entity's shard is moving; try again")
	}
	rec := state.Get(key)
	if rec == nil {
		return inspect.Note("the entity has no stored state")
	}
	c := rt.decodeState(ctx, key, rec)
	if c.State == nil && len(rec.State) > 0 {
		c.State = new(inspect.Encoded(rec.State, inspect.MaxStateBytes))
	}
	typed.DescribeTimers(c, rec.Timers)
	for i := max(0, len(rec.Events)-inspect.MaxHistory); i < len(rec.Events); i++ {
		c.History = append(c.History, inspect.Event{Number: uint64(i + 1), Type: rec.Events[i].Type, Data: formatMessage(rec.Events[i])})
	}
	if rec.Sourced() && len(rec.State) > 0 {
		c.Notef("the history begins at the last snapshot")
	}
	return c
}

// maxDecoders bounds the goroutines that blocking constructors can leave behind.
const maxDecoders = 32

// decodeState loads a record into a temporary behavior, because only that knows the type of the state.
func (rt *Runtime) decodeState(ctx context.Context, key shardstate.Key, rec *shardstate.Record) *inspect.Contents {
	const blocked = "cannot decode the state: the behavior's constructor, Restore or Apply is blocking"
	decoders := &rt.measurements.decoders
	if decoders.Add(1) > maxDecoders {
		decoders.Add(-1)
		return inspect.Note(blocked)
	}
	c, done := new(inspect.Contents), make(chan struct{})
	go func() {
		defer close(done)
		defer decoders.Add(-1)
		c.SetState(func() (any, error) { return rt.kinds[key.Kind].stateOf(key.ID, rec) })
	}()
	select {
	case <-done:
		return c
	case <-ctx.Done():
		return inspect.Note(blocked)
	}
}

func (k *Kind) stateOf(id string, rec *shardstate.Record) (any, error) {
	instance, err := k.New(id)
	if err != nil {
		return nil, err
	}
	if err := loadBehavior(rec, instance.Behavior); err != nil {
		return nil, err
	}
	switch b := instance.Behavior.(type) {
	case Stateful:
		return b.State(), nil
	case Sourced:
		return b.Snapshot()
	}
	return nil, errors.New("the behavior is neither Stateful nor Sourced")
}

func formatMessage(stored shardstate.Message) inspect.Value {
	return inspect.Payload(stored.Data, func() (any, error) { return shardstate.Decode(stored) })
}
