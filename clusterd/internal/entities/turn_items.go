package entities

import (
	"context"
	"errors"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
)

// minItemCacheBytes is the memory for the items of a node's busy entities, however small its entity cache is.
const minItemCacheBytes = 8 << 20

// itemStore is the store of one run, as the maps of its entities use it. It is safe for concurrent use.
type itemStore struct{ run *run }

// Items implements items.Store. It checks the lease after the read, which could otherwise include the
// writes of the shard's next owner.
func (s itemStore) Items(ctx context.Context, r shardstate.ItemRange) ([]*durablepb.Item, error) {
	page, err := s.run.store.Items(ctx, r)
	if err == nil && (!s.run.shard.MayAct() || s.run.ended()) {
		return nil, errors.New("the entity is moving to another node")
	}
	return page, err
}
