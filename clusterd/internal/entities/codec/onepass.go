package codec

import (
	"encoding/base64"
	"reflect"
	"strconv"
	"time"
)

// maxOnePassDepth leaves deeply nested documents, and their limit, to encoding/json.
const maxOnePassDepth = 100

var timeType = reflect.TypeFor[time.Time]()

// decodeOnePass decodes the plain values of a document into v, which must be zero. It is several times as fast
// as encoding/json, because it validates, decodes and rules out unknown fields in one pass.
//
// It returns the document that json.Unmarshal must still decode into v, unless it is done. The two steps
// together have the result of json.Unmarshal alone:
//
//   - It never calls a program's unmarshaler, so each runs once. It copies such values to the remaining document,
//     at their original paths. json.Unmarshal merges them into the structs, pointers and elements that exist.
//   - It never reports an error. If it finds a mistake, or anything unusual such as an unknown or repeated field,
//     it resets v and returns the whole document.
func decodeOnePass(data []byte, s *schema, v reflect.Value) (rest []byte, done bool) {
	if s.isAllOpaque() {
		return data, false
	}
	d := onePassDecoder{lexer: lexer{data: data}}
	if !d.value(s, v, 0) || !d.atEnd() {
		v.SetZero()
		return data, false
	}
	return d.rest, d.rest == nil
}

// markOpaque sets the fields opaque and holdsOpaque. It repeats until nothing changes, because types can be recursive.
func (b schemaBuilder) markOpaque() {
	for changed := true; changed; {
		changed = false
		for _, s := range b { // order: the result is the same
			if s.holdsOpaque {
				continue
			}
			s.opaque = s.isOpaque()
			s.holdsOpaque = s.opaque || s.elem != nil && s.elem.holdsOpaque
			for _, f := range s.fields {
				s.holdsOpaque = s.holdsOpaque || f.quoted || f.schema.holdsOpaque
			}
			changed = changed || s.holdsOpaque
		}
	}
}

func (s *schema) isOpaque() bool {
	switch kind := s.typ.Kind(); {
	case s.unmarshals:
		return s.typ != timeType
	case kind == reflect.Map: // json.Unmarshal replaces the values of a map instead of merging into them
		key := s.typ.Key()
		return s.elem.holdsOpaque || key == numberType || usesJSONMethod(key, jsonUnmarshaler) || has(key, textUnmarshaler)
	case kind == reflect.Slice, kind == reflect.Array:
		return s.elem.holdsOpaque && !mergesElements()
	}
	return s.typ == numberType
}

// isAllOpaque reports whether the type is opaque, or only points to or lists opaque values.
func (s *schema) isAllOpaque() bool {
	if s.typ.Kind() == reflect.Pointer {
		s = s.elem
	}
	return s.opaque || s.elem != nil && s.elem.opaque
}

// onePassDecoder is the state of [decodeOnePass]. Each method consumes a value, and returns false to give up.
type onePassDecoder struct {
	lexer
	rest  []byte     // the document without its plain values
	spare entrySpace // of the last map, for the next one of its type
}

// entrySpace holds the key and the value of a map's entry while they are decoded.
type entrySpace struct {
	of        *schema
	key, elem reflect.Value
}

func (d *onePassDecoder) value(s *schema, v reflect.Value, depth int) bool {
	switch {
	case depth > maxOnePassDepth:
		return false
	case s.opaque:
		return d.postpone()
	case s.typ == timeType:
		return d.time(v)
	}
	switch v.Kind() {
	case reflect.Struct:
		return d.object(s, v, depth+1)
	case reflect.Array:
		return d.list(s, v, depth+1)
	case reflect.Pointer, reflect.Slice, reflect.Map:
		return d.nullable(s, v, depth+1)
	}
	return d.scalar(v)
}

// postpone leaves the next value to encoding/json, which also validates it.
func (d *onePassDecoder) postpone() bool {
	text, ok := d.rawValue()
	d.rest = append(d.rest, text...)
	return ok
}

// enclose adds punctuation to the remaining document, if values of s have a part in it.
func (d *onePassDecoder) enclose(s *schema, text string) {
	if s.holdsOpaque {
		d.rest = append(d.rest, text...)
	}
}

func (d *onePassDecoder) nullable(s *schema, v reflect.Value, depth int) bool {
	switch {
	case d.acceptWord("null"):
		d.enclose(s, "null")
		return true
	case v.Kind() == reflect.Pointer:
		v.Set(reflect.New(s.elem.typ))
		return d.value(s.elem, v.Elem(), depth)
	case v.Kind() == reflect.Map:
		return d.dictionary(s, v, depth)
	case d.peek() == '"' && s.elem.typ.Kind() == reflect.Uint8 && !s.holdsOpaque:
		return d.bytes(v)
	}
	return d.list(s, v, depth)
}

func (d *onePassDecoder) object(s *schema, v reflect.Value, depth int) bool {
	if !d.accept('{') {
		return false
	}
	d.enclose(s, "{")
	var seen fieldSet
	for more := d.peek() != '}'; more; more = d.accept(',') {
		f := d.fieldName(s, seen.next)
		if f == nil || !seen.add(f.position) || !d.accept(':') || !d.field(f, v, depth) {
			return false
		}
	}
	d.enclose(s, "}")
	return d.accept('}')
}

