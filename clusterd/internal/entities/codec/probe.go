package codec

import (
	"encoding/json"
	"reflect"
	"slices"
	"strings"
)

// The rules of encoding/json depend on the version of Go. This file tries them out, so that an option or a
// method that a schema does not know cannot silently change what is stored.

// probeTag verifies that encoding/json writes the declared field as f describes it. It then records in f
// whether the field can be omitted, and how its name is matched.
func probeTag(declared reflect.StructField, f *field) error {
	tag := declared.Tag.Get("json")
	if tag == "" {
		return nil
	}
	sample, text := standIn(declared.Type, f.quoted)
	probe := reflect.New(reflect.StructOf([]reflect.StructField{{Name: declared.Name, Type: sample.Type(), Tag: declared.Tag}}))
	value := probe.Elem().Field(0)
	object := func(name string) string { return `{"` + name + `":` + text + `}` }

	value.Set(sample)
	if data, _ := marshal(probe.Interface()); string(data) != object(f.name) {
		return refuse(f.path, "an option in the tag `json:%q` makes its encoding depend on the version of Go; "+
			"remove the option, and embed a struct in Go if its fields are stored flattened", tag)
	}
	value.SetZero()
	if data, _ := marshal(probe.Interface()); string(data) == "{}" {
		f.optional = true
	}
	f.exactCase = slices.ContainsFunc([]string{strings.ToLower(f.name), strings.ToUpper(f.name)}, func(name string) bool {
		value.SetZero()
		_ = json.Unmarshal([]byte(object(name)), probe.Interface()) // an error leaves the value zero
		return value.IsZero() && strings.EqualFold(name, f.name)
	})
	return nil
}

// standIn returns a value to which the same options apply as to t, and its encoding. A value of t would not
// do, because its marshalers may reject any value that this package makes up.
func standIn(t reflect.Type, quoted bool) (reflect.Value, string) {
	switch t = indirect(t); {
	case t.Kind() == reflect.Struct:
		return reflect.ValueOf(struct{ A int }{1}), `{"A":1}`
	case t.Kind() == reflect.Map, t == rawMessageType:
		return reflect.ValueOf(map[string]int{"A": 1}), `{"A":1}`
	case t.Kind() == reflect.Slice, t.Kind() == reflect.Array:
		return reflect.ValueOf([]int{1}), `[1]`
	case quoted:
		return reflect.ValueOf(1), `"1"`
	}
	return reflect.ValueOf(1), `1`
}

// probeZero verifies that encoding/json writes the zero value of a type as s describes it. It skips a value
// with known marshalers, which may not be ready to run while types are being declared.
func probeZero(s *schema, path string) error {
	if s.zeroCallsMarshaler() {
		return nil
	}
	if text := marshaledZero(s.typ); text != nil && !s.describesZero(text) {
		return refuse(path, "this version of Go unexpectedly encodes a zero %v as %.80s; give the type MarshalJSON and UnmarshalJSON methods", s.typ, text)
	}
	return nil
}

func (s *schema) zeroCallsMarshaler() bool {
	return s.marshals || s.typ.Kind() == reflect.Array && s.elem.zeroCallsMarshaler() ||
		slices.ContainsFunc(s.fields, func(f *field) bool { return !f.indirect && f.schema.zeroCallsMarshaler() })
}

// describesZero checks the outermost level of text.
func (s *schema) describesZero(text []byte) bool {
	switch s.typ.Kind() {
	case reflect.Struct:
		var members map[string]json.RawMessage
		err := json.Unmarshal(text, &members)
		for _, f := range s.fields {
			if members[f.name] == nil && !f.optional {
				return false
			}
			delete(members, f.name)
		}
		return err == nil && len(members) == 0
	case reflect.Array:
		return text[0] == '['
	}
	return isZeroJSON(text)
}
