package shardstate

import "github.com/pando-go/pando/clusterd/internal/entities/durablepb"

// NewPartial returns the state of a shard whose entities are in a database. It holds only the entities
// that were added with [State.Load], and no idempotency keys. A command must change only loaded entities.
// metadata is a snapshot without entities, and tasks counts the shard's unfinished tasks.
func NewPartial(first uint16, span int, metadata *durablepb.Shard, tasks int) *State {
	st := New(first, span)
	st.RestoreMetadata(metadata)
	st.partial, st.ledger.externalKeys, st.tasks = true, true, tasks
	return st
}

// HasFired reports whether [State.PopDueTimer] has returned a timer of a committed record.
func (st *State) HasFired(t *Timer) bool {
	st.mu.RLock()
	defer st.mu.RUnlock()
	_, ok := st.firing[t]
	return ok
}

// HeapBytes estimates the heap that a record occupies. r may be nil.
func (r *Record) HeapBytes(k Key) int { return r.Size(k) + r.overhead() }

// ExpiredSessions returns the sessions whose receipts expire by the given time.
func (st *State) ExpiredSessions(at int64) (ids []uint64) {
	st.mu.RLock()
	defer st.mu.RUnlock()
	for id, r := range st.ledger.sessions { // order: up to the caller
		if r.Expiry <= at {
			ids = append(ids, id)
		}
	}
	return ids
}

// SendsUpTo returns the numbers of the sends that a confirmation would remove from the outbox.
func (st *State) SendsUpTo(c *durablepb.Confirmed) (numbers []uint64) {
	st.mu.RLock()
	defer st.mu.RUnlock()
	for _, s := range st.out.queues[Key{c.Kind, c.Id}] {
		if s.Number > c.Number {
			break
		}
		numbers = append(numbers, s.Number)
	}
	return numbers
}

// OutboxBytes returns the size of the unconfirmed and parked sends.
func (st *State) OutboxBytes() int {
	st.mu.RLock()
	defer st.mu.RUnlock()
	return st.out.bytes
}
