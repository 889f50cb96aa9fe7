package entity

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

// Source is one input of a projection, with its handler. C is the handler's context: an [*Attempt], or
// the transaction of a [Sink]. It is cancelled after a minute, and when the entity moves.
//
// If the handler fails, the projection stops for the entity's shard, and retries the record until it
// succeeds. Return nil to skip a record.
type Source[C context.Context] struct {
	sourceKey
	handle entryHandler[C] // nil if the user's function is
}

type entryHandler[C context.Context] func(C, *actor.System, *durablepb.FeedEntry) error

type sourceKey struct {
	kind  *kindDecl
	event *eventDecl // nil for states
}

// OnEvent passes each event of a type to f.
func OnEvent[C context.Context, E, S any](event Event[E, S], f func(C, Record[E]) error) Source[C] {
	if f == nil || event.decl == nil {
		return Source[C]{}
	}
	return Source[C]{sourceKey{event.decl.kind, event.decl}, func(c C, sys *actor.System, e *durablepb.FeedEntry) error {
		var value E
		if err := event.decl.decode(c, sys, e.Data, &value); err != nil {
			return err
		}
		return f(c, recordOf(e, event.decl.name, value))
	}}
}

// OnState passes an entity's latest state to f after it has changed, or nil after it was deleted. States
// in between may be skipped and the latest may be repeated, so f should replace what it knows of the
// entity. A state may already reflect events that the projection has yet to receive.
//
// A plain deletion may be skipped too, if the id is used again. A purge is not: after [Kind.Purge] or a
// deletion with [PurgeOnDelete], f gets nil before the next state, even if the entity had no state.
func OnState[C context.Context, S any](k *Kind[S], f func(C, Record[*S]) error) Source[C] {
	if f == nil || k == nil {
		return Source[C]{}
	}
	return Source[C]{sourceKey{kind: k.decl}, func(c C, sys *actor.System, e *durablepb.FeedEntry) error {
		if len(e.Data) == 0 {
			return f(c, recordOf[*S](e, "", nil))
		}
		state := new(S)
		if failure := k.decl.load(c, sys, e.Data, state); failure != nil {
			return errors.New(failure.Text)
		}
		return f(c, recordOf(e, "", state))
	}}
}

// Handle returns the projection's handler, for [Host]. Each record is delivered at least once: after a
// crash or a move the latest ones are repeated, and a handler may still be running on the former node.
//
// The attempt's Key is the same whenever a record is repeated, and changes with a rebuild. It is an
// idempotency key for as long as the receiver keeps keys. A record may be repeated after any time, so a
// receiver that must never apply an event twice stores each entity's highest [Record.Number].
func (p Projection) Handle(sources ...Source[*Attempt]) Handler {
	return project(p, nil, sources, func(ctx context.Context, sys *actor.System, build uint64, e *durablepb.FeedEntry) *Attempt {
		return &Attempt{ctx, e.Id, recordKey(build, e), sys}
	})
}

// recordKey includes the time because a restore with a wrong clock may reuse numbers, and a state because
// it may have changed when it is repeated.
func recordKey(build uint64, e *durablepb.FeedEntry) string {
	h := sha256.New()
	fmt.Fprintf(h, "%d %d %d %s %s\x00%s\x00", build, e.Number, e.Time, e.Kind, e.Name, e.Id)
	if e.Name == "" {
		h.Write(e.Data)
	}
	return hex.EncodeToString(h.Sum(nil)[:16])
}

// Sink is a database that stores the results of projections together with their offsets, in transactions
// of type Tx. See package postgres. It cannot be implemented outside Pando.
type Sink[Tx context.Context] interface{ typed.SinkOf[Tx] }

