package shardstate

import "github.com/pando-go/pando/clusterd/internal/entities/durablepb"

// Journal receives every change of a state that is stored as rows. It is called with the state's lock held.
type Journal interface {
	// Record reports a change of an entity that is not typed. Both records may be nil.
	Record(ch *durablepb.Change, before, after *Record)
	// Entity reports a change of a typed entity, and the resulting directory or nil. An unchanged directory is
	// the same pointer as that of ch.Prior.
	Entity(ch *durablepb.Change, directory *durablepb.Directory)

	// Session and ResidentKey report a receipt that the ledger holds, or nil if it was removed.
	Session(id uint64, r *durablepb.Receipt)
	ResidentKey(entity Key, key string, r *durablepb.Receipt)
	// BucketKey reports the idempotency key of a typed entity. A bucket is never used after DropBucket.
	BucketKey(bucket int64, entity Key, r *durablepb.Receipt)
	DropBucket(bucket int64)

	// Send and DropSend report changes of the outbox.
	Send(*durablepb.Send)
	DropSend(*durablepb.Send)
	// Received reports the last send of a shard that a receiver has taken, or 0 once ReceivedLow covers it.
	Received(shard uint32, receiver Key, number uint64)
	ReceivedLow(shard uint32, low uint64)

	// FeedEntry adds to the feed, and TrimFeed removes the entries with after < number ≤ upTo.
	FeedEntry(*durablepb.FeedEntry)
	TrimFeed(after, upTo uint64)
	// History reports the new events of an entity, oldest first. The new bounds may exclude some of them.
	History(ch *durablepb.HistoryChange, added []*durablepb.FeedEntry)
}
