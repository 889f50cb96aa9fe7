package commitlog

import (
	"cmp"
	"errors"
	"math"
	"time"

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

// Receipts is the primary's copy of the shard's ledger and time. Times are in Unix nanoseconds.
type Receipts struct {
	// ledger includes the uncommitted commands. Its Time is the latest result of Now.
	ledger shardstate.Ledger
	// stored counts the keys that are not in ledger. It is nil if they have no limits.
	stored *shardstate.Ledger
	// elapsed is the argument of the latest call of Now.
	elapsed time.Duration
	// delivered holds the receipts that have lost their reply here, but not in the committed ledger.
	delivered []*durablepb.Receipt
	// limit bounds the bytes of sessions, and separately those of keys.
	limit int
}

// Now returns the shard's time, given the wall clock and the steady time since the start of the run. It is
// the wall clock unless that has gone back, and then continues at the rate of the steady one.
func (r *Receipts) Now(wall int64, elapsed time.Duration) int64 {
	r.ledger.Time, r.elapsed = max(wall, r.ledger.Time+int64(elapsed-r.elapsed)), elapsed
	return r.ledger.Time
}

// Time returns the latest result of Now.
func (r *Receipts) Time() int64 { return r.ledger.Time }

// Floor returns the latest expiry of any call that was forgotten. Calls up to it must not run.
func (r *Receipts) Floor() int64 { return r.ledger.Floor }

// NextExpiry returns a time no later than the expiry of any receipt, or 0 if there are none.
func (r *Receipts) NextExpiry() int64 {
	if r.stored != nil && r.stored.NextExpiry != 0 {
		return min(r.stored.NextExpiry, cmp.Or(r.ledger.NextExpiry, math.MaxInt64))
	}
	return r.ledger.NextExpiry
}

// NoteExpiry makes NextExpiry cover a key that only the store has, until receipts are next forgotten.
func (r *Receipts) NoteExpiry(at int64) { r.ledger.NoteExpiry(at) }

// CapStoredKeys applies the limits of the ledger's keys to those in the store too. The caller passes the
// committed ones to count.
func (r *Receipts) CapStoredKeys() (count func(*durablepb.Receipt)) {
	r.stored = new(shardstate.Ledger)
	return r.countStored
}

func (r *Receipts) countStored(k *durablepb.Receipt) {
	if r.stored != nil && k.KeyExpiry > r.Time() && !r.ledger.Holds(k.Target.GetKind()) {
		r.stored.Add(&durablepb.Receipt{Key: k.Key, Target: k.Target, KeyExpiry: k.KeyExpiry, Outcome: k.Outcome})
	}
}

func (r *Receipts) add(receipt *durablepb.Receipt) {
	r.ledger.Add(receipt)
	r.countStored(receipt)
}

func (r *Receipts) forget(ch *durablepb.LedgerChange) {
	r.ledger.Apply(ch)
	if r.stored != nil {
		r.stored.Apply(ch)
	}
}

// Session returns the receipt of a session's newest call, or nil.
func (r *Receipts) Session(id uint64) *durablepb.Receipt { return r.ledger.Session(id) }

// Key returns the receipt for an idempotency key that the ledger holds, or nil.
func (r *Receipts) Key(entity shardstate.Key, key string) *durablepb.Receipt {
	return r.ledger.Key(entity, key)
}

// Check returns an error if there is no space for a receipt.
func (r *Receipts) Check(entity shardstate.Key, receipt *durablepb.Receipt) error {
	switch size := shardstate.ReceiptSize(receipt); {
	case receipt.Session != 0 && !r.SessionFits(receipt.Session, size):
		return ErrSessionsFull
	case receipt.Key != "" && !r.keyFits(entity, size):
		return ErrKeysFull
	}
	return nil
}

func (r *Receipts) keyFits(entity shardstate.Key, size int) bool {
	keys := r.stored
	if r.ledger.Holds(entity.Kind) {
		keys = &r.ledger
	}
	return keys == nil || keys.KeyBytes+size <= r.limitFor(size) && keys.KeyBytesOf(entity) < maxEntityKeyBytes
}

// SessionFits reports whether a receipt of this size can replace that of a session.
func (r *Receipts) SessionFits(session uint64, size int) bool {
	growth := size - shardstate.ReceiptSize(r.ledger.Session(session))
	return growth <= 0 || r.ledger.SessionBytes+growth <= r.limitFor(size)
}

func (r *Receipts) limitFor(size int) int {
	if size > smallReceiptBytes {
		return r.limit - r.limit/8
	}
	return r.limit
}

// deliveredOutcome answers the stray attempts of a call whose caller has its reply.
var deliveredOutcome = &durablepb.Outcome{Text: "already answered"}

// Delivered forgets the reply of a call, but not that the call has run. It costs no commit: the replicas
// learn of it with the next receipt, which is before they need the space.
func (r *Receipts) Delivered(session, number uint64) {
	if old := r.ledger.Session(session); old != nil && old.Number == number && old.Outcome != deliveredOutcome {
		receipt := &durablepb.Receipt{Outcome: deliveredOutcome, Session: session, Number: number, Expiry: old.Expiry}
		r.ledger.Add(receipt)
		r.delivered = append(r.delivered, receipt)
	}
}
