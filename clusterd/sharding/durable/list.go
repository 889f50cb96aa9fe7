package durable

import (
	"context"
	"iter"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
)

// Entry is an entity in the listing of [Entities].
type Entry struct {
	ID      string
	state   []byte
	sourced bool
}

// State unmarshals the state of a [Stateful]. It returns an error for a [Sourced]: ask the entity instead.
func (e Entry) State(into proto.Message) error {
	if e.sourced {
		return shardstate.ErrSourced
	}
	return proto.Unmarshal(e.state, into)
}

// Entities yields all entities of a kind in the cluster that have a state or a timer, shard by shard
// and sorted by id within a shard. It works on any node. The primaries reply in pages, so a listing
// copies at most one page of states at a time.
//
// Each shard is listed as of one moment, with every write that was acknowledged before. Writes at
// [Async] may be missing until a majority has them. If the shard's primary changes, or the loop takes
// more than a minute for a page of up to 1000 entities, the rest of the shard is listed as of a later
// moment. An entity that exists throughout is yielded exactly once.
//
// An error ends the sequence. It is the error of ctx, [ErrNotInstalled], an error for an unknown kind,
// or the reason why a shard could not be read for Config.MaxWait.
func Entities(ctx context.Context, n *clusterd.Node, kind string) iter.Seq2[Entry, error] {
	return func(yield func(Entry, error) bool) {
		d, err := driverOf(n)
		if err != nil {
			yield(Entry{}, err)
			return
		}
		d.Runtime().List(ctx, kind, func(e shardstate.Entry, err error) bool {
			return yield(Entry{e.ID, e.State, e.Sourced}, err)
		})
	}
}
