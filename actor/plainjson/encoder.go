package plainjson

import (
	"encoding"
	"encoding/base64"
	"encoding/json"
	"math"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"
	"unicode/utf8"
	"unsafe"
)

// maxPooledBytes keeps one large value from occupying memory for as long as small ones follow.
const maxPooledBytes = 1 << 20

// encoder is the state of [Append] or [AppendState]. Each method appends a value, and returns false after a failure.
type encoder struct {
	failure
	out  []byte
	open map[reference]bool // the pointers, slices and maps around the current value, below shallowDepth

	isState bool
	omitted []*schema   // for a state: the structs of which it has omitted a field
	links   *linkWriter // nil unless a state needs links
}

// reference identifies the target of a pointer, slice or map.
type reference struct {
	schema *schema
	at     uintptr
	len    int
}

// referenceOf ignores the name of a pointer or map type, because an assignment can change that.
func referenceOf(s *schema, v reflect.Value) reference {
	switch v.Kind() {
	case reflect.Pointer:
		return reference{schema: s.elem, at: v.Pointer()}
	case reflect.Slice:
		return reference{schema: s, at: v.Pointer(), len: v.Len()}
	}
	return reference{at: v.Pointer()}
}

// locationOf returns the reference of a pointer to v.
func locationOf(s *schema, v reflect.Value) reference {
	return reference{schema: s, at: v.UnsafeAddr()}
}

var encoders = sync.Pool{New: func() any { return new(encoder) }}

func (e *encoder) release() {
	if e.links = nil; cap(e.out) <= maxPooledBytes {
		encoders.Put(e)
	}
}

func (e *encoder) value(s *schema, v reflect.Value, depth int) bool {
	switch kind := v.Kind(); {
	case depth > maxDepth:
		return e.check(errTooDeep)
	case e.links != nil && e.link(s, v):
	case s.custom && (e.links == nil || !s.isList()):
		return e.marshal(v)
	case s.isTime:
		t, _ := reflect.TypeAssert[time.Time](v)
		e.out = append(appendTime(append(e.out, '"'), t), '"')
	case s.isRef:
		return e.ref(v)
	case kind == reflect.Struct:
		return e.object(s, v, depth+1)
	case kind == reflect.Array:
		return e.list(s, v, depth+1)
	case kind == reflect.Pointer, kind == reflect.Slice, kind == reflect.Map:
		if depth > shallowDepth {
			return e.acyclic(s, v, depth+1)
		}
		return e.nullable(s, v, depth+1)
	case kind == reflect.String:
		e.text(v.String())
	case kind == reflect.Float32, kind == reflect.Float64:
		return e.float(v)
	case kind == reflect.Bool:
		e.out = strconv.AppendBool(e.out, v.Bool())
	default:
		e.out = appendInteger(e.out, v)
	}
	return true
}

// marshal leaves a value to encoding/json.
func (e *encoder) marshal(v reflect.Value) bool {
	if v.CanAddr() {
		v = v.Addr() // for a marshaler with a pointer receiver
	}
	text, err := json.Marshal(v.Interface())
	e.out = append(e.out, text...)
	return e.check(err)
}

// acyclic is like nullable, but fails for a value that contains itself.
func (e *encoder) acyclic(s *schema, v reflect.Value, depth int) bool {
	r := referenceOf(s, v)
	if e.open[r] {
		return e.check(errTooDeep)
	}
	if e.open == nil {
		e.open = map[reference]bool{}
	}
	e.open[r] = true
	defer delete(e.open, r)
	return e.nullable(s, v, depth)
}

func (e *encoder) nullable(s *schema, v reflect.Value, depth int) bool {
	switch {
	case v.IsNil():
		e.out = append(e.out, "null"...)
	case v.Kind() == reflect.Pointer:
		return e.value(s.elem, v.Elem(), depth)
	case s.typ == stringMapType:
		m, _ := reflect.TypeAssert[map[string]string](v)
		e.stringMap(m)
	case v.Kind() == reflect.Map:
		return e.dictionary(s, v, depth)
	case s.elem.typ.Kind() == reflect.Uint8:
		e.out = append(base64.StdEncoding.AppendEncode(append(e.out, '"'), v.Bytes()), '"')
	default:
		return e.list(s, v, depth)
	}
	return true
}

func (e *encoder) object(s *schema, v reflect.Value, depth int) bool {
	e.out = append(e.out, '{')
	for i := 0; i < len(s.members); i++ {
		f := s.members[i]
		elem, err := v.FieldByIndexErr(f.index) // an error means that the field is behind a nil embedded pointer
		if f.embedded && (err != nil || !e.links.hasIdentity(f.schema, elem)) {
			continue
		}
		if err != nil || (f.omitEmpty && isEmpty(elem) || f.omitZero && isZero(f, elem)) && !e.links.needs(f.schema, elem) {
			if e.isState && !slices.Contains(e.omitted, s) {
				e.omitted = append(e.omitted, s)
			}
			continue
		}
		i += f.promotes
		e.out = append(separate(e.out), f.key...)
		start := len(e.out)
		if !e.value(f.schema, elem, depth) {
			return e.failIn(f)
		}
		if f.stringified && string(e.out[start:]) != "null" && !isMark(e.out[start]) {
			text := string(e.out[start:])
			e.out = e.out[:start]
			e.text(text)
		}
	}
	e.out = append(e.out, '}')
	return true
}

// separate appends a comma, unless the next member is the first of its object.
func separate(b []byte) []byte {
	if b[len(b)-1] == '{' {
		return b
	}
	return append(b, ',')
}

