package rows

import (
	"cmp"
	"context"
	"fmt"
	"sync/atomic"

	"google.golang.org/protobuf/encoding/protowire"
)

// View is a shard as of one command. It is safe for concurrent use.
type View struct {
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
func (v *View) Bytes() int64 { return v.bytes }

// Read returns the part that begins at a position, which may have been read before. The part ends with the
// row that reaches maxBytes. Read may fail with an error of [store.View] if the store has ended the view.
// If the store has lost rows, reading the last part fails.
func (v *View) Read(at Position, maxBytes int) (part []byte, next Position, err error) {
	shard, next := v.shard.cfg.Shard, at
	if v.Err() == nil {
		err = scanLive(v.rows, span{from: max(key(at.After).next(), metaTable), to: endOfTables}, func(k key, value []byte) error {
			part = protowire.AppendBytes(protowire.AppendString(part, string(k)), value)
			next.addRow(k)
			return stopIf(len(part) >= maxBytes)
		})
	}
	if err := v.Err(); err != nil {
		return nil, at, err
	}
	next.Done = err == nil
	if next.Done {
		err = next.counts.verify(v.counts, endOfTables)
	}
	if ignoreStop(err) != nil {
		return nil, at, fmt.Errorf("read shard %d: %w", shard, err)
	}
	next.addBytes(part)
	return append(part, next.trailer(shard)...), next, nil
}

// Err returns why the view can no longer be read, or nil.
func (v *View) Err() error {
	if v.closed.Load() || v.pinned && v.shard.closed.Load() {
		return ErrClosed
	}
	if cause := v.aborted.Load(); cause != nil {
		return *cause
	}
	return nil
}

// Pinned reports whether the view prevents checkpoints until it ends.
func (v *View) Pinned() bool { return v.pinned }

// Abort makes current and later reads fail with an error, and allows checkpoints. It does not wait for a read.
// The view must still be closed.
func (v *View) Abort(cause error) {
	v.aborted.CompareAndSwap(nil, &cause)
	v.shard.unpin(v)
}

// Walk passes the contents of the view to a visitor.
func (v *View) Walk(ctx context.Context, visit Visitor) error {
	const partSize = 256 << 10
	for d := NewDecoder(v.shard.cfg.Shard, visit); !d.at.Done; {
		part, _, err := v.Read(d.at, partSize)
		if err := cmp.Or(ctx.Err(), err); err != nil {
			return err
		}
		if err := d.Add(part); err != nil {
			return err
		}
	}
	return nil
}

// Close releases the view, and makes current and later reads fail. A second call does nothing.
func (v *View) Close() {
	if !v.closed.Swap(true) {
		v.release()
	}
}
