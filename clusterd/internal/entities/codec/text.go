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
	if !utf8.Valid(data) || suspect && !validStrings(s, v) {
		return jsonb.ErrUTF8
	}
	return jsonb.CheckEscapes(data)
}

// validStrings reports whether all encoded strings in v are valid UTF-8.
func validStrings(s *schema, v reflect.Value) bool {
	if s.marshals {
		return usesJSONMethod(s.typ, jsonMarshaler) || validMarshaledText(v)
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
