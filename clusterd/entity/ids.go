package entity

import (
	"context"
	"iter"

	"github.com/pando-go/pando/clusterd/internal/entities/caller"
)

// IDs yields the IDs that begin with a prefix, sorted by their bytes. The empty prefix selects all. It lists
// every entity that has a state, items, timers, tasks, a history or parked sends, but not one of which only
// stored replies remain. It decodes nothing and runs no guard, so it works even if the nodes no longer host
// the kind.
//
// IDs reads pages from all shards concurrently. Its cost does not depend on the entities outside the prefix.
// It is not a snapshot, and the loop may change or remove entities. No ID is yielded twice, and an entity that
// keeps one of those parts throughout is never missed.
//
// An error ends the sequence. IDs fails rather than omit a shard that is unavailable.
func (k *Kind[S]) IDs(ctx context.Context, via Caller, prefix string) iter.Seq2[string, error] {
	return k.decl.ids(ctx, via, prefix)
}

//go:noinline
func (d *kindDecl) ids(ctx context.Context, via Caller, prefix string) iter.Seq2[string, error] {
	return func(yield func(string, error) bool) {
		failure := caller.Of(via.System()).IDs(ctx, d.stored, prefix, "", func(id string) bool { return yield(id, nil) })
		if failure != nil {
			yield("", errorOf(failure, d.stored, "ids", prefix+"*", contextCause(ctx, failure)))
		}
	}
}
