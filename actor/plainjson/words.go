package plainjson

import (
	"encoding/binary"
	"math/bits"
)

// This file searches text in words of eight bytes. A mask has the high bit set in the first byte that matches.
// Its later bytes are arbitrary, because a subtraction borrows from them.
const (
	lowBits  = 0x0101010101010101
	highBits = 0x8080808080808080
)

// maskLess matches the bytes that are less than c, which must be ASCII.
func maskLess(word, c uint64) uint64 { return (word - c*lowBits) &^ word & highBits }

// maskEqual matches the bytes that equal c.
func maskEqual(word, c uint64) uint64 { return maskLess(word^c*lowBits, 1) }

// firstWord returns the first eight bytes of b. It pads them with zeros, which end every search.
func firstWord(b []byte) (word uint64) {
	if len(b) >= 8 {
		return binary.LittleEndian.Uint64(b)
	}
	for i, c := range b {
		word |= uint64(c) << (8 * i)
	}
	return word
}

// literalLen returns the number of bytes before the first quote, backslash or control character. If ascii is
// true, these bytes are ASCII.
func literalLen(b []byte) (n int, ascii bool) {
	var union uint64
	for ; ; n += 8 {
		w := firstWord(b[n:])
		union |= w
		if mask := maskLess(w, ' ') | maskEqual(w, '"') | maskEqual(w, '\\'); mask != 0 {
			return n + bits.TrailingZeros64(mask)/8, union&highBits == 0
		}
	}
}

// unescapedLen is like literalLen, but also stops at the other bytes that json.Marshal may escape: <, >, &, and
// the first byte of U+2028 and U+2029.
func unescapedLen(b []byte) int {
	for n := 0; ; n += 8 {
		w := firstWord(b[n:])
		// Two characters that differ in one bit share a comparison.
		quoteOrAmpersand := maskEqual(w|('"'^'&')*lowBits, '&')
		angleBracket := maskEqual(w|('<'^'>')*lowBits, '>')
		if mask := maskLess(w, ' ') | quoteOrAmpersand | angleBracket | maskEqual(w, '\\') | maskEqual(w, 0xE2); mask != 0 {
			return n + bits.TrailingZeros64(mask)/8
		}
	}
}
