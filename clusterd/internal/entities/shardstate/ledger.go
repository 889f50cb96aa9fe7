package shardstate

import (
	"cmp"
	"maps"
	"slices"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
)

// Ledger remembers the outcomes of recent calls, so that a repeated call is answered without running
// again. It belongs to the shard, and outlives deleted entities. The zero value is empty. A Ledger
// is not safe for concurrent use.
type Ledger struct {
	// Time is the shard's time at the latest change.
	Time int64
	// Floor is the latest expiry of any call that was forgotten. Calls up to it must not run.
	Floor int64
	// NextExpiry is no later than the expiry of any receipt or bucket. It is 0 if there are none.
	NextExpiry int64
	// SessionBytes and KeyBytes are the approximate sizes of the two kinds of receipt.
	SessionBytes, KeyBytes int

	sessions       map[uint64]*durablepb.Receipt // the newest call of each session
	keys           map[entityKey]*durablepb.Receipt
	entityKeyBytes map[Key]int
	externalKeys   bool // idempotency keys are kept in a database instead
	bucketed       bool // those of typed entities are kept in rows instead
	buckets        keyBuckets
	journal        Journal // may be nil
}

type entityKey struct {
	entity Key
	key    string
}

// ReceiptSize returns the approximate memory of a receipt, or 0 for nil.
func ReceiptSize(r *durablepb.Receipt) int {
	if r == nil {
		return 0
	}
	const overhead = 320
	return overhead + len(r.Key) + len(r.Target.GetId()) + len(r.Outcome.GetResult()) + len(r.Outcome.GetText())
}

// Session returns the receipt of a session's newest call, or nil.
func (l *Ledger) Session(id uint64) *durablepb.Receipt { return l.sessions[id] }

// Key returns the receipt for an entity's idempotency key, or nil.
func (l *Ledger) Key(entity Key, key string) *durablepb.Receipt {
	return l.keys[entityKey{entity, key}]
}

// Holds reports whether the ledger keeps the idempotency keys of a kind in memory.
func (l *Ledger) Holds(kind string) bool { return !l.externalKeys && !(l.bucketed && IsTyped(kind)) }

// KeyBytesOf returns an entity's part of KeyBytes.
func (l *Ledger) KeyBytesOf(entity Key) int { return l.entityKeyBytes[entity] }

// Apply applies a change, which may be nil. It keeps the receipts.
func (l *Ledger) Apply(ch *durablepb.LedgerChange) {
	l.Time = max(l.Time, ch.GetTime())
	if ch.GetForget() != 0 {
		l.forget(ch.Forget)
	}
	for _, r := range ch.GetReceipts() {
		l.Add(r)
	}
}

// Add records one receipt.
func (l *Ledger) Add(r *durablepb.Receipt) {
	if r.Session != 0 {
		l.addSession(r)
	}
	if r.Key != "" && !l.externalKeys {
		l.addKey(r)
	}
}

// addSession replaces the session's earlier receipt. The primary has made sure that r does not expire
// before that one, so the floor will cover both calls.
func (l *Ledger) addSession(r *durablepb.Receipt) {
	if l.sessions == nil {
		l.sessions = map[uint64]*durablepb.Receipt{}
	}
	l.SessionBytes += ReceiptSize(r) - ReceiptSize(l.sessions[r.Session])
	l.sessions[r.Session] = r
	if l.journal != nil {
		l.journal.Session(r.Session, r)
	}
	l.NoteExpiry(r.Expiry)
}

func (l *Ledger) addKey(r *durablepb.Receipt) {
	k := entityKey{Key{r.Target.GetKind(), r.Target.GetId()}, r.Key}
	if !l.Holds(k.entity.Kind) {
		l.addToBucket(k.entity, r)
		return
	}
	if l.keys == nil {
		l.keys, l.entityKeyBytes = map[entityKey]*durablepb.Receipt{}, map[Key]int{}
	}
	l.countKey(k.entity, ReceiptSize(r)-ReceiptSize(l.keys[k]))
	l.keys[k] = r
	if l.journal != nil {
		l.journal.ResidentKey(k.entity, k.key, r)
	}
	l.NoteExpiry(r.KeyExpiry)
}

func (l *Ledger) addToBucket(entity Key, r *durablepb.Receipt) {
	if r.KeyExpiry <= l.Time { // its bucket may have been dropped
		return
	}
	bucket := bucketOf(r.KeyExpiry, l.Time)
	l.buckets.add(bucket, int64(ReceiptSize(r)))
	l.NoteExpiry(bucket)
	if l.journal != nil {
		l.journal.BucketKey(bucket, entity, r)
	}
}

func (l *Ledger) useBuckets(stored []*durablepb.Segment) {
	for _, b := range stored {
		l.buckets.add(int64(b.End), b.Bytes)
		l.NoteExpiry(int64(b.End))
	}
}

func (l *Ledger) countKey(entity Key, bytes int) {
	l.KeyBytes += bytes
	l.entityKeyBytes[entity] += bytes
	if l.entityKeyBytes[entity] == 0 {
		delete(l.entityKeyBytes, entity)
	}
}

// NoteExpiry lowers NextExpiry to at.
func (l *Ledger) NoteExpiry(at int64) { l.NextExpiry = min(cmp.Or(l.NextExpiry, at), at) }

func (l *Ledger) forget(now int64) {
	l.NextExpiry = 0
	for id, r := range l.sessions { // order: sums and extremes
		if r.Expiry > now {
			l.NoteExpiry(r.Expiry)
			continue
		}
		l.Floor = max(l.Floor, r.Expiry)
		l.SessionBytes -= ReceiptSize(r)
		delete(l.sessions, id)
		if l.journal != nil {
			l.journal.Session(id, nil)
		}
	}
	for k, r := range l.keys { // order: sums and extremes
		if r.KeyExpiry > now {
			l.NoteExpiry(r.KeyExpiry)
			continue
		}
		l.countKey(k.entity, -ReceiptSize(r))
		delete(l.keys, k)
		if l.journal != nil {
			l.journal.ResidentKey(k.entity, k.key, nil)
		}
	}
	if l.NextExpiry == 0 { // maps never shrink
		l.sessions, l.keys, l.entityKeyBytes = nil, nil, nil
	}
	l.buckets.expire(min(now, l.Time), l.journal)
	if len(l.buckets.ends) > 0 {
		l.NoteExpiry(l.buckets.ends[0])
	}
}

// message returns the ledger's part of a snapshot, or nil if it was never used.
func (l *Ledger) message() *durablepb.Ledger {
	if l.Time == 0 {
		return nil
	}
	return &durablepb.Ledger{Time: l.Time, Floor: l.Floor, Sessions: slices.Collect(maps.Values(l.sessions)), Keys: slices.Collect(maps.Values(l.keys))}
}

// restore fills an empty ledger.
func (l *Ledger) restore(m *durablepb.Ledger) {
	l.Time, l.Floor = m.GetTime(), m.GetFloor()
	for _, r := range m.GetSessions() {
		l.addSession(r)
	}
	for _, r := range m.GetKeys() {
		l.addKey(r)
	}
}

// Ledger returns a copy of the committed ledger.
func (st *State) Ledger() Ledger {
	st.mu.RLock()
	m, buckets := st.ledger.message(), st.ledger.buckets.message()
	st.mu.RUnlock()
	var l Ledger
	l.restore(m)
	l.useBuckets(buckets)
	l.externalKeys, l.bucketed = st.partial && !st.inRows, st.inRows
	return l
}
