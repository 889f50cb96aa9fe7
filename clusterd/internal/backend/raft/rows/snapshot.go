package rows

import (
	"cmp"
	"context"
	"fmt"
	"sync/atomic"

	"google.golang.org/protobuf/encoding/protowire"
)

// Snapshot is a shard as of one command. It is safe for concurrent use.
type Snapshot struct {
	shard   *Shard
	rows    source
	bytes   int64
	counts  rowCounts
	pinned  bool // it is valid only until the shard is closed
	release func()
	closed  atomic.Bool
	aborted atomic.Pointer[error]
}

// Bytes estimates the size of all parts.
func (s *Snapshot) Bytes() int64 { return s.bytes }

// Read returns the part that begins at a position, which may have been read before. The part ends with the
// row that reaches maxBytes. Read may fail with an error of [store.View] if the store has ended its view.
// If the store has lost rows, reading the last part fails.
func (s *Snapshot) Read(at Position, maxBytes int) (part []byte, next Position, err error) {
	shard, next := s.shard.cfg.Shard, at
	if s.Err() == nil {
		err = scanLive(s.rows, span{from: max(key(at.After).next(), metaTable), to: endOfTables}, func(k key, value []byte) error {
			part = protowire.AppendBytes(protowire.AppendString(part, string(k)), value)
			next.addRow(k)
			return stopIf(len(part) >= maxBytes)
		})
	}
	if err := s.Err(); err != nil {
		return nil, at, err
	}
	next.Done = err == nil
	if next.Done {
		err = next.counts.verify(s.counts, endOfTables)
	}
	if ignoreStop(err) != nil {
		return nil, at, fmt.Errorf("read shard %d: %w", shard, err)
	}
	next.addBytes(part)
	return append(part, next.trailer(shard)...), next, nil
}

// Err returns why the snapshot can no longer be read, or nil.
func (s *Snapshot) Err() error {
	if s.closed.Load() || s.pinned && s.shard.closed.Load() {
		return ErrClosed
	}
	if cause := s.aborted.Load(); cause != nil {
		return *cause
	}
	return nil
}

// Pinned reports whether the snapshot prevents checkpoints until it ends.
func (s *Snapshot) Pinned() bool { return s.pinned }

// Abort makes current and later reads fail with an error, and allows checkpoints. It does not wait for a read.
// The snapshot must still be closed.
func (s *Snapshot) Abort(cause error) {
	s.aborted.CompareAndSwap(nil, &cause)
	s.shard.unpin(s)
}

// Walk passes the contents of the snapshot to a visitor.
func (s *Snapshot) Walk(ctx context.Context, visit Visitor) error {
	const partSize = 256 << 10
	for d := NewDecoder(s.shard.cfg.Shard, visit); !d.at.Done; {
		part, _, err := s.Read(d.at, partSize)
		if err := cmp.Or(ctx.Err(), err); err != nil {
			return err
		}
		if err := d.Add(part); err != nil {
			return err
		}
	}
	return nil
}

// Close releases the snapshot, and makes current and later reads fail. A second call does nothing.
func (s *Snapshot) Close() {
	if !s.closed.Swap(true) {
		s.release()
	}
}
