package topics

import (
	"reflect"
	"sync"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/actor/plainjson"
)

// SizeOf estimates the memory that a queued message takes, in bytes.
func SizeOf(m any) int64 {
	const slot, unknown = 16, 256
	switch m := m.(type) {
	case proto.Message:
		return slot + int64(proto.Size(m))
	case []byte:
		return slot + int64(len(m))
	case string:
		return slot + int64(len(m))
	}
	v := reflect.ValueOf(m)
	if !v.IsValid() {
		return unknown
	}
	layout := layoutOf(v.Type())
	if layout == nil {
		return unknown // it may refer to memory that other goroutines change
	}
	s := sizer{bytes: slot + layout.size, steps: 1 << 16}
	s.addReferenced(v, layout)
	return s.bytes
}

// layout is what SizeOf needs to know of a type.
type layout struct {
	size      int64
	flat      bool    // its values refer to nothing that JSON encodes
	key, elem *layout // nil unless the kind has them
	fields    []field // those of a struct that are not flat
}

type field struct {
	index int
	*layout
}

// layouts caches layoutOf by reflect.Type.
var layouts sync.Map

// layoutOf returns nil unless the values of t are nothing but what JSON would encode.
func layoutOf(t reflect.Type) *layout {
	if l, ok := layouts.Load(t); ok {
		return l.(*layout)
	}
	var l *layout
	if plainjson.CheckType(t, true) == nil {
		l = newLayout(t, map[reflect.Type]*layout{})
	}
	layouts.Store(t, l)
	return l
}

// newLayout looks in begun first, because a type may refer to itself.
func newLayout(t reflect.Type, begun map[reflect.Type]*layout) *layout {
	if l := begun[t]; l != nil {
		return l
	}
	l := &layout{size: int64(t.Size())}
	begun[t] = l
	switch t.Kind() {
	case reflect.String:
	case reflect.Pointer, reflect.Slice, reflect.Array:
		l.elem = newLayout(t.Elem(), begun)
	case reflect.Map:
		l.key, l.elem = newLayout(t.Key(), begun), newLayout(t.Elem(), begun)
	case reflect.Struct:
		for f := range t.Fields() {
			if (f.IsExported() || f.Anonymous) && f.Tag.Get("json") != "-" {
				if of := newLayout(f.Type, begun); !of.flat {
					l.fields = append(l.fields, field{f.Index[0], of})
				}
			}
		}
		l.flat = l.fields == nil
	default:
		l.flat = true
	}
	return l
}

// sizer adds up the memory of a value.
type sizer struct {
	bytes int64
	steps int // how many more values it visits; this also ends a cycle
}

// addReferenced adds the memory that v refers to.
func (s *sizer) addReferenced(v reflect.Value, l *layout) {
	if s.steps--; s.steps < 0 {
		return
	}
	switch v.Kind() {
	case reflect.String:
		s.bytes += int64(v.Len())
	case reflect.Pointer:
		if !v.IsNil() {
			s.bytes += l.elem.size
			s.addReferenced(v.Elem(), l.elem)
		}
	case reflect.Slice:
		s.bytes += int64(v.Len()) * l.elem.size
		fallthrough
	case reflect.Array:
		for i := 0; i < v.Len() && s.steps > 0 && !l.elem.flat; i++ {
			s.addReferenced(v.Index(i), l.elem)
		}
	case reflect.Map:
		s.bytes += int64(v.Len()) * (l.key.size + l.elem.size)
		for entry := v.MapRange(); s.steps > 0 && entry.Next(); { // order: it is an estimate
			s.addReferenced(entry.Key(), l.key)
			s.addReferenced(entry.Value(), l.elem)
		}
	case reflect.Struct:
		for _, f := range l.fields {
			s.addReferenced(v.Field(f.index), f.layout)
		}
	}
}
