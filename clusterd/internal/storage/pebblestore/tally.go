package pebblestore

import (
	"encoding/binary"
	"io"

	"github.com/cockroachdb/pebble/v2"
)

// tally summarizes a set of batches, which are numbered from 1. Every batch merges its own tally
// into one key. If a log or table is lost from the middle of the history, count is less than last.
type tally struct{ count, last uint64 }

var tallyMerger = &pebble.Merger{
	Name: "pando.tally",
	Merge: func(_, value []byte) (pebble.ValueMerger, error) {
		t := new(tally)
		return t, t.MergeNewer(value)
	},
}

func (t tally) encode() []byte {
	return binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(make([]byte, 0, 16), t.count), t.last)
}

// MergeNewer adds an encoded tally to t.
func (t *tally) MergeNewer(value []byte) error {
	if len(value) != 16 {
		return damagedf("the batch count is missing or malformed")
	}
	t.count += binary.BigEndian.Uint64(value)
	t.last = max(t.last, binary.BigEndian.Uint64(value[8:]))
	return nil
}

// MergeOlder adds an encoded tally to t.
func (t *tally) MergeOlder(value []byte) error { return t.MergeNewer(value) }

// Finish returns the encoded sum.
func (t *tally) Finish(bool) ([]byte, io.Closer, error) { return t.encode(), nil, nil }
