package codec

import (
	"maps"
	"reflect"
	"time"
)

// CanCopy reports whether [Codec.Copy] supports T. It does not if an unmarshaler in T may create references, which
// can be shared, cyclic or unexported. Nor does it support protobuf, whose decoder is about as fast as a copy.
func (c *Codec) CanCopy() bool { return c.Check() == nil && c.canCopy }

// Copy sets *to to what decoding the same data again would give, at a fraction of the cost. *from must have been
// decoded, and not changed since. The two values share nothing that can be modified. It requires [Codec.CanCopy].
func (c *Codec) Copy(to, from any) {
	v, original := reflect.ValueOf(to).Elem(), reflect.ValueOf(from).Elem()
	v.Set(original)
	c.references.unshare(v, original)
}

// references locates the pointers, slices and maps in the decoded values of a type. It is nil if there are none,
// so that an assignment copies them. Those of recursive types form cycles.
type references struct {
	elem   *references   // of a pointer, slice, array or map
	fields []*references // of a struct, by index
}

// unshare turns v from a shallow copy of original into a deep one.
func (r *references) unshare(v, original reflect.Value) {
	switch kind := v.Kind(); {
	case r == nil:
	case kind == reflect.Struct:
		for i, field := range r.fields {
			if field != nil {
				field.unshare(v.Field(i), original.Field(i))
			}
		}
	case kind == reflect.Array:
		r.unshareElements(v, original)
	case v.IsNil():
	case kind == reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		v.Elem().Set(original.Elem())
		r.elem.unshare(v.Elem(), original.Elem())
	case kind == reflect.Slice:
		v.SetLen(0)
		v.SetCap(0) // unlike SetZero, this keeps an empty slice from becoming nil
		v.Grow(original.Len())
		v.SetLen(original.Len())
		reflect.Copy(v, original)
		r.unshareElements(v, original)
	default:
		v.Set(r.copyMap(original))
	}
}

func (r *references) unshareElements(v, original reflect.Value) {
	for i := 0; r.elem != nil && i < v.Len(); i++ {
		r.elem.unshare(v.Index(i), original.Index(i))
	}
}

func (r *references) copyMap(original reflect.Value) reflect.Value {
	if m, ok := reflect.TypeAssert[map[string]string](original); ok { // the most common type needs no reflection
		return reflect.ValueOf(maps.Clone(m))
	}
	t := original.Type()
	copied := reflect.MakeMapWithSize(t, original.Len())
	key, elem, originalElem := reflect.New(t.Key()).Elem(), reflect.New(t.Elem()).Elem(), reflect.New(t.Elem()).Elem()
	for entry := original.MapRange(); entry.Next(); {
		key.SetIterKey(entry)
		originalElem.SetIterValue(entry)
		elem.Set(originalElem)
		r.elem.unshare(elem, originalElem)
		copied.SetMapIndex(key, elem)
	}
	return copied
}

// referencesOf returns the references in a type that is stored as JSON, or false if they cannot be copied.
func referencesOf(t reflect.Type) (*references, bool) {
	b := referencesBuilder{built: map[reflect.Type]*references{}}
	r := b.build(t)
	return r, !b.unsupported
}

type referencesBuilder struct {
	built       map[reflect.Type]*references
	unsupported bool
}

func (b *referencesBuilder) build(t reflect.Type) *references {
	if r := b.built[t]; r != nil || isFlat(t) {
		return r
	}
	r := new(references)
	b.built[t] = r
	unmarshals := usesJSONMethod(t, jsonUnmarshaler) || has(t, textUnmarshaler)
	switch kind := t.Kind(); {
	case unmarshals && t != rawMessageType, kind == reflect.Map && !isFlat(t.Key()):
		b.unsupported = true
	case kind == reflect.Struct:
		r.fields = b.buildFields(t)
	case kind == reflect.Pointer, kind == reflect.Slice, kind == reflect.Array, kind == reflect.Map:
		r.elem = b.build(t.Elem())
	default:
		b.unsupported = true
	}
	return r
}

func (b *referencesBuilder) buildFields(t reflect.Type) []*references {
	fields := make([]*references, t.NumField())
	for i := range fields {
		switch f := t.Field(i); {
		case f.Tag.Get("json") == "-", isFlat(f.Type): // the former is zero after decoding
		case f.IsExported(), f.Anonymous && f.Type.Kind() == reflect.Struct:
			fields[i] = b.build(f.Type)
		default:
			b.unsupported = true
		}
	}
	return fields
}

// isFlat reports whether the values of a type refer to nothing that can be modified.
func isFlat(t reflect.Type) bool {
	switch t.Kind() {
	case reflect.Array:
		return isFlat(t.Elem())
	case reflect.Struct:
		for f := range t.Fields() {
			if !isFlat(f.Type) {
				return t == reflect.TypeFor[time.Time]()
			}
		}
		return true
	}
	return isScalar(t)
}
