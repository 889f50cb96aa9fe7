package codec

import (
	"bytes"
	"encoding/json"
	"reflect"
)

// canonical returns v as JSON with sorted keys and without zero struct fields.
func (f jsonFormat) canonical(v any) ([]byte, error) {
	data, err := f.encode(v)
	if err != nil {
		return nil, err
	}
	tree, err := parse(data)
	if err != nil {
		return nil, err
	}
	tree, _ = prune(f.root, tree, false)
	return marshal(tree)
}

// parse decodes JSON into maps and slices without rounding numbers.
func parse(data []byte) (tree any, err error) {
	dec := json.NewDecoder(bytes.NewReader(data))
	dec.UseNumber()
	err = dec.Decode(&tree)
	return tree, err
}

// prune removes zero struct fields from tree, replaces empty slices and maps
// with null, and reports whether tree is itself a zero value. quoted is true
// for a field with the "string" option.
func prune(s *schema, tree any, quoted bool) (pruned any, zero bool) {
	kind := s.typ.Kind()
	switch {
	case tree == nil:
		return nil, true
	case s.marshals:
		return tree, reflect.DeepEqual(tree, marshaledZero(s.typ))
	case kind == reflect.Pointer:
		tree, _ = prune(s.elem, tree, quoted)
		return tree, false
	}
	switch node := tree.(type) {
	case map[string]any:
		pruneObject(s, node)
		zero = len(node) == 0
	case []any:
		zero = kind == reflect.Array || len(node) == 0
		for i := range node {
			elem, elemZero := prune(s.elem, node[i], false)
			node[i], zero = elem, zero && elemZero
		}
	case string:
		zero = node == "" || quoted && (node == "0" || node == "false" || node == `""`)
	case json.Number:
		zero = node == "0" || node == "-0"
	case bool:
		zero = !node
	}
	if zero && (kind == reflect.Slice || kind == reflect.Map) {
		return nil, true
	}
	return tree, zero
}

func pruneObject(s *schema, object map[string]any) {
	if s.typ.Kind() == reflect.Map {
		for key, value := range object {
			object[key], _ = prune(s.elem, value, false)
		}
	}
	for _, f := range s.fields {
		if value, zero := prune(f.schema, object[f.name], f.quoted); zero {
			delete(object, f.name)
		} else {
			object[f.name] = value
		}
	}
}

// marshaledZero returns the parsed encoding of t's zero value, or nil if t's
// marshaler fails or panics on it: not every type has a valid zero value.
func marshaledZero(t reflect.Type) (tree any) {
	defer func() { _ = recover() }()
	if data, err := marshal(reflect.New(t).Interface()); err == nil {
		tree, _ = parse(data)
	}
	return tree
}
