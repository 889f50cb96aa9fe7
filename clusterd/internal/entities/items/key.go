package items

import (
	"bytes"
	"encoding/binary"
	"strconv"
)

// MaxKeyBytes bounds a key.
const MaxKeyBytes = 1024

const intKeyBytes = 8

// aboveAllKeys is longer than an integer key, and begins with a byte that UTF-8 does not use.
var aboveAllKeys = bytes.Repeat([]byte{0xff}, intKeyBytes+1)

// IntKey encodes an integer so that the order of the bytes is that of the numbers. All other keys are UTF-8.
func IntKey(n int64) []byte { return binary.BigEndian.AppendUint64(nil, uint64(n)^1<<63) }

// IntOf reverses [IntKey].
func IntOf(key []byte) int64 { return int64(binary.BigEndian.Uint64(key) ^ 1<<63) }

// FormatKey returns a key as text.
func FormatKey(key []byte, isInt bool) string {
	if isInt && len(key) == intKeyBytes {
		return strconv.FormatInt(IntOf(key), 10)
	}
	return string(key)
}
