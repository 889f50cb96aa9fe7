package legacy

import (
	"context"
	"errors"
	"math"

	"github.com/pando-go/pando/clusterd/internal/entities"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
)

// Store serves a shard that is not converted to rows. Its state holds every entity and timer and evicts
// none, so a load has nothing to add.
type Store struct{ State *shardstate.State }

// Traits implements [entities.Store].
func (Store) Traits() entities.Traits { return entities.Traits{Capped: true} }

// CheckWrite implements [entities.Store].
func (Store) CheckWrite(shardstate.Key) error { return nil }

// LoadEntity implements [entities.Store].
func (Store) LoadEntity(_ shardstate.Key, done func(*durablepb.Entity, error)) { done(nil, nil) }

// LoadKey implements [entities.Store].
func (s Store) LoadKey(entity shardstate.Key, key string, done func(*durablepb.Receipt, error)) {
	done(s.State.Receipt(entity, key), nil)
}

// Replies implements [entities.Store].
func (s Store) Replies(_ context.Context, entity shardstate.Key, after shardstate.ReplyPosition) (shardstate.ReplyPage, error) {
	return s.State.Replies(entity, after), nil
}

// NextTimers implements [entities.Store].
func (Store) NextTimers(context.Context, entities.TimerRange) (entities.TimerPage, error) {
	return entities.TimerPage{End: math.MaxInt64}, nil
}

// Items implements [entities.Store].
func (Store) Items(context.Context, shardstate.ItemRange) ([]*durablepb.Item, error) {
	return nil, errors.New("the shard cannot store maps until it is converted")
}

// Names implements [entities.Store].
func (Store) Names(context.Context) ([]shardstate.Name, error) { return nil, nil }
