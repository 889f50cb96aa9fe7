package cache

import (
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
)

// Keys holds the idempotency keys that open calls or uncommitted receipts use. The zero value is empty.
type Keys struct {
	keys        map[keyID]*Key
	uncommitted []proposedKey // in the order of their commands
}

type keyID struct {
	entity shardstate.Key
	name   string
}

type proposedKey struct {
	key *Key
	seq uint64
}

// Key is an idempotency key of one entity.
type Key struct {
	id      keyID
	users   int
	loading bool
	receipt *durablepb.Receipt
	err     error
}

// Loading reports whether the key's receipt is not known yet.
func (k *Key) Loading() bool { return k.loading }

// Receipt returns the latest receipt, which is nil for a new key, or the error of its lookup.
func (k *Key) Receipt() (*durablepb.Receipt, error) { return k.receipt, k.err }

// Loaded records the result of a lookup, unless a newer receipt has been proposed meanwhile.
func (k *Key) Loaded(r *durablepb.Receipt, err error) {
	if k.loading {
		k.receipt, k.err, k.loading = r, err, false
	}
}

// Use returns a key, which the caller must release. If load is true, it must also call [Key.Loaded].
func (t *Keys) Use(entity shardstate.Key, name string) (k *Key, load bool) {
	id := keyID{entity, name}
	k = t.keys[id]
	load = k == nil || k.err != nil
	if load {
		k = t.add(id)
	}
	k.users++
	return k, load
}

func (t *Keys) add(id keyID) *Key {
	if t.keys == nil {
		t.keys = map[keyID]*Key{}
	}
	k := &Key{id: id, loading: true}
	t.keys[id] = k
	return k
}

// Release ends one use of a key.
func (t *Keys) Release(k *Key) {
	k.users--
	if k.users == 0 && t.keys[k.id] == k {
		delete(t.keys, k.id)
	}
}

// Proposed keeps the key of a receipt, if it has one, until the command seq is applied. r may be nil.
func (t *Keys) Proposed(entity shardstate.Key, r *durablepb.Receipt, seq uint64) {
	id := keyID{entity, r.GetKey()}
	if id.name == "" {
		return
	}
	k := t.keys[id]
	if k == nil {
		k = t.add(id)
	}
	k.receipt, k.err, k.loading = r, nil, false
	k.users++
	t.uncommitted = append(t.uncommitted, proposedKey{k, seq})
}

// Applied records that the store has the commands up to seq.
func (t *Keys) Applied(seq uint64) {
	for len(t.uncommitted) > 0 && t.uncommitted[0].seq <= seq {
		t.Release(t.uncommitted[0].key)
		t.uncommitted[0], t.uncommitted = proposedKey{}, t.uncommitted[1:]
	}
	if len(t.uncommitted) == 0 {
		t.uncommitted = nil // frees the array of a burst
	}
}
