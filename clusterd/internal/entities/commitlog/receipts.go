package commitlog

import (
	"errors"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
)

const (
	// Each kind of receipt may take this much of all shards together, or minReceiptBytes of each.
	totalReceiptBytes = 512 << 20
	minReceiptBytes   = 4 << 20
	maxEntityKeyBytes = 2 << 20
	// An eighth of the space is reserved for receipts up to this size, so that a few large replies do not
	// stop all writes to their shard.
	smallReceiptBytes = 2 << 10
)

// Errors of [Receipts.Check].
var (
	ErrSessionsFull = errors.New("the shard remembers too many recent calls")
	ErrKeysFull     = errors.New("the entity or its shard has too many idempotency keys")
)

// Receipts is the primary's view of the shard's ledger and time. Times are in Unix nanoseconds.
type Receipts struct {
	// ledger includes the uncommitted commands. Its Time is the latest result of Now.
	ledger shardstate.Ledger
	// clockOffset is how far the shard's time is ahead of the local clock.
	clockOffset int64
	// limit bounds the bytes of sessions, and separately those of keys.
	limit int
}

// Now returns the shard's time. It runs at the rate of the local clock, and never goes back.
func (r *Receipts) Now(local int64) int64 {
	r.clockOffset = max(r.clockOffset, r.ledger.Time-local)
	r.ledger.Time = local + r.clockOffset
	return r.ledger.Time
}

// Time returns the latest result of Now.
func (r *Receipts) Time() int64 { return r.ledger.Time }

// Floor returns the latest expiry of any call that was forgotten. Calls up to it must not run.
func (r *Receipts) Floor() int64 { return r.ledger.Floor }

// NextExpiry returns a time no later than the expiry of any receipt, or 0 if there are none.
func (r *Receipts) NextExpiry() int64 { return r.ledger.NextExpiry }

// Session returns the receipt of a session's newest call, or nil.
func (r *Receipts) Session(id uint64) *durablepb.Receipt { return r.ledger.Session(id) }

// Key returns the receipt for an entity's idempotency key, or nil.
func (r *Receipts) Key(entity shardstate.Key, key string) *durablepb.Receipt {
	return r.ledger.Key(entity, key)
}

// Check returns an error if there is no space for a receipt.
func (r *Receipts) Check(entity shardstate.Key, receipt *durablepb.Receipt) error {
	l, limit, size := &r.ledger, r.limit, shardstate.ReceiptSize(receipt)
	if size > smallReceiptBytes {
		limit -= limit / 8
	}
	switch growth := size - shardstate.ReceiptSize(l.Session(receipt.Session)); {
	case receipt.Session != 0 && growth > 0 && l.SessionBytes+growth > limit:
		return ErrSessionsFull
	case receipt.Key != "" && (l.KeyBytes+size > limit || l.KeyBytesOf(entity) >= maxEntityKeyBytes):
		return ErrKeysFull
	}
	return nil
}
