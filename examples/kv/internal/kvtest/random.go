package kvtest

import (
	"math/rand/v2"
	"strings"
)

// Random commands are built from a few keys of one slot, and from arguments that some commands
// understand.
var (
	keys  = strings.Fields("{t}a {t}b {t}c {t}d {t}e")
	words = append(strings.Fields(`0 1 2 -1 3 10 1.5 x y f 9223372036854775807 -9223372036854775808 abc
		0x10 1e400 -inf 1e-5000 +1 007 * {t}? [^\]-?z [a-
		EX PX EXAT PXAT NX XX GT LT GET KEEPTTL PERSIST COUNT MATCH TYPE string HASH RANK MAXLEN LIMIT
		WITHVALUES LEFT RIGHT BEFORE AFTER REPLACE DB`), "")
)

// Key returns one of a few keys, all in one slot.
func Key(r *rand.Rand) []byte { return []byte(keys[r.IntN(len(keys))]) }

// Word returns an argument that some command understands.
func Word(r *rand.Rand) []byte { return []byte(words[r.IntN(len(words))]) }

// Args returns a random command of valid arity, with keys at the key positions. The numbers are
// those of a store.Command.
func Args(r *rand.Rand, name string, arity, first, last, step int) [][]byte {
	n := arity
	if n < 0 {
		n = -n + r.IntN(4)
	}
	args := [][]byte{[]byte(name)}
	for i := 1; i < n; i++ {
		isKey := first > 0 && i >= first && (last < 0 || i <= last) && (i-first)%step == 0
		if isKey || r.IntN(8) == 0 {
			args = append(args, Key(r))
		} else {
			args = append(args, Word(r))
		}
	}
	return args
}