// ProjectInto is like [Projection.Handle], but what the handlers write in their transaction takes effect
// exactly once. Several records may share a transaction. It works with any [Backend].
func ProjectInto[Tx context.Context](sink Sink[Tx], p Projection, sources ...Source[Tx]) Handler {
	if sink == nil {
		return Handler{attach: func(*host) error { return fmt.Errorf("projection %s: the sink is nil", p.name) }}
	}
	return project(p, sink, sources, func(ctx context.Context, _ *actor.System, _ uint64, _ *durablepb.FeedEntry) Tx {
		return sink.Transaction(ctx)
	})
}

// project returns a handler that adds a projection to a host whose kinds are bound.
func project[C context.Context](p Projection, sink typed.Sink, sources []Source[C], contextFor func(context.Context, *actor.System, uint64, *durablepb.FeedEntry) C) Handler {
	sources = slices.Clone(sources)
	return Handler{attach: func(h *host) error {
		table, err := newSourceTable(h, sources)
		if err = errors.Join(checkName(p.name), err); sink != nil {
			err = errors.Join(err, sink.Check())
		}
		if h.app.Projections[p.name] != nil {
			err = errors.Join(err, errors.New("it has two handlers: pass all its sources to one"))
		}
		if err != nil {
			return fmt.Errorf("projection %s: %w", p.name, err)
		}
		h.app.Projections[p.name] = &typed.Projection{
			Sources: table.names(), Inputs: inputsOf(sources), Sink: sink,
			Wants: func(e *durablepb.FeedEntry) bool { return table.handler(e) != nil },
			Handle: func(ctx context.Context, sys *actor.System, build uint64, e *durablepb.FeedEntry) error {
				return table.handler(e)(contextFor(ctx, sys, build, e), sys, e)
			},
		}
		return nil
	}}
}

func inputsOf[C context.Context](sources []Source[C]) (all []typed.Input) {
	for _, s := range sources {
		if s.event == nil {
			all = append(all, typed.Input{Kind: s.kind.stored, Names: []string{""}, Version: s.kind.version})
		} else {
			all = append(all, typed.Input{Kind: s.kind.stored, Names: append([]string{s.event.name}, s.event.aliases...)})
		}
	}
	return all
}

// sourceTable finds the handlers of one projection.
type sourceTable[C context.Context] struct {
	kinds    map[shardstate.Source]*kindDecl
	handlers map[sourceKey]entryHandler[C]
}

func newSourceTable[C context.Context](h *host, sources []Source[C]) (t sourceTable[C], err error) {
	if len(sources) == 0 {
		return t, errors.New("it has no sources")
	}
	t = sourceTable[C]{map[shardstate.Source]*kindDecl{}, map[sourceKey]entryHandler[C]{}}
	for i, s := range sources {
		switch {
		case s.handle == nil:
			err = errors.Join(err, fmt.Errorf("source %d lacks its declaration or its function", i+1))
		case !slices.Contains(h.kinds, s.kind):
			err = errors.Join(err, fmt.Errorf("this node has no handlers for kind %s", s.kind.name))
		case t.handlers[s.sourceKey] != nil:
			err = errors.Join(err, fmt.Errorf("source %d repeats an earlier one", i+1))
		default:
			t.kinds[shardstate.Source{Kind: s.kind.stored, States: s.event == nil}], t.handlers[s.sourceKey] = s.kind, s.handle
		}
	}
	return t, err
}

func (t sourceTable[C]) names() (sorted []string) {
	for source := range t.kinds { // order: sorted below
		sorted = append(sorted, source.String())
	}
	slices.Sort(sorted)
	return sorted
}

// handler returns nil for an entry that the projection skips. It does not skip an undeclared event,
// which may be one of its own under another name.
func (t sourceTable[C]) handler(e *durablepb.FeedEntry) entryHandler[C] {
	kind := t.kinds[shardstate.Source{Kind: e.Kind, States: e.Name == ""}]
	if kind == nil {
		return nil
	}
	event := kind.events[e.Name]
	if event == nil && e.Name != "" {
		return func(C, *actor.System, *durablepb.FeedEntry) error { return errUndeclaredEvent(e) }
	}
	return t.handlers[sourceKey{kind, event}]
}
