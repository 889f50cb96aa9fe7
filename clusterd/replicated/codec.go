package replicated

import (
	"encoding"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/actor"
)

// encode returns a value as it travels: protobuf messages in their wire form, text and
// bytes as they are, all else as JSON.
func encode[V any](v V) (string, error) {
	var zero V // readers know V alone, not what is in an interface
	switch any(zero).(type) {
	case string:
		return any(v).(string), nil
	case []byte:
		return string(any(v).([]byte)), nil
	case proto.Message:
		b, err := proto.MarshalOptions{Deterministic: true}.Marshal(any(v).(proto.Message))
		return string(b), err
	}
	b, err := json.Marshal(v)
	if err != nil {
		return "", err
	}
	switch t := unencodedType(reflect.ValueOf(v)); {
	case t == refDataType:
		return "", errors.New("cannot store an actor.Ref, because it does not outlive its actor")
	case t != nil:
		return "", fmt.Errorf("cannot encode %v: it has no exported fields and no MarshalJSON method with a value receiver", t)
	}
	_, err = decode[V](string(b)) // what nobody could read is refused here, not missing there
	return string(b), err
}

var refDataType = reflect.TypeOf(actor.Ref[struct{}]{}.RefData)

// unencodedType returns the type of a non-zero struct in v of which JSON encodes no field, or that is the
// content of a ref, or nil. The recursion ends because v was marshalled, and so has no cycle.
func unencodedType(v reflect.Value) reflect.Type {
	if v.IsValid() && v.Type() == refDataType && !v.IsZero() {
		return refDataType
	}
	if !v.IsValid() || !mayHoldStruct(v.Type()) || hasMarshaler(v.Type()) || v.CanAddr() && hasMarshaler(reflect.PointerTo(v.Type())) {
		return nil
	}
	switch v.Kind() {
	case reflect.Pointer, reflect.Interface:
		if !v.IsNil() {
			return unencodedType(v.Elem())
		}
	case reflect.Slice, reflect.Array:
		for i := 0; mayHoldStruct(v.Type().Elem()) && i < v.Len(); i++ {
			if t := unencodedType(v.Index(i)); t != nil {
				return t
			}
		}
	case reflect.Map:
		for _, e := range v.Seq2() { // order: any of them will do
			if t := unencodedType(e); t != nil {
				return t
			}
		}
	case reflect.Struct:
		if t, kept := unencodedField(v); t != nil || kept || v.IsZero() {
			return t
		}
		return v.Type()
	}
	return nil
}

// unencodedField applies unencodedType to a struct's fields, and reports whether JSON encodes any
// field.
func unencodedField(v reflect.Value) (t reflect.Type, kept bool) {
	for i := 0; t == nil && i < v.NumField(); i++ {
		switch f := v.Type().Field(i); {
		case f.Anonymous && f.Type.Kind() == reflect.Struct:
			of := false
			t, of = unencodedField(v.Field(i))
			kept = kept || of
		case f.IsExported():
			kept = true
			if f.Tag.Get("json") != "-" {
				t = unencodedType(v.Field(i))
			}
		}
	}
	return t, kept
}

func mayHoldStruct(t reflect.Type) bool {
	switch t.Kind() {
	case reflect.Pointer, reflect.Interface, reflect.Slice, reflect.Array, reflect.Map, reflect.Struct:
		return true
	}
	return false
}

func hasMarshaler(t reflect.Type) bool {
	return t.Implements(reflect.TypeFor[json.Marshaler]()) || t.Implements(reflect.TypeFor[encoding.TextMarshaler]())
}

// decode is the inverse of encode.
func decode[V any](text string) (v V, err error) {
	switch to := any(&v).(type) {
	case *string:
		*to = text
		return v, nil
	case *[]byte:
		*to = []byte(text)
		return v, nil
	}
	if m, ok := any(v).(proto.Message); ok {
		m = m.ProtoReflect().New().Interface()
		err = proto.Unmarshal([]byte(text), m)
		v, ok = m.(V)
		if !ok && err == nil {
			err = fmt.Errorf("value has type %T, want %T", m, v)
		}
		return v, err
	}
	return v, json.Unmarshal([]byte(text), &v)
}
