package typed

import (
	"context"
	"strings"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
)

// Storage gives a turn the parts of its entity that are not in its record.
type Storage interface {
	// Sync waits until the entity's earlier turns are part of the committed state, which the other methods
	// read. From then until the end of the turn, none of its tasks sends an outcome.
	Sync(context.Context) error
	// Replies returns a page of the entity's stored replies.
	Replies(ctx context.Context, after shardstate.ReplyPosition) (shardstate.ReplyPage, error)
	// LocalSends returns the sends from its own shard that the entity has not handled, in order.
	LocalSends() []*durablepb.Send
}

// DeletionEffects is what a turn removes from its entity.
type DeletionEffects struct {
	// Discarded holds the parts that the handler has written after the deletion.
	Discarded shardstate.Parts
	// MarksDeletion means that the entity keeps events, and that the runtime must call [Turn.NumberDeletion].
	MarksDeletion bool

	// These fields list what a purge removes. A task is given by the name of its timer.
	PurgedTasks   []string
	PurgedParked  []*durablepb.Confirmed
	PurgedReplies []shardstate.StoredReply

	removed     shardstate.Parts
	keepsExpiry bool // the expiry timer stays for the sake of the history
}

// Delete removes [shardstate.DeletedParts] at the end of the turn, or all parts with [Kind.PurgeOnDelete].
func (t *Turn) Delete() {
	t.removed |= shardstate.DeletedParts
	if t.Kind.PurgeOnDelete {
		t.removed = shardstate.AllParts
	}
}

// Deleted reports whether the turn deletes or purges its entity.
func (t *Turn) Deleted() bool { return t.removed != 0 }

// Purged reports whether the turn purges its entity.
func (t *Turn) Purged() bool { return t.removed == shardstate.AllParts }

// NoteWrite records that the handler writes a part, which is in vain after a deletion.
func (t *Turn) NoteWrite(part shardstate.Parts) { t.Discarded |= t.removed & part }

// concludeDeletion handles the parts that [Turn.Change] does not, after the handler has succeeded.
func (t *Turn) concludeDeletion() {
	if t.Purged() {
		t.beginPurge()
		return
	}
	// A kind that no longer keeps a history may still have stored ones.
	if mayHaveEvents := len(t.Kind.Events) > 0 || t.Kind.Unhosted; !mayHaveEvents || !t.leavesEvents() {
		return
	}
	t.useReserveForDeletion()
	t.markDeletion()
	if t.Kind.expiresHistory() {
		t.expireHistoryLater()
	}
}

// useReserveForDeletion lets a deletion work on a full disk, unless its handler has sent something.
func (t *Turn) useReserveForDeletion() { t.UsesReserve = t.UsesReserve || len(t.sends) == 0 }

// leavesEvents reports whether the entity has a history after the turn. An unreadable one counts, because it
// must not prevent a deletion.
func (t *Turn) leavesEvents() bool {
	if adds := len(t.Events) > 0 && t.Kind.History != 0; adds || t.ErasesHistory {
		return adds
	}
	if err := t.Storage.Sync(t.Context); err != nil {
		return true
	}
	page, err := t.Shard.FeedReader().History(t.Context, t.ID, &durablepb.HistoryRequest{Kind: t.Kind.Name})
	return err != nil || len(page.Entries) > 0
}

// deletesTimer reports whether a deletion removes the timer of this stored name.
func (t *Turn) deletesTimer(name string) bool {
	switch name {
	case expiryTimer:
		return !t.keepsExpiry
	case deletionMark:
		return !t.MarksDeletion
	}
	return name != purgeTimer && !strings.HasPrefix(name, shardstate.TaskPrefix)
}
