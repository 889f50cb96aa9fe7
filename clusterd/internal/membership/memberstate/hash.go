package memberstate

import "github.com/cespare/xxhash/v2"

// Sum returns the hash of a fact, never 0, and the length of its canonical form. sort distinguishes
// the types of facts.
func Sum(sort byte, f interface{ AppendBinary([]byte) []byte }) (hash uint64, size int) {
	b := f.AppendBinary(append(make([]byte, 0, 256), sort))
	return max(xxhash.Sum64(b), 1), len(b) - 1
}

// Hash returns the record's hash for digests, never 0. The record caches it and must not be
// modified afterwards; a copy may be. It is not safe for concurrent use.
func (r *Record) Hash() uint64 {
	if r.hashed != r {
		r.hashed = r
		r.hash, r.size = Sum('m', r)
	}
	return r.hash
}

// Size returns the length of [Record.AppendBinary], which is about the record's size in a message.
// It is cached with the hash.
func (r *Record) Size() int {
	r.Hash()
	return r.size
}
