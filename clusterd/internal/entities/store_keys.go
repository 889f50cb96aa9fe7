package entities

import (
	"slices"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

// keyTable holds the idempotency keys that open calls or uncommitted receipts use. The store
// has the latest receipt of every other key.
type keyTable struct {
	entries     map[keyID]*keyEntry
	uncommitted fifo[proposedKey]
}

type keyID struct {
	entity shardstate.Key
	key    string
}

type keyEntry struct {
	id      keyID
	users   int
	loading bool
	receipt *durablepb.Receipt // nil if the key is new
	err     error              // of the lookup
}

type proposedKey struct {
	*keyEntry
	seq uint64
}

// lookUpKey starts to load the idempotency key of a call, if it has one.
func (c *cache) lookUpKey(a *activation, call *openCall) {
	for _, key := range call.keys {
		call.storedKeys = append(call.storedKeys, c.useKey(keyID{a.key, key}))
	}
}

func (c *cache) useKey(id keyID) *keyEntry {
	e := c.keys.entries[id]
	if e == nil || e.err != nil {
		e = &keyEntry{id: id, loading: true}
		c.keys.entries[id] = e
		c.run.store.LoadKey(id.entity, id.key, func(r *durablepb.Receipt, err error) {
			c.turns.posted.post(func() {
				if e.loading { // otherwise a purge has replaced the receipt
					e.receipt, e.err, e.loading = r, err, false
				}
				if a := c.turns.active[id.entity]; a != nil {
					c.turns.next(a)
				}
			})
		})
	}
	e.users++
	return e
}

func (c *openCall) awaitsKey() bool {
	return slices.ContainsFunc(c.storedKeys, func(e *keyEntry) bool { return e.loading })
}

// receiptForKey returns the receipt of an earlier call with the same idempotency key, or nil.
func (x *turnExecutor) receiptForKey(e *keyEntry) (r *durablepb.Receipt, failure *durablepb.Outcome) {
	switch {
	case e.err != nil:
		return nil, typed.Refused("cannot look up the idempotency key: %v", e.err)
	case e.receipt.GetKeyExpiry() > x.run.now():
		return e.receipt, nil
	}
	return nil, nil
}

// keyProposed keeps the key of a receipt until the newest command is applied. r may be nil.
func (c *cache) keyProposed(a *activation, r *durablepb.Receipt) {
	id := keyID{a.key, r.GetKey()}
	if id.key == "" {
		return
	}
	e := c.keys.entries[id]
	if e == nil {
		e = &keyEntry{id: id}
		c.keys.entries[id] = e
	}
	e.receipt, e.err, e.loading = r, nil, false
	e.users++
	c.keys.uncommitted.push(proposedKey{e, c.run.log.Seq()})
}

// callClosed releases a call's key.
func (c *cache) callClosed(call *openCall) {
	for _, e := range call.storedKeys {
		c.keys.release(e)
	}
}

func (t *keyTable) releaseApplied(applied uint64) {
	for len(t.uncommitted) > 0 && t.uncommitted[0].seq <= applied {
		t.release(t.uncommitted.pop().keyEntry)
	}
}

func (t *keyTable) release(e *keyEntry) {
	e.users--
	if e.users == 0 && t.entries[e.id] == e {
		delete(t.entries, e.id)
	}
}
