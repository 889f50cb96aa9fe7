package codec

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"unicode"
)

// schema describes how encoding/json treats a type. The schemas of recursive
// types form cycles.
type schema struct {
	typ        reflect.Type
	marshals   bool              // the type encodes itself; elem and fields are unset
	unmarshals bool              // the type decodes itself
	elem       *schema           // element of a pointer, slice, array or map
	fields     []*field          // fields of a struct, including promoted ones
	byName     map[string]*field // the same fields by JSON name
}

// field is a struct field that appears in JSON.
type field struct {
	name      string // JSON name
	path      string // Go path, for error messages
	index     []int
	quoted    bool // has the "string" option
	optional  bool // the encoder may omit it
	exactCase bool // the decoder matches its name case-sensitively
	indirect  bool // it is promoted through an embedded pointer
	schema    *schema
}

func (s *schema) id() structID { return structID{goType: s.typ} }

// structure returns the schema behind a pointer, or nil if its values cannot have unknown fields.
func (s *schema) structure() *schema {
	if s.typ.Kind() == reflect.Pointer {
		s = s.elem
	}
	scalar := func(s *schema) bool { return s.unmarshals || s.elem == nil && s.byName == nil }
	if scalar(s) || s.elem != nil && scalar(s.elem) && s.typ.Kind() != reflect.Array {
		return nil
	}
	return s
}

// holds reports whether a slice or an array has room for an index. The decoder drops other elements.
func (s *schema) holds(index int) bool { return s.typ.Kind() != reflect.Array || index < s.typ.Len() }

// lookup returns the field that encoding/json decodes name into, or nil.
func (s *schema) lookup(name []byte) *field {
	if f := s.byName[string(name)]; f != nil {
		return f
	}
	for _, f := range s.fields {
		if !f.exactCase && strings.EqualFold(f.name, string(name)) {
			return f
		}
	}
	return nil
}

// usage is a type in a particular position. The position matters because
// encoding/json skips pointer methods of unaddressable values, as in maps.
type usage struct {
	typ         reflect.Type
	addressable bool
}

// schemaBuilder builds schemas and refuses types that would lose data.
type schemaBuilder map[usage]*schema

func (b schemaBuilder) build(u usage, path string) (*schema, error) {
	if s := b[u]; s != nil {
		return s, nil
	}
	t := u.typ
	s := &schema{
		typ:        t,
		marshals:   usesJSONMethod(t, jsonMarshaler) || has(t, textMarshaler),
		unmarshals: usesJSONMethod(t, jsonUnmarshaler) || has(t, textUnmarshaler),
	}
	b[u] = s
	err := checkMarshalers(u, path)
	if err != nil || s.marshals {
		return s, err
	}
	switch t.Kind() {
	case reflect.Struct:
		s.byName = make(map[string]*field)
		err = b.addFields(s, u, path, nil, nil)
	case reflect.Pointer:
		if t.Elem().Kind() == reflect.Pointer {
			return nil, refuse(path, "JSON cannot represent a pointer to a pointer")
		}
		s.elem, err = b.build(usage{t.Elem(), true}, path)
		if err == nil && t.Name() != "" && s.elem.unmarshals {
			err = refuse(path, "a named pointer type hides the unmarshaler of %v", t.Elem())
		}
	case reflect.Slice:
		s.elem, err = b.build(usage{t.Elem(), true}, path+"[]")
	case reflect.Array:
		s.elem, err = b.build(usage{t.Elem(), u.addressable}, path+"[]")
	case reflect.Map:
		if err = checkKey(t.Key(), path); err == nil {
			s.elem, err = b.build(usage{t.Elem(), false}, path+"[]")
		}
	case reflect.Interface:
		err = refuse(path, "an interface loses its concrete type; use a concrete type or json.RawMessage")
	case reflect.Func, reflect.Chan, reflect.Complex64, reflect.Complex128, reflect.UnsafePointer:
		err = refuse(path, "JSON cannot represent %v", t)
	}
	return s, err
}

// addFields adds the fields of the struct u to s. If u is embedded, index leads
// to it from s, through the struct types in outer.
func (b schemaBuilder) addFields(s *schema, u usage, path string, index []int, outer []reflect.Type) error {
	if isMessage(u.typ) {
		return refuse(path, "a protobuf message cannot be part of a JSON value; use a message or a plain struct throughout")
	}
	if slices.Contains(outer, u.typ) {
		return refuse(path, "the struct embeds itself; give the field a name")
	}
	for f := range u.typ.Fields() {
		if ignored(f) {
			continue
		}
		path, index := path+"."+f.Name, slices.Concat(index, f.Index)
		name, options, _ := strings.Cut(f.Tag.Get("json"), ",")
		pointer := f.Type.Kind() == reflect.Pointer
		flattened := f.Anonymous && name == "" && indirect(f.Type).Kind() == reflect.Struct
		var err error
		switch {
		case !f.IsExported() && (!flattened || pointer):
			err = refuse(path, "the field is unexported; export it or tag it `json:\"-\"`")
		case strings.ContainsFunc(name, invalidInName):
			err = refuse(path, "%q is not a valid JSON field name", name)
		case flattened:
			first := len(s.fields)
			err = b.addFields(s, usage{indirect(f.Type), u.addressable || pointer}, path, index, append(outer, u.typ))
			for _, promoted := range s.fields[first:] {
				promoted.optional = promoted.optional || pointer
				promoted.indirect = promoted.indirect || pointer
			}
		default:
			options := strings.Split(options, ",")
			err = b.addField(s, f, u.addressable, &field{
				name:     cmp.Or(name, f.Name),
				path:     path,
				index:    index,
				quoted:   slices.Contains(options, "string"),
				optional: slices.Contains(options, "omitempty") || slices.Contains(options, "omitzero"),
			})
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (b schemaBuilder) addField(s *schema, declared reflect.StructField, addressable bool, f *field) (err error) {
	if other := s.lookup([]byte(f.name)); other != nil {
		return refuse(f.path, "its JSON name %q clashes with %s", f.name, other.path)
	}
	if err := cmp.Or(probeTag(declared, f), probeQuoted(declared, f)); err != nil {
		return err
	}
	s.fields = append(s.fields, f)
	s.byName[f.name] = f
	f.schema, err = b.build(usage{declared.Type, addressable}, f.path)
	return err
}

// ignored reports whether f is omitted on purpose or cannot hold data.
func ignored(f reflect.StructField) bool {
	return f.Tag.Get("json") == "-" || f.Name == "_" || !f.IsExported() && !f.Anonymous && f.Type.Size() == 0
}

// invalidInName reports whether r makes encoding/json ignore the name in a tag.
func invalidInName(r rune) bool {
	if r > unicode.MaxASCII {
		return !unicode.IsLetter(r) && !unicode.IsDigit(r)
	}
	return unicode.IsControl(r) || strings.ContainsRune("\"'`\\", r)
}

func refuse(path, reason string, args ...any) error {
	return fmt.Errorf("cannot store %s: %s", path, fmt.Sprintf(reason, args...))
}
