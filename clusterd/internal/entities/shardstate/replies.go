package shardstate

import (
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
)

// A purge removes a stored reply by overwriting the receipt of its idempotency key, which needs no new format.

// FinalUnknownCode marks an unknown outcome after which callers make no further attempt. Its text is part
// of stored receipts.
const FinalUnknownCode = "$key-expired"

// PurgedOutcome replaces the reply of a purged key. It is stored and compared, so it must not change.
var PurgedOutcome = &durablepb.Outcome{Code: FinalUnknownCode, Text: "the idempotency key was used before the entity was purged"}

// IsPurged reports whether a purge has removed the reply of a receipt.
func IsPurged(r *durablepb.Receipt) bool {
	return r.Outcome.GetCode() == PurgedOutcome.Code && r.Outcome.GetText() == PurgedOutcome.Text
}

// OutcomesWithoutData are those that a purge leaves alone, so that repeated commands still succeed.
var OutcomesWithoutData = []*durablepb.Outcome{
	PurgedOutcome,
	{Status: durablepb.Outcome_OK, Result: []byte("{}")},
	{Status: durablepb.Outcome_OK}, // an empty protobuf message
}

// ReplyPageSize bounds the replies of a [ReplyPage].
const ReplyPageSize = 256

// ReplyPosition orders the idempotency keys of one entity. The zero value precedes all.
type ReplyPosition struct {
	Bucket int64 // 0 unless the shard is in rows
	Key    string
}

// StoredReply describes a key whose reply holds data. It may have expired.
type StoredReply struct {
	ReplyPosition
	Method      string
	Fingerprint []byte
	Expiry      int64
}

// ReplyPage is a part of an entity's stored replies. It may be empty although more follow.
type ReplyPage struct {
	Replies []StoredReply
	End     ReplyPosition // the last key that was examined
	More    bool
}

// Add examines the next key, and sets More if the page is full.
func (p *ReplyPage) Add(bucket int64, r *durablepb.Receipt) {
	p.End = ReplyPosition{bucket, r.Key}
	if !slices.ContainsFunc(OutcomesWithoutData, func(o *durablepb.Outcome) bool { return proto.Equal(o, r.Outcome) }) {
		p.Replies = append(p.Replies, StoredReply{p.End, r.Target.GetMethod(), r.Fingerprint, r.KeyExpiry})
	}
	p.More = len(p.Replies) >= ReplyPageSize
}

// Purged returns the receipt that replaces the reply.
func (s StoredReply) Purged(entity Key) *durablepb.Receipt {
	target := &durablepb.Target{Kind: entity.Kind, Id: entity.ID, Method: s.Method}
	return &durablepb.Receipt{Outcome: PurgedOutcome, Key: s.Key, Target: target, Fingerprint: s.Fingerprint, KeyExpiry: s.Expiry}
}

// Overwrite is like Purged, for a command whose ledger has the time now.
//
// Replicas derive a receipt's bucket from its remaining lifetime, so the same expiry may now select an
// earlier bucket, and miss the row. The end of the original bucket then selects that bucket. The true expiry
// moves to the field for a session's expiry, from which [RestoreKeyExpiry] takes it.
func (s StoredReply) Overwrite(entity Key, now int64) *durablepb.Receipt {
	r := s.Purged(entity)
	if s.Bucket != 0 && (s.Expiry <= now || bucketOf(s.Expiry, now) != s.Bucket) {
		r.KeyExpiry, r.Expiry = s.Bucket, s.Expiry
	}
	return r
}

// RestoreKeyExpiry corrects a receipt that was read from a bucket: see [StoredReply.Overwrite].
func RestoreKeyExpiry(r *durablepb.Receipt) {
	if r.Expiry != 0 && IsPurged(r) {
		r.KeyExpiry, r.Expiry = r.Expiry, 0
	}
}

// Replies returns a page of the committed replies that the ledger holds for an entity.
func (st *State) Replies(entity Key, after ReplyPosition) (page ReplyPage) {
	st.mu.RLock()
	defer st.mu.RUnlock()
	if st.ledger.KeyBytesOf(entity) == 0 {
		return page
	}
	var receipts []*durablepb.Receipt
	for k, r := range st.ledger.keys { // order: sorted below
		if k.entity == entity && k.key > after.Key {
			receipts = append(receipts, r)
		}
	}
	slices.SortFunc(receipts, func(a, b *durablepb.Receipt) int { return strings.Compare(a.Key, b.Key) })
	for i := 0; i < len(receipts) && !page.More; i++ {
		page.Add(0, receipts[i])
	}
	return page
}
