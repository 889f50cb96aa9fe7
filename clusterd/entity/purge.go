package entity

import (
	"context"

	"github.com/pando-go/pando/clusterd/internal/entities/caller"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

// Purge removes all parts of an entity: its state, items, timers, tasks, history, parked sends and stored
// replies. Like [Kind.Delete], it removes index entries, notifies [OnState], and runs no handler or guard. It
// works even if the state cannot be decoded, or the nodes no longer host the kind. Purging an entity that
// stores nothing succeeds, and a built-in kind is an [ErrBadCall].
//
// Tasks end without an outcome. Their attempts are cancelled, and their permits are released without waiting
// for those attempts. An idempotency [Key] stays until it expires, so a repeated call does not run. It
// succeeds if the first call succeeded with an empty result, as a [Command] does, and otherwise returns [ErrPurged].
//
// Undelivered sends from and to the entity still arrive, and projections still get the events that they have
// not handled. A later call or send may create the entity again. So may the [Fallback] of an undelivered send
// that fails; without one, that send is parked. Other entities keep their parked sends to this one.
//
// Purge returns nil once all parts are gone, which takes several commits if there are many keys or parked
// sends. Calls with a key are delayed meanwhile. If ctx ends first, or the purge does not advance for a minute,
// it continues in the background, and Purge returns ErrUnknownOutcome.
func (k *Kind[S]) Purge(ctx context.Context, via Caller, id string) error {
	return k.decl.purge(ctx, via, id)
}

func (d *kindDecl) purge(ctx context.Context, via Caller, id string) error {
	failure := checkCall(ctx, caller.Request{Kind: d.stored, ID: id})
	if failure == nil {
		failure = caller.Of(via.System()).Purge(ctx, shardstate.Key{Kind: d.stored, ID: id})
	}
	if failure == nil {
		return nil
	}
	return errorOf(failure, d.stored, typed.PurgeMethod, id, contextCause(ctx, failure))
}

// PurgeOnDelete makes every deletion and expiry remove what [Kind.Purge] does, so that the next user of an id
// inherits no events, tasks or replies of earlier turns. It does not affect entities that were deleted without it.
//
// The events of the deleting turn reach projections, but not the history. That turn's reply can still be
// replayed with its [Key]. Its sends and tasks still run, and the outcomes of those tasks arrive at the zero
// state, or at the next user's state if the id is in use again. Unlike Purge, a deletion returns after its
// first commit, and any rest is removed in the background.
func PurgeOnDelete() KindOption { return func(k *kindDecl) { k.purgeOnDelete = true } }
