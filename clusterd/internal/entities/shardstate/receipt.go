package shardstate

import "github.com/pando-go/pando/clusterd/internal/entities/durablepb"

// Receipt returns the committed receipt for an idempotency key that the ledger holds, or nil.
func (st *State) Receipt(entity Key, key string) *durablepb.Receipt {
	st.mu.RLock()
	defer st.mu.RUnlock()
	return st.ledger.Key(entity, key)
}
