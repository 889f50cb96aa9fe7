package rows

import (
	"encoding/binary"
	"hash/crc32"
	"slices"

	"github.com/pando-go/pando/clusterd/internal/storage/storeformat"
	"github.com/pando-go/pando/clusterd/store"
)

// FirstTag is the lowest first byte of this package's keys in a store.
const FirstTag = residentTag

const (
	residentTag = 'u'
	coldTag     = 'v'

	prefixSize   = 1 + 4 + 8 // the tag, the shard and the generation
	checksumSize = 4
)

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// generation is one copy of a shard's rows in a store. It translates between rows and the store's pairs.
type generation struct {
	shard  uint32
	number uint64
}

// DropGeneration deletes one generation of a shard.
func DropGeneration(shard uint32, number uint64) []store.Op {
	return dropBetween(generation{shard, number}, generation{shard, number + 1})
}

// DropOtherGenerations deletes all generations of a shard but one.
func DropOtherGenerations(shard uint32, keep uint64) []store.Op {
	return append(dropBetween(generation{shard, 0}, generation{shard, keep}), dropBetween(generation{shard, keep + 1}, generation{shard + 1, 0})...)
}

// DropShard deletes all generations of a shard.
func DropShard(shard uint32) []store.Op {
	return dropBetween(generation{shard, 0}, generation{shard + 1, 0})
}

func dropBetween(from, to generation) []store.Op {
	return []store.Op{
		store.DeleteRange(from.storeKey(residentTag, ""), to.storeKey(residentTag, "")),
		store.DeleteRange(from.storeKey(coldTag, ""), to.storeKey(coldTag, "")),
	}
}

func tagOf(k key) byte {
	if k < endOfResident {
		return residentTag
	}
	return coldTag
}

func (g generation) storeKey(tag byte, k key) []byte {
	return g.appendKey(make([]byte, 0, prefixSize+len(k)), tag, k)
}

func (g generation) appendKey(b []byte, tag byte, k key) []byte {
	return append(binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint32(append(b, tag), g.shard), g.number), k...)
}

// bounds returns the store's keys for a span within one tag.
func (g generation) bounds(s span) (from, to []byte) {
	return g.storeKey(tagOf(s.from), s.from), g.storeKey(tagOf(s.from), s.to)
}

func (g generation) checksum(storeKey, value []byte) uint32 {
	return crc32.Update(crc32.Update(g.shard, castagnoli, storeKey[prefixSize:]), castagnoli, value)
}

// write returns the operation that stores a row, or deletes it if value is nil.
func (g generation) write(k key, value []byte) store.Op {
	if value == nil {
		return store.Delete(g.storeKey(tagOf(k), k))
	}
	b := g.appendKey(make([]byte, 0, prefixSize+len(k)+checksumSize+len(value)), tagOf(k), k)
	storeKey := slices.Clip(b)
	return store.Put(storeKey, append(binary.BigEndian.AppendUint32(b[len(b):], g.checksum(storeKey, value)), value...))
}

// storedRows is a source that reads a generation and verifies its checksums.
type storedRows struct {
	generation
	pairs pairReader
}

// pairReader is a store, or a view of one.
type pairReader interface {
	Range(from, to []byte, f func(key, value []byte) error) error
	RangeBack(from, to []byte, f func(key, value []byte) error) error
}

type reversible struct{ store.Store }

var _ store.ReverseRanger = reversible{}

func (r reversible) RangeBack(from, to []byte, f func(key, value []byte) error) error {
	return store.RangeBack(r.Store, from, to, f)
}

func (r storedRows) get(k key, f rowFunc) error {
	from := r.appendKey(make([]byte, 0, prefixSize+len(k)+1), tagOf(k), k)
	return r.pairs.Range(slices.Clip(from), append(from, 0), func(storeKey, sealed []byte) error {
		return r.verify(k, storeKey, sealed, f)
	})
}

func (r storedRows) scan(s span, f rowFunc) error {
	if s.empty() {
		return nil
	}
	if s.from < endOfResident && s.to > endOfResident { // only forward scans cross tables
		if err := r.scan(span{from: s.from, to: endOfResident}, f); err != nil {
			return err
		}
		s.from = endOfResident
	}
	return r.read(s, f)
}

// read reads a span within one tag.
func (r storedRows) read(s span, f rowFunc) error {
	verify := func(storeKey, sealed []byte) error {
		return r.verify(key(storeKey[min(prefixSize, len(storeKey)):]), storeKey, sealed, f)
	}
	from, to := r.bounds(s)
	if s.reverse {
		return r.pairs.RangeBack(from, to, verify)
	}
	return r.pairs.Range(from, to, verify)
}

// verify passes a stored row to f, if its checksum is right.
func (r storedRows) verify(k key, storeKey, sealed []byte, f rowFunc) error {
	if k == "" || len(storeKey) != prefixSize+len(k) || len(sealed) < checksumSize || binary.BigEndian.Uint32(sealed) != r.checksum(storeKey, sealed[checksumSize:]) {
		return damaged(k, storeformat.ErrChecksum)
	}
	return f(k, sealed[checksumSize:])
}
