package plainjson

import (
	"cmp"
	"encoding"
	"encoding/json"
	"reflect"
	"slices"
	"strings"
	"sync"
	"time"
)

// schema describes how encoding/json treats a type. The schemas of recursive types form cycles.
type schema struct {
	typ        reflect.Type
	isTime     bool
	isRef      bool
	elem       *schema           // element of a pointer, slice, array or map
	fields     []*field          // fields of a struct, including promoted ones
	byName     map[string]*field // the same fields by JSON name
	emptySlice reflect.Value     // a slice of this type that is not nil, and has no capacity

	// members has the fields, with each embedded struct or pointer ahead of those that it promotes.
	members []*field

	isLink       bool // it is a map, or a pointer to a type with a size
	isTarget     bool // a link within the root type points to this type
	holdsLinks   bool // it is a link, or leads to one
	holdsTargets bool // it leads to a field or element whose type is a target

	slotBytes, separateBytes int64 // of an entry of a map; see [entryBytes]

	textKeys    bool // it is a map whose keys have UnmarshalText
	custom      bool // [Append] and [Unmarshal] leave its values to encoding/json
	opaque      bool // [decodePlain] leaves its values to encoding/json
	holdsOpaque bool // it is opaque, or has opaque parts or fields with the "string" option
}

// field is a struct field that appears in JSON.
type field struct {
	schema   *schema
	index    []int
	position int    // index in the fields of its struct's schema
	name     string // in JSON
	key      string // name as a JSON string, and a colon

	quoted, omitEmpty, omitZero bool // the options of its tag

	stringified bool // the option "string" applies to its type
	hasIsZero   bool // the option "omitzero" calls a method

	embedded bool // it is only a member of its struct's schema, and its name is its path in Go
	promotes int  // the number of members behind it that it contains
}

var (
	timeType      = reflect.TypeFor[time.Time]()
	stringMapType = reflect.TypeFor[map[string]string]()

	schemas sync.Map // by reflect.Type
)

func schemaOf(t reflect.Type) *schema {
	s, ok := schemas.Load(t)
	if !ok {
		s, _ = schemas.LoadOrStore(t, newSchema(t))
	}
	return s.(*schema)
}

func newSchema(t reflect.Type) *schema {
	if CheckState(t) != nil { // the builder knows no hidden fields, clashing names or interfaces
		return &schema{typ: t, custom: true, opaque: true, holdsOpaque: true}
	}
	b := schemaBuilder{schemas: map[reflect.Type]*schema{}}
	s := b.build(t)
	b.markOpaque()
	b.markLinks()
	return s
}

// schemaBuilder builds the schemas of a type that has passed CheckState, and of its parts.
type schemaBuilder struct{ schemas map[reflect.Type]*schema }

func (b *schemaBuilder) build(t reflect.Type) *schema {
	if s := b.schemas[t]; s != nil {
		return s
	}
	s := &schema{typ: t, isTime: t == timeType, isRef: isActorType(t, "refData")}
	b.schemas[t] = s
	switch kind := t.Kind(); {
	case s.isTime, s.isRef:
	case hasMethods(t):
		s.custom = true
	case kind == reflect.Struct:
		s.byName = map[string]*field{}
		b.addFields(s, t, nil, "")
	case kind == reflect.Map:
		s.elem, s.opaque = b.build(t.Elem()), hasMethods(t.Key())
		s.textKeys = reflect.PointerTo(t.Key()).Implements(reflect.TypeFor[encoding.TextUnmarshaler]())
		s.slotBytes, s.separateBytes = entryBytes(t)
	case kind == reflect.Slice:
		s.elem, s.emptySlice = b.build(t.Elem()), reflect.MakeSlice(t, 0, 0)
		s.custom = hasMethods(t.Elem()) && t.Elem() != timeType // in one call, which also decides about base64
		return s
	case kind == reflect.Pointer, kind == reflect.Array:
		s.elem = b.build(t.Elem())
	}
	s.opaque = s.opaque || s.custom
	return s
}

// hasMethods reports whether the type encodes or decodes itself.
func hasMethods(t reflect.Type) bool {
	return t == numberType || Calls(t, jsonMarshaler) || Calls(t, jsonUnmarshaler) || Calls(t, textMarshaler) || Calls(t, textUnmarshaler)
}

