package pebblestore

import (
	"bytes"
	"slices"

	"github.com/pando-go/pando/clusterd/store"
)

// dataPrefix precedes the caller's keys, which separates them from the store's own.
const dataPrefix = 'd'

var (
	dataEnd = []byte{dataPrefix + 1}
	// fileIDKey holds the ID that the marker has in the original directory. It sorts before
	// tallyKey, so that a scan that runs off the data stops here.
	fileIDKey = []byte("mfile")
	tallyKey  = []byte("mtally")
)

func dataKey(key []byte) []byte {
	return append(append(make([]byte, 0, 1+len(key)), dataPrefix), key...)
}

// span is the range of Pebble keys with from ≤ key < to.
type span struct{ from, to []byte }

// dataSpan converts the arguments of Range.
func dataSpan(from, to []byte) span {
	if to == nil {
		return span{dataKey(from), dataEnd}
	}
	b := append(append(make([]byte, 0, 2+len(from)+len(to)), dataPrefix), from...)
	return span{slices.Clip(b), append(append(b[len(b):], dataPrefix), to...)}
}

// spanOf returns the keys that a deletion covers.
func spanOf(op store.Op) span {
	if len(op.To) == 0 {
		return dataSpan(op.Key, nil)
	}
	return dataSpan(op.Key, op.To)
}

func (s span) isEmpty() bool { return bytes.Compare(s.from, s.to) >= 0 }

// isPoint reports whether from is the only key in the span.
func (s span) isPoint() bool {
	return len(s.to) == len(s.from)+1 && s.to[len(s.from)] == 0 && bytes.HasPrefix(s.to, s.from)
}
