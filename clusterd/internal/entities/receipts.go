package entities

import (
	"cmp"
	"errors"
	"fmt"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
)

// This file stores the outcomes of calls together with their changes, and forgets them again.

const (
	// Each kind of receipt may take this much of all shards together, or minReceiptBytes of each.
	totalReceiptBytes = 512 << 20
	minReceiptBytes   = 4 << 20
	maxEntityKeyBytes = 2 << 20
	// An eighth of the space is reserved for receipts up to this size, so that a few large replies do not
	// stop all writes to their shard.
	smallReceiptBytes = 2 << 10

	defaultKeyTTL = time.Hour
	// forgetDelay lets many expired receipts share one command.
	forgetDelay = 10 * time.Second
)

// receipts is the primary's view of the shard's ledger and time.
type receipts struct {
	// ledger includes the commands that are not committed yet. Its Time is the latest reading of now.
	ledger shardstate.Ledger
	// clockOffset is how far the shard's time is ahead of the local clock.
	clockOffset int64
}

// now returns the shard's time. It runs at the rate of the local clock, and never goes back.
func (sa *shardActor) now() int64 {
	local := sa.rt.caller.Now()
	sa.clockOffset = max(sa.clockOffset, sa.ledger.Time-local)
	sa.ledger.Time = local + sa.clockOffset
	return sa.ledger.Time
}

func (rt *Runtime) maxReceiptBytes() int {
	return max(totalReceiptBytes/rt.cfg.Shards, minReceiptBytes)
}

var (
	errSessionsFull = errors.New("the shard remembers too many recent calls")
	errKeysFull     = fmt.Errorf("%w: the entity or its shard has too many idempotency keys", ErrFull)
	errKeyReused    = errors.New("the idempotency key was already used for a different request")
)

// checkReceipt returns an error if the ledger has no space for a receipt.
func (sa *shardActor) checkReceipt(e *entity, r *durablepb.Receipt) error {
	l, limit, size := &sa.ledger, sa.rt.maxReceiptBytes(), shardstate.ReceiptSize(r)
	if size > smallReceiptBytes {
		limit -= limit / 8
	}
	switch growth := size - shardstate.ReceiptSize(l.Session(r.Session)); {
	case r.Session != 0 && growth > 0 && l.SessionBytes+growth > limit:
		return errSessionsFull
	case r.Key != "" && (l.KeyBytes+size > limit || l.KeyBytesOf(e.key) >= maxEntityKeyBytes):
		return errKeysFull
	}
	return nil
}

// addKey makes a receipt answer an idempotency key.
func (sa *shardActor) addKey(r *durablepb.Receipt, e *entity, key, method string, fingerprint []byte) {
	r.Key, r.Fingerprint = key, fingerprint
	r.Target = &durablepb.Target{Kind: e.key.Kind, Id: e.key.ID, Method: method}
	r.KeyExpiry = shardstate.Nanos(time.Unix(0, sa.now()).Add(cmp.Or(e.kind.KeyTTL, defaultKeyTTL)))
}

// proposeWith is like proposeBeside, but puts a receipt into the same command. r may be nil. Receipts are
// kept apart from the changes, so that the states of a busy entity still supersede each other.
func (sa *shardActor) proposeWith(e *entity, level Level, ch *durablepb.Change, r *durablepb.Receipt, extra int) error {
	if r == nil {
		return sa.proposeBeside(e, level, ch, extra)
	}
	if err := sa.checkReceipt(e, r); err != nil {
		return err
	}
	if err := sa.capacity().growthError(); err != nil && r.Key != "" && !ch.Delete { // a new key is growth too
		return err
	}
	size := shardstate.ReceiptSize(r)
	if err := sa.proposeBeside(e, level, ch, size+extra); err != nil {
		return err
	}
	if sa.batch.Ledger == nil {
		sa.batch.Ledger = new(durablepb.LedgerChange)
	}
	sa.batch.Ledger.Time, sa.batch.Ledger.Receipts = sa.ledger.Time, append(sa.batch.Ledger.Receipts, r)
	sa.batch.cost += size
	sa.charge(size)
	sa.ledger.Add(r)
	return nil
}

// forgetReceipts proposes to forget the expired receipts, or sets the alarm for that.
func (sa *shardActor) forgetReceipts(c *actor.Context[any]) {
	for sa.run != 0 && sa.ledger.NextExpiry != 0 && !sa.busy(defaultLane) {
		now := sa.now()
		if wait := time.Duration(sa.ledger.NextExpiry-now) + forgetDelay; wait > 0 || sa.capacity().Unwritable {
			sa.wakeAt(c, time.Now().Add(max(wait, retryDelay)))
			return
		}
		if sa.batch.GetLedger() != nil { // a command forgets before it adds
			sa.submit()
		}
		ch := &durablepb.LedgerChange{Time: now, Forget: now}
		sa.reserve(Async, commandCost).Ledger = ch
		sa.ledger.Apply(ch)
	}
}
