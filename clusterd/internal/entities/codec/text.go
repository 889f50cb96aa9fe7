package codec

import (
	"bytes"
	"encoding"
	"reflect"
	"unicode/utf8"

	"github.com/pando-go/pando/clusterd/internal/entities/jsonb"
)

// checkText verifies that data, the JSON encoding of v, represents v's strings
// exactly and contains no characters that PostgreSQL's jsonb refuses.
func checkText(data []byte, s *schema, v reflect.Value) error {
	// The encoder replaces invalid bytes with U+FFFD. That character is also
	// legitimate, so only the original value can tell the two cases apart.
	suspect := bytes.Contains(data, []byte(`\ufffd`)) || bytes.Contains(data, []byte("\ufffd"))
	if !utf8.Valid(data) || suspect && !allLeaves(s, v, validText) {
		return jsonb.ErrUTF8
	}
	return jsonb.CheckEscapes(data)
}

// allLeaves reports whether f returns true for each encoded scalar in v, each value with a marshaler, and each key
// of a map. It passes no schema for a key.
func allLeaves(s *schema, v reflect.Value, f func(*schema, reflect.Value) bool) bool {
	switch kind := v.Kind(); {
	case s.elem == nil && s.byName == nil:
		return f(s, v)
	case kind == reflect.Pointer:
		return v.IsNil() || allLeaves(s.elem, v.Elem(), f)
	case kind == reflect.Struct:
		for _, field := range s.fields {
			// An error means that the field is behind a nil embedded pointer.
			if elem, err := v.FieldByIndexErr(field.index); err == nil && !allLeaves(field.schema, elem, f) {
				return false
			}
		}
	default:
		for key, elem := range v.Seq2() {
			if kind == reflect.Map && !f(nil, key) || !allLeaves(s.elem, elem, f) {
				return false
			}
		}
	}
	return true
}

// validText reports whether the encoder has got valid UTF-8 from a leaf.
func validText(s *schema, v reflect.Value) bool {
	switch {
	case s != nil && s.marshals:
		return usesJSONMethod(s.typ, jsonMarshaler) || validMarshaledText(v)
	case v.Kind() == reflect.String:
		return utf8.ValidString(v.String())
	}
	return s != nil || validMarshaledText(v)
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