// isEmpty reports whether the option "omitempty" omits v.
func isEmpty(v reflect.Value) bool {
	switch v.Kind() {
	case reflect.Array, reflect.Map, reflect.Slice, reflect.String:
		return v.Len() == 0
	}
	return v.Kind() != reflect.Struct && v.IsZero()
}

type zeroer interface{ IsZero() bool }

// isZero reports whether the option "omitzero" omits v, the value of f.
func isZero(f *field, v reflect.Value) bool {
	switch {
	case f.schema.isTime: // without an allocation
		t, _ := reflect.TypeAssert[time.Time](v)
		return t.IsZero()
	case !f.hasIsZero:
		return v.IsZero()
	case v.Kind() == reflect.Pointer:
		return v.IsNil() || v.Interface().(zeroer).IsZero()
	}
	p := reflect.New(v.Type())
	p.Elem().Set(v)
	return p.Interface().(zeroer).IsZero()
}

func (e *encoder) list(s *schema, v reflect.Value, depth int) bool {
	e.out = append(e.out, '[')
	for i := range v.Len() {
		if i > 0 {
			e.out = append(e.out, ',')
		}
		if !e.value(s.elem, v.Index(i), depth) {
			return false
		}
	}
	e.out = append(e.out, ']')
	return true
}

// smallMap is the number of keys that the encoder sorts without allocating.
const smallMap = 8

func (e *encoder) dictionary(s *schema, v reflect.Value, depth int) bool {
	type entry struct {
		key  string
		elem reflect.Value
	}
	entries := slices.Grow(make([]entry, 0, smallMap), v.Len())
	key := reflect.New(s.typ.Key()).Elem()
	for next := v.MapRange(); next.Next(); {
		key.SetIterKey(next)
		text, err := keyText(key)
		if !e.check(err) {
			return false
		}
		entries = append(entries, entry{text, next.Value()})
	}
	slices.SortFunc(entries, func(a, b entry) int { return strings.Compare(a.key, b.key) })
	e.out = append(e.out, '{')
	for _, entry := range entries {
		if e.key(entry.key); !e.value(s.elem, entry.elem, depth) {
			return false
		}
	}
	e.out = append(e.out, '}')
	return true
}

// stringMap encodes the most common type of map without reflection.
func (e *encoder) stringMap(m map[string]string) {
	keys := slices.Grow(make([]string, 0, smallMap), len(m))
	for key := range m { // order: they are sorted below
		keys = append(keys, key)
	}
	slices.Sort(keys)
	e.out = append(e.out, '{')
	for _, key := range keys {
		e.key(key)
		e.text(m[key])
	}
	e.out = append(e.out, '}')
}

// key begins an entry of a map.
func (e *encoder) key(key string) {
	e.out = separate(e.out)
	e.text(key)
	e.out = append(e.out, ':')
}

func keyText(key reflect.Value) (string, error) {
	if key.Kind() == reflect.String {
		return key.String(), nil
	}
	if t, ok := reflect.TypeAssert[time.Time](key); ok {
		return string(appendTime(nil, t)), nil
	}
	if m, ok := reflect.TypeAssert[encoding.TextMarshaler](key); ok {
		text, err := m.MarshalText()
		return string(text), err
	}
	return string(appendInteger(make([]byte, 0, 20), key)), nil
}

func appendInteger(b []byte, v reflect.Value) []byte {
	if v.CanInt() {
		return strconv.AppendInt(b, v.Int(), 10)
	}
	return strconv.AppendUint(b, v.Uint(), 10)
}

// float leaves the numbers that may need an exponent to encoding/json.
func (e *encoder) float(v reflect.Value) bool {
	switch abs := math.Abs(v.Float()); {
	case abs == 0 || 1e-5 < abs && abs < 1e20:
		e.out = strconv.AppendFloat(e.out, v.Float(), 'f', -1, v.Type().Bits())
	case math.IsNaN(abs) || math.IsInf(abs, 0):
		e.text(strconv.FormatFloat(v.Float(), 'f', -1, 64))
	default:
		return e.marshal(v)
	}
	return true
}

// ref relies on the marshaler of a ref to write null or a string. It leaves a string that needs escapes to
// encoding/json.
func (e *encoder) ref(v reflect.Value) bool {
	m, _ := reflect.TypeAssert[json.Marshaler](v)
	if text, err := m.MarshalJSON(); err == nil {
		if unescapedLen(text[1:]) == len(text)-len(`""`) {
			e.out = append(e.out, text...)
			return true
		}
	}
	return e.marshal(v)
}

// escapes has what encoding/json writes for each ASCII character.
var escapes = func() (escapes [utf8.RuneSelf]string) {
	for c := range escapes {
		quoted, _ := json.Marshal(string(rune(c)))
		escapes[c] = string(quoted[1 : len(quoted)-1])
	}
	return escapes
}()

// text keeps invalid UTF-8.
func (e *encoder) text(s string) {
	for out, rest := append(e.out, '"'), s; ; {
		n := unescapedLen(unsafe.Slice(unsafe.StringData(rest), len(rest))) // safe, because it only reads
		out, rest = append(out, rest[:n]...), rest[n:]
		switch {
		case rest == "":
			e.out = append(out, '"')
			return
		case rest[0] < utf8.RuneSelf:
			out, rest = append(out, escapes[rest[0]]...), rest[1:]
		case strings.HasPrefix(rest, "\u2028"):
			out, rest = append(out, `\u2028`...), rest[len("\u2028"):]
		case strings.HasPrefix(rest, "\u2029"):
			out, rest = append(out, `\u2029`...), rest[len("\u2029"):]
		default:
			out, rest = append(out, rest[0]), rest[1:]
		}
	}
}
