// Package jsonb checks JSON against the limits of PostgreSQL's type jsonb.
package jsonb

import (
	"bytes"
	"encoding/json"
	"errors"
	"strconv"
	"unicode/utf16"
	"unicode/utf8"
)

// Errors for strings that jsonb refuses.
var (
	ErrNUL  = errors.New("string contains NUL; use []byte for binary data")
	ErrUTF8 = errors.New("string is not valid UTF-8; use []byte for binary data")
)

// Accepts reports whether data is certain to be accepted as jsonb.
func Accepts(data []byte) bool {
	return json.Valid(data) && utf8.Valid(data) && CheckEscapes(data) == nil && withinLimits(data)
}

// CheckEscapes refuses NUL and unpaired surrogates in valid JSON.
func CheckEscapes(data []byte) error {
	for {
		i := bytes.IndexByte(data, '\\')
		if i < 0 {
			return nil
		}
		data = data[i:]
		switch r := escapedRune(data); {
		case r == 0:
			return ErrNUL
		case utf16.IsSurrogate(r):
			data = data[len(`\u0000`):]
			if utf16.DecodeRune(r, escapedRune(data)) == utf8.RuneError {
				return ErrUTF8
			}
		}
		data = data[2:]
	}
}

// escapedRune returns the value of the \u escape at the start of data, or -1.
func escapedRune(data []byte) rune {
	if !bytes.HasPrefix(data, []byte(`\u`)) {
		return -1
	}
	n, _ := strconv.ParseUint(string(data[2:6]), 16, 16) // valid JSON has four digits here
	return rune(n)
}

// withinLimits checks the nesting and the numbers of valid JSON, with a margin.
func withinLimits(data []byte) bool {
	const maxDepth, maxDigits, maxExponentDigits = 500, 10_000, 3
	depth, digitsLeft := 0, maxDigits
	for i := 0; i < len(data); i++ {
		switch data[i] {
		case '"':
			for i++; data[i] != '"'; i++ {
				if data[i] == '\\' {
					i++
				}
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