// fieldName consumes the exact name of a field, or returns nil. It tries the field at the expected position first.
func (d *onePassDecoder) fieldName(s *schema, expected int) *field {
	if expected < len(s.fields) && d.acceptWord(s.fields[expected].quotedName) {
		return s.fields[expected]
	}
	if name, ok := d.text(); ok {
		return s.byName[string(name)]
	}
	return nil
}

// field decodes the value of f into the struct v.
func (d *onePassDecoder) field(f *field, v reflect.Value, depth int) bool {
	if f.quoted || f.schema.holdsOpaque {
		d.rest = append(append(separate(d.rest), f.quotedName...), ':')
	}
	if f.quoted {
		return d.postpone()
	}
	for _, i := range f.index {
		if v.Kind() == reflect.Pointer { // an embedded pointer
			if v.IsNil() {
				v.Set(reflect.New(v.Type().Elem()))
			}
			v = v.Elem()
		}
		v = v.Field(i)
	}
	return d.value(f.schema, v, depth)
}

// fieldSet detects repeated fields, whose values encoding/json would merge.
type fieldSet struct {
	next int    // the position after the highest one in the set
	bits uint64 // the positions, modulo 64
}

// add returns false if the position may be in the set already.
func (s *fieldSet) add(position int) bool {
	bit := uint64(1) << (position % 64)
	isNew := position >= s.next || s.bits&bit == 0
	s.next, s.bits = max(s.next, position+1), s.bits|bit
	return isNew
}

// list decodes a slice, or an array of exactly the right length.
func (d *onePassDecoder) list(s *schema, v reflect.Value, depth int) bool {
	const minCapacity = 2
	if !d.accept('[') {
		return false
	}
	d.enclose(s, "[")
	n, isSlice := 0, v.Kind() == reflect.Slice
	for more := d.peek() != ']'; more; more = d.accept(',') {
		if isSlice {
			v.Grow(max(minCapacity-n, 1))
			v.SetLen(n + 1)
		}
		if n > 0 {
			d.enclose(s, ",")
		}
		if n == v.Len() || !d.value(s.elem, v.Index(n), depth) {
			return false
		}
		n++
	}
	if isSlice && n == 0 {
		v.Set(reflect.MakeSlice(s.typ, 0, 0))
	}
	d.enclose(s, "]")
	return n == v.Len() && d.accept(']')
}

func (d *onePassDecoder) dictionary(s *schema, v reflect.Value, depth int) bool {
	if !d.accept('{') {
		return false
	}
	v.Set(reflect.MakeMap(s.typ))
	if d.accept('}') {
		return true
	}
	entry := d.takeEntrySpace(s)
	for more := true; more; more = d.accept(',') {
		entry.elem.SetZero()
		if !d.key(entry.key) || !d.accept(':') || !d.value(s.elem, entry.elem, depth) {
			return false
		}
		v.SetMapIndex(entry.key, entry.elem)
	}
	d.spare = entry
	return d.accept('}')
}

func (d *onePassDecoder) takeEntrySpace(s *schema) (entry entrySpace) {
	if d.spare.of != s {
		return entrySpace{s, reflect.New(s.typ.Key()).Elem(), reflect.New(s.elem.typ).Elem()}
	}
	entry, d.spare = d.spare, entrySpace{}
	return entry
}

// key decodes a string, or an integer in quotes.
func (d *onePassDecoder) key(v reflect.Value) bool {
	if v.Kind() == reflect.String {
		return d.scalar(v)
	}
	text, ok := d.text()
	digits := lexer{data: text}
	return ok && len(digits.number()) == len(text) && setNumber(v, text)
}

func (d *onePassDecoder) scalar(v reflect.Value) bool {
	switch v.Kind() {
	case reflect.String:
		text, ok := d.text()
		v.SetString(string(text))
		return ok
	case reflect.Bool:
		v.SetBool(d.acceptWord("true"))
		return v.Bool() || d.acceptWord("false")
	}
	return setNumber(v, d.number())
}

// setNumber stores a JSON number in an integer or a float, if it fits.
func setNumber(v reflect.Value, text []byte) bool {
	switch {
	case v.CanInt():
		n, err := strconv.ParseInt(string(text), 10, 64)
		v.SetInt(n)
		return err == nil && !v.OverflowInt(n)
	case v.CanUint():
		n, err := strconv.ParseUint(string(text), 10, 64)
		v.SetUint(n)
		return err == nil && !v.OverflowUint(n)
	}
	f, err := strconv.ParseFloat(string(text), v.Type().Bits())
	v.SetFloat(f)
	return err == nil
}

func (d *onePassDecoder) bytes(v reflect.Value) bool {
	text, ok := d.plainText()
	if !ok {
		return false
	}
	data := make([]byte, base64.StdEncoding.DecodedLen(len(text)))
	n, err := base64.StdEncoding.Decode(data, text)
	v.SetBytes(data[:n])
	return err == nil
}

// time calls the one unmarshaler that is common and known to have no side effects.
func (d *onePassDecoder) time(v reflect.Value) bool {
	text, ok := d.plainText()
	return ok && v.Addr().Interface().(*time.Time).UnmarshalText(text) == nil
}
