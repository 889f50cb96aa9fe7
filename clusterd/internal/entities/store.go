package entities

import (
	"context"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
)

// Store reads the typed entities of one shard during one run. Every read sees all commands that were applied
// before it began, and a read that fails returns an error, never an empty result. The runtime ignores results
// that arrive after the end of the run.
//
// Any goroutine may call the methods; only those with a context may block. A callback is called once, on any
// goroutine. Events and listings come from the state's [shardstate.FeedReader].
type Store interface {
	// Traits is called once, at the start of the run.
	Traits() Traits
	// CheckWrite returns an error if a change of an entity is unlikely to be committed now. That is an
	// [OutageError] if the store cannot be reached.
	CheckWrite(entity shardstate.Key) error
	// LoadEntity calls done with what the run's state lacks of an entity, or with nil if there is nothing.
	LoadEntity(entity shardstate.Key, done func(*durablepb.Entity, error))
	// LoadKey calls done with the latest receipt of an idempotency key, or with nil. It may have expired.
	LoadKey(entity shardstate.Key, key string, done func(*durablepb.Receipt, error))
	// Replies returns the stored replies of an entity that follow a position.
	Replies(ctx context.Context, entity shardstate.Key, after shardstate.ReplyPosition) (shardstate.ReplyPage, error)
	// NextTimers returns the first timers and tasks of a range. It may omit those that the run's state
	// always holds.
	NextTimers(ctx context.Context, r TimerRange) (TimerPage, error)
	// Items returns a page of a map's items.
	Items(ctx context.Context, r shardstate.ItemRange) ([]*durablepb.Item, error)
	// Names returns the stored names that the run's state does not list. They may include those of other shards.
	Names(ctx context.Context) ([]shardstate.Name, error)
}

// Traits describes how a shard is stored.
type Traits struct {
	// Capped means that the whole shard is in memory, so its idempotency keys, timers, histories and feed
	// have limits.
	Capped bool
	// Keys lists the idempotency keys of typed entities. It is called only if the shard is capped, and must
	// not block.
	Keys func(func(*durablepb.Receipt)) error
}

// These types are part of the contract with a store.
type (
	TimerPosition = shardstate.TimerPosition
	TimerRange    = shardstate.TimerRange
	TimerPage     = shardstate.TimerPage
)

// OutageError means that a store cannot be reached, whatever the entity or the change.
type OutageError struct{ Err error }

func (e OutageError) Error() string { return e.Err.Error() }
func (e OutageError) Unwrap() error { return e.Err }
