package entities

import (
	"context"
	"errors"
	"math"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
)

// aloneStore serves a state that holds every entity.
type aloneStore struct{ State *shardstate.State }

// Traits implements [Store].
func (aloneStore) Traits() Traits { return Traits{Capped: true} }

// CheckWrite implements [Store].
func (aloneStore) CheckWrite(shardstate.Key) error { return nil }

// LoadEntity implements [Store].
func (aloneStore) LoadEntity(_ shardstate.Key, done func(*durablepb.Entity, error)) { done(nil, nil) }

// LoadKey implements [Store].
func (s aloneStore) LoadKey(entity shardstate.Key, key string, done func(*durablepb.Receipt, error)) {
	done(s.State.Receipt(entity, key), nil)
}

// NextTimers implements [Store].
func (aloneStore) NextTimers(context.Context, TimerRange) (TimerPage, error) {
	return TimerPage{End: math.MaxInt64}, nil
}

// Items implements [Store].
func (aloneStore) Items(context.Context, shardstate.ItemRange) ([]*durablepb.Item, error) {
	return nil, errors.New("the shard cannot store maps until it is converted")
}

// Names implements [Store].
func (aloneStore) Names(context.Context) ([]shardstate.Name, error) { return nil, nil }
