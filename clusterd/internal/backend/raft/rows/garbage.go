package rows

import (
	"bytes"
	"fmt"
	"sync"

	"github.com/pando-go/pando/clusterd/store"
)

const (
	// maxPointDeletions rows are deleted one by one, because a range deletion slows down the reads of a
	// log-structured store.
	maxPointDeletions = 16

	// The limits of one sweep. Some stores need time and memory for each row that a range deletion covers.
	sweepSpans = 256
	sweepRows  = 8192
	sweepBytes = 8 << 20
)

// garbageSpan decodes a row of the garbage list.
func garbageSpan(k key, value []byte) span { return span{from: key(value), to: k[len(garbageTable):]} }

// garbageAfter returns up to sweepSpans spans of garbage that end after a key.
func garbageAfter(rows source, after key) (spans []span, err error) {
	err = rows.scan(span{from: garbageTable + after.next(), to: garbageTable.end()}, func(k key, value []byte) error {
		spans = append(spans, garbageSpan(k, value))
		if len(spans) == sweepSpans {
			return errStop
		}
		return nil
	})
	return spans, ignoreStop(err)
}

// scanLive scans forward, and omits garbage.
func scanLive(rows source, s span, f rowFunc) error {
	for s.from < s.to {
		garbage, err := garbageAfter(rows, s.from)
		if err != nil {
			return err
		}
		for _, g := range garbage {
			if err := rows.scan(span{from: s.from, to: min(g.from, s.to)}, f); err != nil {
				return err
			}
			s.from = g.to
		}
		if len(garbage) < sweepSpans {
			return rows.scan(s, f)
		}
	}
	return nil
}

// sweeper deletes garbage, in passes over the list. It reads only the store, so it never deletes rows that
// the stored checkpoint still needs.
type sweeper struct {
	stored storedRows
	// unconfirmed reports whether a row belongs to a checkpoint that is not done. The store may show such a
	// row, and lose it again if its sync fails.
	unconfirmed func(key) bool

	mu     sync.Mutex
	added  bool // the list may have grown since the current pass began
	cursor key  // where the current pass continues; empty between passes
}

func (w *sweeper) noteGarbage() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.added = true
}

// HasGarbage reports whether Sweep may find something to delete.
func (w *sweeper) HasGarbage() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.added || w.cursor != ""
}

// Sweep reads the store, and returns the next bounded batch of deletions, which may be empty. It needs no
// sync, and may overtake checkpoints. The previous batch must be done or abandoned.
func (w *sweeper) Sweep() (*Batch, error) {
	w.mu.Lock()
	if w.cursor == "" {
		w.cursor, w.added = metaTable, false
	}
	cursor := w.cursor
	w.mu.Unlock()
	ops, next, err := w.deletions(cursor)
	if err != nil {
		return nil, fmt.Errorf("read the garbage of shard %d: %w", w.stored.shard, err)
	}
	return &Batch{Ops: ops, done: func() {
		w.mu.Lock()
		defer w.mu.Unlock()
		w.cursor = next
	}}, nil
}

func (w *sweeper) deletions(cursor key) (ops []store.Op, next key, err error) {
	garbage, err := garbageAfter(w.stored, cursor)
	if err != nil {
		return nil, "", err
	}
	rows, size := 0, 0
	for _, g := range garbage {
		if w.unconfirmed(garbageTable + g.to) { // its checkpoint starts another pass
			continue
		}
		var points []store.Op
		from, to := w.stored.bounds(g)
		err := w.stored.pairs.Range(from, to, func(storeKey, value []byte) error {
			if rows >= sweepRows || size >= sweepBytes {
				to = bytes.Clone(storeKey)
				return errStop
			}
			rows, size = rows+1, size+len(value)
			if len(points) <= maxPointDeletions {
				points = append(points, store.Delete(bytes.Clone(storeKey)))
			}
			return nil
		})
		if len(points) <= maxPointDeletions {
			ops = append(ops, points...)
		} else {
			ops = append(ops, store.DeleteRange(points[0].Key, to))
		}
		if err != nil {
			return ops, g.from, ignoreStop(err)
		}
		ops = append(ops, w.stored.write(garbageTable+g.to, nil))
	}
	if len(garbage) == sweepSpans {
		next = garbage[sweepSpans-1].to
	}
	return ops, next, nil
}
