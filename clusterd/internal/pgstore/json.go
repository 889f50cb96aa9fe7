package pgstore

import (
	"encoding/binary"
	"encoding/json"
	"strconv"
	"unicode/utf16"
	"unicode/utf8"
)

// splitJSON returns data as text if jsonb accepts it, and otherwise as bytes. Either is stored exactly, so
// it is harmless if a protobuf message happens to be valid JSON.
func splitJSON(data []byte) (text string, bytes []byte) {
	if json.Valid(data) && utf8.Valid(data) && withinJSONBLimits(data) {
		return string(data), nil
	}
	return "", data
}

// stateColumns selects the arguments of joinState from the table of entities.
const stateColumns = `version, coalesce(convert_to(json_text, 'UTF8'), bytes)`

// joinState reverses shardstate.SplitState.
func joinState(version int, data []byte) []byte {
	return append(binary.AppendUvarint(make([]byte, 0, 1+len(data)), uint64(version)), data...)
}

// withinJSONBLimits reports whether valid JSON is certain to be accepted as jsonb.
func withinJSONBLimits(data []byte) bool {
	const maxDepth, maxDigits, maxExponentDigits = 500, 10_000, 3
	depth, digitsLeft := 0, maxDigits
	for i := 0; i < len(data); i++ {
		switch data[i] {
		case '"':
			if i = endOfString(data, i+1); i < 0 {
				return false
			}
		case '{', '[':
			depth++
		case '}', ']':
			depth--
		case ',':
			digitsLeft = maxDigits
		case 'e', 'E':
			digitsLeft = maxExponentDigits
		case '0', '1', '2', '3', '4', '5', '6', '7', '8', '9':
			digitsLeft--
		}
		if depth > maxDepth || digitsLeft < 0 {
			return false
		}
	}
	return true
}

// endOfString returns the index of the closing quote, or -1 if the string has NUL or an unpaired surrogate.
func endOfString(data []byte, i int) int {
	for ; data[i] != '"'; i++ {
		if data[i] != '\\' {
			continue
		}
		switch r := escapedRune(data[i:]); {
		case r == 0:
			return -1
		case utf16.IsSurrogate(r):
			if i += len(`\u0000`); utf16.DecodeRune(r, escapedRune(data[i:])) == utf8.RuneError {
				return -1
			}
		}
		i++
	}
	return i
}

// escapedRune returns the value of the \u escape at the start of data, or -1.
func escapedRune(data []byte) rune {
	if data[0] != '\\' || data[1] != 'u' {
		return -1
	}
	n, _ := strconv.ParseUint(string(data[2:6]), 16, 16) // valid JSON has four digits here
	return rune(n)
}