// addFields adds the fields of the struct t to s. If t is embedded, index and path lead to it from s.
func (b *schemaBuilder) addFields(s *schema, t reflect.Type, index []int, path string) {
	for declared := range t.Fields() {
		tag, inner := declared.Tag.Get("json"), declared.Type
		if tag == "-" || !declared.IsExported() && !declared.Anonymous {
			continue
		}
		if inner.Kind() == reflect.Pointer && inner.Name() == "" {
			inner = inner.Elem()
		}
		name, options, _ := strings.Cut(tag, ",")
		f := &field{index: slices.Concat(index, declared.Index), position: len(s.fields)}
		known := f.setOptions(options)
		flattened := declared.Anonymous && name == "" && inner.Kind() == reflect.Struct
		f.stringified = f.quoted && isScalar(inner)
		if !known || f.stringified && hasMethods(inner) || flattened && hasMethods(inner) {
			s.custom = true // the meaning depends on the version of Go
		}
		s.members = append(s.members, f)
		if flattened {
			f.embedded, f.name, f.schema = true, path+declared.Name, b.build(declared.Type)
			f.key = `^"` + f.name + `":`
			before := len(s.members)
			b.addFields(s, inner, f.index, f.name+".")
			f.promotes = len(s.members) - before
			continue
		}
		name = cmp.Or(name, declared.Name)
		quotedName, _ := json.Marshal(name)
		f.name, f.key, f.schema = name, string(quotedName)+":", b.build(declared.Type)
		f.hasIsZero = reflect.PointerTo(inner).Implements(reflect.TypeFor[zeroer]())
		s.fields, s.byName[name] = append(s.fields, f), f
	}
}

// setOptions reports whether it knows the meaning of all options of a tag.
func (f *field) setOptions(options string) bool {
	if options == "" {
		return true
	}
	for option := range strings.SplitSeq(options, ",") {
		switch option {
		case "string":
			f.quoted = true
		case "omitempty":
			f.omitEmpty = true
		case "omitzero":
			f.omitZero = true
		case "embed", "case", "format":
			return false
		default: // encoding/json ignores other words, such as inline
			if option == "" || strings.ContainsFunc(option, func(r rune) bool { return r < 'a' || r > 'z' }) {
				return false
			}
		}
	}
	return true
}

func isScalar(t reflect.Type) bool { return t.Kind() <= reflect.Float64 || t.Kind() == reflect.String }

// markOpaque completes the fields opaque and holdsOpaque. It repeats until nothing changes, because types can
// be recursive.
func (b *schemaBuilder) markOpaque() {
	for changed := true; changed; {
		changed = false
		for _, s := range b.schemas { // order: the result is the same
			if s.holdsOpaque {
				continue
			}
			if s.elem != nil && s.elem.holdsOpaque {
				// json.Unmarshal replaces the values of a map instead of merging into them.
				s.opaque = s.typ.Kind() == reflect.Map
				s.holdsOpaque = true
			}
			for _, f := range s.fields {
				s.holdsOpaque = s.holdsOpaque || f.quoted || f.schema.holdsOpaque
			}
			s.holdsOpaque = s.holdsOpaque || s.opaque
			changed = changed || s.holdsOpaque
		}
	}
}

// markLinks completes the fields about links and targets. It repeats like markOpaque.
func (b *schemaBuilder) markLinks() {
	for changed := true; changed; {
		changed = false
		mark := func(flag *bool, value bool) { *flag, changed = *flag || value, changed || value && !*flag }
		for _, s := range b.schemas { // order: the result is the same
			kind := s.typ.Kind()
			s.isLink = kind == reflect.Map || kind == reflect.Pointer && s.typ.Elem().Size() > 0
			mark(&s.holdsLinks, s.isLink)
			inner := func(part *schema) {
				mark(&s.holdsLinks, part.holdsLinks)
				mark(&s.holdsTargets, part.holdsTargets || part.isTarget && !s.isLink)
			}
			if s.elem != nil && (kind != reflect.Slice || s.isList()) {
				mark(&s.elem.isTarget, s.isLink && kind == reflect.Pointer)
				inner(s.elem)
			}
			for _, f := range s.members {
				if !s.custom {
					inner(f.schema)
				}
			}
		}
	}
}

// isList reports whether the type is a slice without methods of its own, and not of bytes.
func (s *schema) isList() bool {
	return s.elem != nil && s.typ.Kind() == reflect.Slice && s.elem.typ.Kind() != reflect.Uint8
}

// isAllOpaque reports whether the type is opaque, or only points to or lists opaque values.
func (s *schema) isAllOpaque() bool {
	if s.elem != nil && s.typ.Kind() == reflect.Pointer {
		s = s.elem
	}
	return s.opaque || s.elem != nil && s.elem.opaque
}
