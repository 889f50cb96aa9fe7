package plainjson

import (
	"encoding/base64"
	"encoding/json"
	"reflect"
	"strconv"
	"time"
)

// decodePlain decodes the plain values of a document into v, which must be zero. It is several times as fast
// as encoding/json, because it validates, decodes and rules out unknown fields in one pass.
//
// It returns the document that json.Unmarshal must still decode into v, if any. The two steps together have
// the result of json.Unmarshal alone:
//
//   - It never calls a program's unmarshaler, so each runs once. It copies such values to the remaining document,
//     at their original paths. json.Unmarshal merges them into the structs, pointers and elements that exist.
//   - It never reports an error. If it finds a mistake, or anything unusual such as an unknown or repeated field,
//     it gives up. The caller must then reset v, and decode the whole document.
func decodePlain(data []byte, s *schema, v reflect.Value) (rest []byte, ok bool) {
	if s.isAllOpaque() {
		return nil, false
	}
	d := decoder{lexer: lexer{data: data}, budget: newBudget(len(data))}
	ok = d.value(s, v, 0) && d.atEnd()
	return d.rest, ok
}

// decoder is the state of [decodePlain]. Each method consumes a value, and returns false to give up.
type decoder struct {
	lexer
	budget
	rest  []byte     // the document without its plain values
	spare entrySpace // of the last map, for the next one of its type
}

// entrySpace holds the key and the value of a map's entry while they are decoded.
type entrySpace struct {
	of        *schema
	key, elem reflect.Value
}

func (d *decoder) value(s *schema, v reflect.Value, depth int) bool {
	switch {
	case depth > maxDepth:
		return false
	case s.opaque:
		return d.postpone()
	case s.isTime:
		return d.time(v)
	case s.isRef:
		return d.ref(v)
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
func (d *decoder) postpone() bool {
	text, ok := d.rawValue()
	d.rest = append(d.rest, text...)
	return ok
}

// enclose adds punctuation to the remaining document, if values of s have a part in it.
func (d *decoder) enclose(s *schema, text string) {
	if s.holdsOpaque {
		d.rest = append(d.rest, text...)
	}
}

func (d *decoder) nullable(s *schema, v reflect.Value, depth int) bool {
	switch {
	case d.acceptWord("null"):
		d.enclose(s, "null")
		return true
	case v.Kind() == reflect.Pointer:
		return d.allocate(v) && d.value(s.elem, v.Elem(), depth)
	case v.Kind() == reflect.Map:
		return d.dictionary(s, v, depth)
	case d.peek() == '"' && s.elem.typ.Kind() == reflect.Uint8 && !s.holdsOpaque:
		return d.bytes(v)
	}
	return d.list(s, v, depth)
}

func (d *decoder) object(s *schema, v reflect.Value, depth int) bool {
	if !d.accept('{') {
		return false
	}
	d.enclose(s, "{")
	var seen fieldSet
	for more := d.peek() != '}'; more; more = d.accept(',') {
		f := d.fieldName(s, seen.next)
		if f == nil || !seen.add(f.position) || !d.field(f, v, depth) {
			return false
		}
	}
	d.enclose(s, "}")
	return d.accept('}')
}

// fieldName consumes the exact name of a field and its colon, or returns nil. It tries the field at the expected
// position first.
func (d *decoder) fieldName(s *schema, expected int) *field {
	if expected < len(s.fields) && d.acceptWord(s.fields[expected].key) {
		return s.fields[expected]
	}
	if name, ok := d.text(); ok && d.accept(':') {
		return s.byName[string(name)]
	}
	return nil
}

// field decodes the value of f into the struct v.
func (d *decoder) field(f *field, v reflect.Value, depth int) bool {
	if f.quoted || f.schema.holdsOpaque {
		d.rest = append(separate(d.rest), f.key...)
	}
	if f.quoted {
		return d.postpone()
	}
	for _, i := range f.index {
		if v.Kind() == reflect.Pointer { // an embedded pointer
			if v.IsNil() && !d.allocate(v) {
				return false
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
func (d *decoder) list(s *schema, v reflect.Value, depth int) bool {
	if !d.accept('[') {
		return false
	}
	d.enclose(s, "[")
	n, isSlice := 0, v.Kind() == reflect.Slice
	for more := d.peek() != ']'; more; more = d.accept(',') {
		if isSlice && !d.extend(v) {
			return false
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
		v.Set(s.emptySlice)
	}
	d.enclose(s, "]")
	return n == v.Len() && d.accept(']')
}

func (d *decoder) dictionary(s *schema, v reflect.Value, depth int) bool {
	if !d.accept('{') || !d.makeMap(v) {
		return false
	}
	if d.accept('}') {
		return true
	}
	if !d.reserveFirstEntries(s) {
		return false
	}
	if s.typ == stringMapType {
		m, _ := reflect.TypeAssert[map[string]string](v)
		return d.stringEntries(s, m)
	}
	entry := d.takeEntrySpace(s)
	for more := true; more; more = d.accept(',') {
		entry.elem.SetZero()
		if !d.key(entry.key) || !d.accept(':') || !d.value(s.elem, entry.elem, depth) || !d.reserveEntry(s, v.Len()) {
			return false
		}
		v.SetMapIndex(entry.key, entry.elem)
	}
	d.spare = entry
	return d.accept('}')
}

// stringEntries decodes the entries of the most common type of map without reflection.
func (d *decoder) stringEntries(s *schema, m map[string]string) bool {
	for more := true; more; more = d.accept(',') {
		text, ok := d.text()
		if !ok || !d.accept(':') {
			return false
		}
		key := string(text)
		if text, ok = d.text(); !ok || !d.reserveEntry(s, len(m)) {
			return false
		}
		m[key] = string(text)
	}
	return d.accept('}')
}

func (d *decoder) takeEntrySpace(s *schema) (entry entrySpace) {
	if d.spare.of != s {
		return entrySpace{s, reflect.New(s.typ.Key()).Elem(), reflect.New(s.elem.typ).Elem()}
	}
	entry, d.spare = d.spare, entrySpace{}
	return entry
}

// key decodes a string, or an integer in quotes.
func (d *decoder) key(v reflect.Value) bool {
	if v.Kind() == reflect.String {
		return d.scalar(v)
	}
	text, ok := d.text()
	digits := lexer{data: text}
	return ok && len(digits.number()) == len(text) && setNumber(v, text)
}

func (d *decoder) scalar(v reflect.Value) bool {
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

func (d *decoder) bytes(v reflect.Value) bool {
	text, ok := d.plainText()
	if !ok {
		return false
	}
	data := make([]byte, base64.StdEncoding.DecodedLen(len(text)))
	n, err := base64.StdEncoding.Decode(data, text)
	v.SetBytes(data[:n])
	return err == nil
}

// time and ref call the two unmarshalers that are common and known to have no side effects. Neither keeps
// its argument.
func (d *decoder) time(v reflect.Value) bool {
	text, ok := d.plainText()
	return ok && v.Addr().Interface().(*time.Time).UnmarshalText(text) == nil
}

func (d *decoder) ref(v reflect.Value) bool {
	if d.acceptWord("null") {
		return true
	}
	start := d.pos
	_, ok := d.plainText()
	return ok && v.Addr().Interface().(json.Unmarshaler).UnmarshalJSON(d.data[start:d.pos]) == nil
}
