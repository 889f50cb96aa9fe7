package apijson

import (
	"bytes"
	"reflect"
	"strings"

	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/pando-go/pando/clusterd/internal/entities/codec"
)

// These factors estimate the memory that a request takes while it is decoded, encoded for its call,
// fingerprinted, and decoded again by its handler.
const (
	textCopies   = 6
	valueCopies  = 3
	minValueCost = 96  // for an element of a slice, a map or a protobuf list
	mapCost      = 400 // for a small map
)

// weights holds the highest cost that one object, and one other value, can have in a request of some type.
// It depends on the type and not on the text, because "{}" can stand for a large struct.
type weights struct{ object, value int64 }

// Cost estimates the bytes of memory that a call with this body takes. It allocates nothing.
func (t Type) Cost(body []byte) int64 {
	count := func(c byte) int { return bytes.Count(body, []byte{c}) }
	return t.weights.cost(len(body), count('{'), count(',')+count('['))
}

// Cost is like [Type.Cost] for a query string.
func (p Parameters) Cost(query string) int64 {
	count := func(forms ...string) (n int) {
		for _, form := range forms {
			n += strings.Count(query, form)
		}
		return n
	}
	return p.request.weights.cost(2*len(query), count("{", "%7B", "%7b"), count("&", ",", "%2C", "%2c", "[", "%5B", "%5b"))
}

// ResultCost estimates the bytes of memory that it takes to turn an entity's result of this size into JSON.
func (t Type) ResultCost(size int) int64 {
	if t.message != nil {
		return 16 * int64(size) // its JSON adds names and default values
	}
	return 5 * int64(size)
}

func (w weights) cost(size, objects, values int) int64 {
	return textCopies*int64(size) + w.object*int64(min(objects, maxContainers)) + w.value*int64(values)
}

func weigh(structure codec.JSONType, message protoreflect.MessageDescriptor) weights {
	w := weights{value: minValueCost}
	if message != nil {
		w.addMessage(message, map[protoreflect.FullName]bool{})
	} else {
		w.addType(indirect(structure), map[reflect.Type]bool{})
	}
	return w
}

// addType covers the elements and pointer targets within t.
func (w *weights) addType(t codec.JSONType, seen map[reflect.Type]bool) {
	if seen[t.Go] {
		return
	}
	seen[t.Go] = true
	kind := t.Go.Kind()
	if kind == reflect.Map || t.Custom && t.Go != timeType {
		w.object = max(w.object, valueCopies*mapCost)
	}
	for _, f := range t.Fields() {
		w.addType(f.Type, seen)
	}
	if !t.HasElem() {
		return
	}
	elem := t.Elem()
	cost := valueCopies*int64(elem.Go.Size()) + textCopies*minBytes(elem)
	if elem.Go.Kind() == reflect.Struct && !elem.Custom {
		w.object = max(w.object, cost)
	} else {
		w.value = max(w.value, cost)
	}
	w.addType(elem, seen)
}

// minBytes returns a lower bound for the size of a value in JSON, without what its pointers, slices and
// maps hold.
func minBytes(t codec.JSONType) (size int64) {
	switch {
	case isNullable(t):
		return 0
	case isLeaf(t):
		return 1
	case t.Go.Kind() == reflect.Array:
		return int64(t.Go.Len()) * (minBytes(t.Elem()) + int64(len(",")))
	}
	for _, f := range t.Fields() {
		if !f.Optional {
			size += int64(len(f.Name)+len(`"":,`)) + minBytes(f.Type)
		}
	}
	return size
}

// addMessage covers the messages within d.
func (w *weights) addMessage(d protoreflect.MessageDescriptor, seen map[protoreflect.FullName]bool) {
	const messageBytes, fieldBytes = 48, 16 // typical sizes in generated code
	for i := range d.Fields().Len() {
		f := d.Fields().Get(i)
		if f.IsMap() {
			w.object = max(w.object, valueCopies*mapCost)
		}
		child := f.Message()
		if child == nil || seen[child.FullName()] {
			continue
		}
		seen[child.FullName()] = true
		w.object = max(w.object, valueCopies*(messageBytes+fieldBytes*int64(child.Fields().Len())))
		if child.ParentFile().Package() == "google.protobuf" { // most of these are scalars in JSON
			w.value = max(w.value, valueCopies*(messageBytes+2*fieldBytes))
		}
		w.addMessage(child, seen)
	}
}
