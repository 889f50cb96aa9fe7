package codec

import (
	"bytes"
	"cmp"
	"encoding/json"
	"reflect"
	"slices"
)

// canonical returns data with sorted keys, without zero struct fields, and with null for empty slices and
// maps. It builds no tree, which would take many times the memory of the text.
func (f jsonFormat) canonical(_ any, data []byte) ([]byte, error) {
	c := canonicalizer{data: data, zeros: map[*schema][]byte{}}
	c.value(f.root, false)
	return c.out, c.err
}

// canonicalizer rewrites the output of the encoder.
type canonicalizer struct {
	scanner
	out   []byte
	err   error
	zeros map[*schema][]byte // the results of marshaledZero
}

// value appends the next value, and reports whether it is zero. quoted is true for a field with the
// "string" option.
func (c *canonicalizer) value(s *schema, quoted bool) (zero bool) {
	start, kind := len(c.out), s.typ.Kind()
	switch first := c.peek(); {
	case first == 'n':
		return c.scalar(false)
	case s.marshals:
		return c.marshaled(s)
	case kind == reflect.Pointer:
		c.value(s.elem, quoted)
		return false
	case first == '{':
		zero = c.object(s)
	case first == '[':
		zero = c.array(s)
	default:
		zero = c.scalar(quoted)
	}
	if zero && (kind == reflect.Slice || kind == reflect.Map) {
		c.out = append(c.out[:start], "null"...)
	}
	return zero
}

func (c *canonicalizer) scalar(quoted bool) (zero bool) {
	text := c.skip()
	c.out = append(c.out, text...)
	switch string(text) {
	case `null`, `false`, `0`, `-0`, `""`:
		return true
	case `"false"`, `"0"`, `"\"\""`:
		return quoted
	}
	return false
}

// marshaled appends the value of a type that encodes itself.
func (c *canonicalizer) marshaled(s *schema) (zero bool) {
	zeroText, ok := c.zeros[s]
	if !ok {
		zeroText = marshaledZero(s.typ)
		c.zeros[s] = zeroText
	}
	text := c.skip()
	if !bytes.Equal(text, zeroText) {
		normal, err := normalize(text)
		text, c.err = normal, cmp.Or(c.err, err)
	}
	c.out = append(c.out, text...)
	return bytes.Equal(text, zeroText)
}

func (c *canonicalizer) array(s *schema) (zero bool) {
	c.out, zero = append(c.out, '['), true
	for i := range c.elements {
		if i > 0 {
			c.out = append(c.out, ',')
		}
		elemZero := c.value(s.elem, false)
		zero = zero && elemZero && s.typ.Kind() == reflect.Array
	}
	c.out = append(c.out, ']')
	return zero
}

// memberSpan locates the text of a member, including its name.
type memberSpan struct {
	name     []byte
	from, to int
}

func (c *canonicalizer) object(s *schema) (zero bool) {
	start := len(c.out)
	var kept []memberSpan
	for at, name := range c.members {
		from := len(c.out)
		c.out = append(append(c.out, c.data[at:c.pos]...), ':')
		if c.memberValue(s, name) {
			kept = append(kept, memberSpan{name, from - start, len(c.out) - start})
		} else {
			c.out = c.out[:from]
		}
	}
	c.out = appendSorted(c.out[:start], bytes.Clone(c.out[start:]), kept)
	return len(kept) == 0
}

// memberValue appends the value of a map entry or a field, and reports whether the member is kept.
func (c *canonicalizer) memberValue(s *schema, name []byte) bool {
	if s.typ.Kind() == reflect.Map {
		c.value(s.elem, false)
		return true
	}
	if f := s.byName[string(name)]; f != nil {
		return !c.value(f.schema, f.quoted)
	}
	text, err := normalize(c.skip()) // the encoder has written a field that the schema ignores
	c.out, c.err = append(c.out, text...), cmp.Or(c.err, err)
	return true
}

// appendSorted appends an object whose members are in text. Of members with equal names, the last counts.
func appendSorted(out, text []byte, members []memberSpan) []byte {
	slices.SortStableFunc(members, func(a, b memberSpan) int { return bytes.Compare(a.name, b.name) })
	out = append(out, '{')
	for i, m := range members {
		switch {
		case i == len(members)-1:
			out = append(out, text[m.from:m.to]...)
		case !bytes.Equal(m.name, members[i+1].name):
			out = append(append(out, text[m.from:m.to]...), ',')
		}
	}
	return append(out, '}')
}

// normalize sorts the keys of any JSON value, and escapes its strings as the encoder does.
func normalize(data []byte) ([]byte, error) {
	tree, err := parse(data)
	if err != nil {
		return nil, err
	}
	return marshal(tree)
}

// parse decodes JSON into maps and slices without rounding numbers.
func parse(data []byte) (tree any, err error) {
	dec := json.NewDecoder(bytes.NewReader(data))
	dec.UseNumber()
	err = dec.Decode(&tree)
	return tree, err
}

// marshaledZero returns the normalized encoding of t's zero value, or nil if t's
// marshaler fails or panics on it: not every type has a valid zero value.
func marshaledZero(t reflect.Type) (text []byte) {
	defer func() { _ = recover() }()
	if data, err := marshal(reflect.New(t).Interface()); err == nil {
		text, _ = normalize(data)
	}
	return text
}
