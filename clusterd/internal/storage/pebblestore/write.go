package pebblestore

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"github.com/pando-go/pando/clusterd/internal/storage/boltfile"
	"github.com/pando-go/pando/clusterd/internal/storage/storedir"
	"github.com/pando-go/pando/clusterd/store"
)

const (
	maxBatchSize = 2<<30 - 1<<20 // Pebble panics at 2 GiB on 32-bit systems
	maxUnsynced  = 4 << 20       // a batch is synced if more bytes than this await a sync
	opOverhead   = 16            // an upper bound on the bytes that encoding adds to an operation

	batchOverhead = 64 // an upper bound on the size of a batch's header and tally
)

// Apply implements store.Store. Keys must have 1 to 32,768 bytes, and a batch must be smaller than
// 2 GiB.
func (s *Store) Apply(ops []store.Op, sync bool) error {
	s.writeMu.Lock()
	defer s.writeMu.Unlock()
	return s.wrap(s.apply(ops, sync))
}

func (s *Store) apply(ops []store.Op, sync bool) error {
	size, err := batchSize(ops)
	if err != nil {
		return err
	}
	if err := s.ensureWritable(); err != nil {
		return err
	}
	if storedir.IsUnlinked(s.marker.file.Fd()) {
		return errGone
	}
	if err := s.admit(ops, size); err != nil {
		return err
	}
	se := s.session
	se.throttle(size)
	b := se.db.NewBatchWithSize(int(size) + batchOverhead)
	defer b.Close()
	if err := se.encode(b, ops); err != nil {
		return cmp.Or(se.guard.err(), err)
	}
	return s.commit(se, b, sync || s.unsyncedSize+size > maxUnsynced)
}

// batchSize validates a batch and returns an upper bound on its encoded size.
func batchSize(ops []store.Op) (size int64, err error) {
	for _, op := range ops {
		if op.To == nil && (len(op.Key) == 0 || len(op.Key) > boltfile.MaxKeySize) {
			return 0, fmt.Errorf("key has %d bytes, want 1 to %d", len(op.Key), boltfile.MaxKeySize)
		}
		size += int64(len(op.Key)) + int64(len(op.Value)) + int64(len(op.To)) + opOverhead
	}
	if size > maxBatchSize {
		return 0, fmt.Errorf("batch has %d bytes, want at most %d", size, maxBatchSize)
	}
	return size, nil
}

// commit numbers a batch and writes it. Callers hold writeMu.
func (s *Store) commit(se *session, b *pebble.Batch, sync bool) error {
	if err := b.Merge(tallyKey, tally{count: 1, last: s.lastBatch + 1}.encode(), nil); err != nil {
		return err
	}
	var encoded []byte
	if !sync {
		encoded = bytes.Clone(b.Repr())
	}
	if err := se.commit(b, sync); err != nil {
		return err
	}
	s.lastBatch++
	if !sync {
		s.unsynced, s.unsyncedSize = append(s.unsynced, encoded), s.unsyncedSize+int64(len(encoded))
		return nil
	}
	s.unsynced, s.unsyncedSize = nil, 0
	_ = s.marker.setWatermark(s.lastBatch) // an old watermark is valid too
	return nil
}

func (se *session) commit(b *pebble.Batch, sync bool) error {
	size := int64(b.Len())
	if err := b.Commit(&pebble.WriteOptions{Sync: sync}); err != nil {
		se.guard.fail(err)
	}
	se.written.Add(size)
	se.guard.reserve.used.Add(size)
	se.reclaimed.Store(false)
	return se.guard.err()
}

func (se *session) encode(b *pebble.Batch, ops []store.Op) (err error) {
	for i := 0; i < len(ops) && err == nil; i++ {
		op := ops[i]
		if op.To != nil {
			err = se.encodeDeletion(b, op, ops[:i])
			continue
		}
		set := b.SetDeferred(1+len(op.Key), len(op.Value))
		set.Key[0] = dataPrefix
		copy(set.Key[1:], op.Key)
		copy(set.Value, op.Value)
		err = set.Finish()
	}
	return err
}

// encodeDeletion starts a range deletion at the first key that exists, and omits it if there is
// none. Logs are truncated with ranges that overlap or are empty, and Pebble's cost for overlapping
// range deletions is quadratic.
func (se *session) encodeDeletion(b *pebble.Batch, op store.Op, earlier []store.Op) error {
	keys := spanOf(op)
	if keys.isPoint() {
		return b.Delete(keys.from, nil)
	}
	if !mayPutInto(earlier, op) {
		first := keys.to
		_, err := se.scan(se.db, keys, false, func(key, _ []byte) error {
			first = dataKey(key)
			return errStop
		})
		if err == nil { // an unreadable range can still be deleted
			keys.from = first
		}
	}
	if keys.isEmpty() {
		return nil
	}
	return b.DeleteRange(keys.from, keys.to, nil)
}

// mayPutInto reports whether ops may set a key that a deletion covers. It does not search long batches.
func mayPutInto(ops []store.Op, deletion store.Op) bool {
	const maxSearch = 4096
	return len(ops) > maxSearch || slices.ContainsFunc(ops, func(op store.Op) bool {
		return op.To == nil && bytes.Compare(op.Key, deletion.Key) >= 0 && (len(deletion.To) == 0 || bytes.Compare(op.Key, deletion.To) < 0)
	})
}
