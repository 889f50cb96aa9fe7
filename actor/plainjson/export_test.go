package plainjson

import "reflect"

// Tests that use refs are outside the package, because package actor imports it.

const ShallowDepth, MaxDepth = shallowDepth, maxDepth

var ErrTooDeep, IsEmpty = errTooDeep, isEmpty

// Paths says which parts of a type are left to encoding/json; see [schema].
type Paths struct{ Custom, Opaque, HoldsOpaque, AllOpaque bool }

func PathsOf(t reflect.Type) Paths {
	s := schemaOf(t)
	return Paths{s.custom, s.opaque, s.holdsOpaque, s.isAllOpaque()}
}

// GivesUp reports whether the decoder leaves the whole document to encoding/json, although it has plain parts.
func GivesUp(t reflect.Type, data []byte) bool {
	s := schemaOf(t)
	_, ok := decodePlain(data, s, reflect.New(t).Elem())
	return !ok && !s.isAllOpaque()
}

// DecodeShallow decodes up to ShallowDepth, and returns how many bytes it has read.
func DecodeShallow(t reflect.Type, data []byte) (read int, ok bool) {
	d := decoder{data: data, budget: newBudget(len(data)), maxDepth: shallowDepth}
	ok = d.value(schemaOf(t), reflect.New(t).Elem(), 0)
	return d.pos, ok
}
