// Package token computes a key's 64-bit token as Cassandra's Murmur3Partitioner does.
package token

import (
	"encoding/binary"
	"math"
	"math/bits"
)

// Of returns the token of a key. Only the empty key has math.MinInt64.
func Of(key []byte) int64 {
	if len(key) == 0 {
		return math.MinInt64
	}
	if t := int64(murmur3(key)); t != math.MinInt64 {
		return t
	}
	return math.MaxInt64
}

// Unsigned maps a token to a uint64, preserving order.
func Unsigned(token int64) uint64 { return uint64(token) ^ 1<<63 }

const (
	c1 = 0x87c37b91114253d5
	c2 = 0x4cf5ad432745937f
)

// murmur3 returns the first half of MurmurHash3 x64-128 with seed 0, as Cassandra has it:
// the bytes of an incomplete last block are signed there, so that keys with such bytes
// from 0x80 on get other tokens than the published function gives them.
func murmur3(key []byte) uint64 {
	var h1, h2 uint64
	rest := key
	for ; len(rest) >= 16; rest = rest[16:] {
		h1 ^= mix1(binary.LittleEndian.Uint64(rest))
		h1 = (bits.RotateLeft64(h1, 27)+h2)*5 + 0x52dce729
		h2 ^= mix2(binary.LittleEndian.Uint64(rest[8:]))
		h2 = (bits.RotateLeft64(h2, 31)+h1)*5 + 0x38495ab5
	}
	var k1, k2 uint64
	for i, b := range rest {
		if signed := uint64(int64(int8(b))); i < 8 {
			k1 ^= signed << (8 * i)
		} else {
			k2 ^= signed << (8 * (i - 8))
		}
	}
	h1, h2 = h1^mix1(k1), h2^mix2(k2)
	h1, h2 = h1^uint64(len(key)), h2^uint64(len(key))
	h1 += h2
	h2 += h1
	return final(h1) + final(h2)
}

func mix1(k uint64) uint64 { return bits.RotateLeft64(k*c1, 31) * c2 }

func mix2(k uint64) uint64 { return bits.RotateLeft64(k*c2, 33) * c1 }

func final(h uint64) uint64 {
	h = (h ^ h>>33) * 0xff51afd7ed558ccd
	h = (h ^ h>>33) * 0xc4ceb9fe1a85ec53
	return h ^ h>>33
}
