package plainjson

import (
	"cmp"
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
	d := decoder{data: data, budget: newBudget(len(data)), maxDepth: shallowDepth}
	ok = d.value(s, v, 0) && d.atEnd()
	return d.rest, ok
}

// decoder is the state of [decodePlain], or of [Unmarshal] if its lexer is extended. Each method consumes a value,
// and returns false to give up.
type decoder struct {
	lexer
	budget
	maxDepth int
	spare    entrySpace // of the last map, for the next one of its type

	rest []byte // for decodePlain: the document without its plain values

	failure        // for Unmarshal
	dropped string // for Unmarshal: a field that the type lacks

	senderFields *fieldLists // for UnmarshalState; may be nil
	links        *linkReader // nil unless a state has links
}

// entrySpace holds the key and the value of a map's entry while they are decoded.
type entrySpace struct {
	of        *schema
	key, elem reflect.Value
}

func (d *decoder) value(s *schema, v reflect.Value, depth int) (ok bool) {
	if d.links != nil && d.peek() == '#' && !d.label(v) {
		return false
	}
	start := d.pos
	switch kind := v.Kind(); {
	case depth > d.maxDepth:
		return d.check(errTooDeep)
	case s.opaque && !d.extended:
		return d.postpone()
	case d.links != nil && d.peek() == '&':
		return d.link(s, v, depth+1) || d.check(cmp.Or(d.err, errMalformed))
	case s.custom && d.extended && (d.links == nil || !s.isList()):
	case s.isTime:
		ok = d.time(v)
	case s.isRef:
		ok = d.ref(v)
	case kind == reflect.Struct:
		ok = d.object(s, v, depth+1)
	case kind == reflect.Array:
		ok = d.list(s, v, depth+1)
	case kind == reflect.Pointer, kind == reflect.Slice, kind == reflect.Map:
		ok = d.nullable(s, v, depth+1)
	default:
		ok = d.scalar(v)
	}
	return ok || d.extended && d.err == nil && d.unusual(s, v, start)
}

// postpone leaves the next value to encoding/json, which also validates it.
func (d *decoder) postpone() bool {
	text, ok := d.rawValue()
	d.rest = append(d.rest, text...)
	return ok
}

// enclose adds punctuation to the remaining document, if values of s have a part in it.
func (d *decoder) enclose(s *schema, text string) {
	if s.holdsOpaque && !d.extended {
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
	var dropped string
	for more := d.peek() != '}'; more; more = d.accept(',') {
		if d.links != nil && d.peek() == '^' {
			if !d.embedded(s, v, &seen, depth) {
				return false
			}
			continue
		}
		start := d.pos
		f := d.fieldName(s, seen.next)
		ok := f != nil
		if !ok && d.extended {
			f, ok = d.otherMember(s, start, &dropped)
		}
		if !ok || f != nil && (!seen.add(f.position) || !d.field(f, v, depth)) {
			return false
		}
	}
	d.enclose(s, "}")
	return d.accept('}') && (dropped == "" || d.allowDropping(s, v, &seen, dropped))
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
	if (f.quoted || f.schema.holdsOpaque) && !d.extended {
		d.rest = append(separate(d.rest), f.key...)
		if f.quoted {
			return d.postpone()
		}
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
	if f.embedded { // its type may be unexported
		v = reflect.NewAt(v.Type(), v.Addr().UnsafePointer()).Elem()
	}
	if f.stringified && (d.links == nil || !isMark(d.peek())) {
		return d.stringified(f.schema, v) || d.failIn(f)
	}
	return d.value(f.schema, v, depth) || d.failIn(f)
}

// fieldSet holds the positions of the fields of an object. It detects repeated ones, whose values encoding/json
// would merge.
type fieldSet struct {
	next int    // the position after the last one that was added
	low  uint64 // the first 64 positions
	high []bool // the others
}

// add returns false if the position is in the set already.
func (s *fieldSet) add(position int) bool {
	isNew := !s.has(position)
	if s.next = position + 1; position < 64 {
		s.low |= 1 << position
		return isNew
	}
	if position >= len(s.high) {
		s.high = append(s.high, make([]bool, 2*position-len(s.high))...)
	}
	s.high[position] = true
	return isNew
}

func (s *fieldSet) has(position int) bool {
	if position < 64 {
		return s.low&(1<<position) != 0
	}
	return position < len(s.high) && s.high[position]
}

// list decodes a slice, or an array of the right length. The sender of an extended document may have a shorter array.
func (d *decoder) list(s *schema, v reflect.Value, depth int) bool {
	if !d.accept('[') {
		return false
	}
	d.enclose(s, "[")
	n, isSlice := 0, v.Kind() == reflect.Slice
	if start := d.pos - len("["); isSlice && d.links != nil && d.peek() != ']' {
		v.Grow(d.links.commas[start] + 1) // links may point into it, so it must not move
	}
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
	return (n == v.Len() || d.extended) && d.accept(']')
}

func (d *decoder) dictionary(s *schema, v reflect.Value, depth int) bool {
	if !d.accept('{') || v.IsNil() && !d.makeMap(v) {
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
		if !d.key(s, entry.key) || !d.accept(':') || !d.value(s.elem, entry.elem, depth) || !d.reserveEntry(s, v.Len()) {
			return false
		}
		if d.links != nil && s.elem.holdsLinks {
			d.links.entries = append(d.links.entries, mapEntry{v, entry})
			entry = d.takeEntrySpace(s)
		} else {
			v.SetMapIndex(entry.key, entry.elem)
		}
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

// key decodes a key of the map s. An integer is in quotes.
func (d *decoder) key(s *schema, v reflect.Value) bool {
	if s.textKeys {
		return d.textKey(v)
	}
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
