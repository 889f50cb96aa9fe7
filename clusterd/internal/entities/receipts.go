package entities

import (
	"bytes"
	"cmp"
	"time"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

const (
	// CappedKeyTTL is the default lifetime of the idempotency keys that are kept in memory, where they have a cap.
	CappedKeyTTL = time.Hour
	// DiskKeyTTL is that of the keys on disks.
	DiskKeyTTL = 24 * time.Hour
	// forgetDelay lets many expired receipts share one command.
	forgetDelay = 10 * time.Second
)

// keyedRequest is a request with an idempotency key, in either API.
type keyedRequest struct {
	key, method string
	fingerprint []byte
	// methods resolves the former names of a typed kind's methods. It is nil for a behavior.
	methods map[string]*typed.Method
}

// repeats reports whether the request is the one that has stored the receipt of its key. If not, the key
// is being reused.
func (k keyedRequest) repeats(r *durablepb.Receipt) bool {
	method := r.Target.GetMethod()
	if m := k.methods[method]; m != nil {
		method = m.Name
	}
	return method == k.method && bytes.Equal(r.Fingerprint, k.fingerprint)
}

// addTo makes a receipt answer the key. now is the shard's time.
func (k keyedRequest) addTo(r *durablepb.Receipt, e *entity, now int64) {
	r.Key, r.Fingerprint = k.key, k.fingerprint
	r.Target = &durablepb.Target{Kind: e.key.Kind, Id: e.key.ID, Method: k.method}
	r.KeyExpiry = shardstate.Nanos(time.Unix(0, now).Add(cmp.Or(e.kind.KeyTTL, CappedKeyTTL)))
}

// minKeyTTL returns the shortest lifetime that a stored key of a typed kind may have.
func (rt *Runtime) minKeyTTL(k *Kind) time.Duration {
	return cmp.Or(rt.host.Kinds[k.Name].KeyTTL, rt.cfg.MinKeyTTL, k.KeyTTL, CappedKeyTTL)
}

// NoteKeyExpiry makes a shard forget its expired receipts once a key in its [Database] has expired.
func (rt *Runtime) NoteKeyExpiry(shard int, expiry int64) {
	if s := rt.shards[shard].Load(); s != nil {
		s.keyExpiry.Store(expiry)
		s.wake()
	}
}

// forgetReceipts proposes to forget the expired receipts, and returns when to call it again.
func forgetReceipts(r *run) time.Time {
	expiry := r.shard.keyExpiry.Swap(0)
	if expiry != 0 {
		r.log.Receipts().NoteExpiry(expiry)
	}
	for receipts := r.log.Receipts(); receipts.NextExpiry() != 0 && !r.log.Busy(Quorum); {
		if wait := time.Duration(receipts.NextExpiry()-r.now()) + forgetDelay; wait > 0 || r.shard.capacity().Unwritable {
			return time.Now().Add(max(wait, retryDelay))
		}
		r.log.ForgetReceipts()
	}
	return time.Time{}
}
