package codec

import (
	"bytes"
	"encoding"
	"errors"
	"reflect"
	"strconv"
	"unicode/utf16"
	"unicode/utf8"
)

var (
	errNUL  = errors.New("string contains NUL; use []byte for binary data")
	errUTF8 = errors.New("string is not valid UTF-8; use []byte for binary data")
)

// checkText verifies that data, the JSON encoding of v, represents v's strings
// exactly and contains no characters that PostgreSQL's jsonb refuses.
func checkText(data []byte, s *schema, v reflect.Value) error {
	// The encoder replaces invalid bytes with U+FFFD. That character is also
	// legitimate, so only the original value can tell the two cases apart.
	suspect := bytes.Contains(data, []byte(`\ufffd`)) || bytes.Contains(data, []byte("\ufffd"))
	if !utf8.Valid(data) || suspect && !validStrings(s, v) {
		return errUTF8
	}
	return checkEscapes(data)
}

// checkEscapes refuses NUL and unpaired surrogates in valid JSON.
func checkEscapes(data []byte) error {
	for {
		i := bytes.IndexByte(data, '\\')
		if i < 0 {
			return nil
		}
		data = data[i:]
		switch r := escapedRune(data); {
		case r == 0:
			return errNUL
		case utf16.IsSurrogate(r):
			data = data[len(`\u0000`):]
			if utf16.DecodeRune(r, escapedRune(data)) == utf8.RuneError {
				return errUTF8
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

// validStrings reports whether all encoded strings in v are valid UTF-8.
func validStrings(s *schema, v reflect.Value) bool {
	if s.marshals {
		return has(s.typ, jsonMarshaler) || validMarshaledText(v)
	}
	switch v.Kind() {
	case reflect.String:
		return utf8.ValidString(v.String())
	case reflect.Pointer:
		return v.IsNil() || validStrings(s.elem, v.Elem())
	case reflect.Slice, reflect.Array, reflect.Map:
		for key, elem := range v.Seq2() {
			if !validKey(key) || !validStrings(s.elem, elem) {
				return false
			}
		}
	case reflect.Struct:
		for _, f := range s.fields {
			// An error means that the field is behind a nil embedded pointer.
			if elem, err := v.FieldByIndexErr(f.index); err == nil && !validStrings(f.schema, elem) {
				return false
			}
		}
	}
	return true
}

func validKey(key reflect.Value) bool {
	if key.Kind() == reflect.String {
		return utf8.ValidString(key.String())
	}
	return validMarshaledText(key)
}

func validMarshaledText(v reflect.Value) bool {
	if v.CanAddr() {
		v = v.Addr()
	}
	m, ok := reflect.TypeAssert[encoding.TextMarshaler](v)
	if !ok {
		return true
	}
	text, _ := m.MarshalText() // the encoder has already reported any error
	return utf8.Valid(text)
}
