// Package apijson converts between the types of entities and the JSON of an HTTP API, and describes them
// in JSON Schema. Unlike stored values, its input is untrusted: it refuses what encoding/json would
// silently drop or alter, and its errors name JSON fields instead of Go types.
package apijson

import (
	"bytes"
	"encoding/json"
	"reflect"
	"strings"
	"time"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/pando-go/pando/clusterd/internal/entities/codec"
)

var (
	timeType   = reflect.TypeFor[time.Time]()
	numberType = reflect.TypeFor[json.Number]()
)

// Type is the type of a request, a result or an event. It is safe for concurrent use.
type Type struct {
	goType  reflect.Type
	json    codec.JSONType
	message protoreflect.MessageDescriptor // nil unless the type is a protobuf message
	weights weights
	// maxEncoded is set by Within.
	maxEncoded int64
	// ignore is set by Ignoring.
	ignore func(name string) bool
}

// For returns an error unless entities support t.
func For(t reflect.Type) (Type, error) {
	structure, message, err := codec.Describe(t)
	if err != nil {
		return Type{}, err
	}
	return Type{goType: t, json: structure, message: message, weights: weigh(structure, message)}, nil
}

// Within returns a type that refuses a body without decoding it if its value is certain to be encoded in
// more than limit bytes.
func (t Type) Within(limit int64) Type {
	t.maxEncoded = limit
	return t
}

// Ignoring returns a type that discards the unknown fields for which ignore is true, at any depth. A protobuf
// message discards all of them. If ignore is nil, they are errors.
func (t Type) Ignoring(ignore func(name string) bool) Type {
	t.ignore = ignore
	return t
}

// HasField reports whether name stands for a top-level field in a body.
func (t Type) HasField(name string) bool {
	if t.message != nil {
		return t.message.Fields().ByJSONName(name) != nil || t.message.Fields().ByTextName(name) != nil
	}
	_, ok := indirect(t.json).Field(name)
	return ok
}

// ignores reports whether a top-level name is unknown and may be discarded.
func (t Type) ignores(name string) bool {
	return t.ignore != nil && t.ignore(name) && !t.HasField(name)
}

// IsEmpty reports whether the type is a struct or message without fields.
func (t Type) IsEmpty() bool {
	if t.message != nil {
		return t.message.Fields().Len() == 0
	}
	s := indirect(t.json)
	return s.Go.Kind() == reflect.Struct && !s.Custom && len(s.Fields()) == 0
}

// Decode stores a request body in v, which points to a zero value of the type.
func (t Type) Decode(body []byte, v any) *Error {
	body = bytes.TrimPrefix(body, []byte("\ufeff"))
	if t.IsEmpty() && len(bytes.TrimSpace(body)) == 0 {
		body = []byte("{}")
	}
	if err := checkSyntax(body); err != nil {
		return err
	}
	if t.message != nil {
		options := protojson.UnmarshalOptions{DiscardUnknown: t.ignore != nil}
		if err := options.Unmarshal(body, messageAt(reflect.ValueOf(v))); err != nil {
			return errorf("is not valid: %.200s", strings.TrimSpace(strings.TrimPrefix(err.Error(), "proto:")))
		}
		return nil
	}
	if err := newChecker(body, t.ignore).document(t.json, t.maxEncoded); err != nil {
		return err
	}
	if json.Unmarshal(body, v) != nil {
		return errorf("is not valid")
	}
	return nil
}

// Encode returns a value of the type as one line of JSON. A nil slice or map is encoded as an empty one,
// except inside another value.
func (t Type) Encode(value any) ([]byte, error) {
	v := reflect.New(reflect.TypeOf(value)) // marshalers may have pointer receivers
	v.Elem().Set(reflect.ValueOf(value))
	switch {
	case t.message != nil:
		data, err := protojson.MarshalOptions{EmitDefaultValues: true}.Marshal(messageAt(v))
		if err != nil {
			return nil, err
		}
		return json.Marshal(json.RawMessage(data)) // protojson varies its white space
	case t.json.Custom:
	case v.Elem().Kind() == reflect.Slice && v.Elem().IsNil():
		v.Elem().Set(reflect.MakeSlice(t.json.Go, 0, 0))
	case v.Elem().Kind() == reflect.Map && v.Elem().IsNil():
		v.Elem().Set(reflect.MakeMap(t.json.Go))
	}
	return json.Marshal(v.Interface())
}

// messageAt returns the message behind a *M or a **M, and allocates it if necessary.
func messageAt(v reflect.Value) proto.Message {
	if v.Elem().Kind() == reflect.Pointer {
		v = v.Elem()
		if v.IsNil() {
			v.Set(reflect.New(v.Type().Elem()))
		}
	}
	return v.Interface().(proto.Message)
}

func indirect(t codec.JSONType) codec.JSONType {
	if t.Go.Kind() == reflect.Pointer {
		return t.Elem()
	}
	return t
}

// isLeaf reports whether a type, which is not a pointer, has no visible fields or elements.
func isLeaf(t codec.JSONType) bool {
	switch t.Go.Kind() {
	case reflect.Struct, reflect.Map, reflect.Array:
		return t.Custom
	case reflect.Slice:
		return t.Custom || t.Go.Elem().Kind() == reflect.Uint8 && !t.Elem().Custom
	}
	return true
}

func isNullable(t codec.JSONType) bool {
	kind := t.Go.Kind()
	return !t.Custom && (kind == reflect.Pointer || kind == reflect.Slice || kind == reflect.Map)
}

// isQuoted reports whether the field has the "string" option, and a type to which it applies.
func isQuoted(f codec.JSONField) bool {
	switch indirect(f.Type).Go.Kind() {
	case reflect.Struct, reflect.Map, reflect.Array, reflect.Slice:
		return false
	}
	return f.Quoted
}
