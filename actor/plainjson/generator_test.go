package plainjson_test

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"math/big"
	"math/rand/v2"
	"net/netip"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/actor"
)

// calls has the calls of the methods below, in order.
var calls []string

type (
	spy        struct{ N int } // has pointer methods, which are not called on a copy
	textSpy    struct{ text string }
	byteSpy    uint8
	keySpy     string
	oddZero    struct{ N int }
	oddZeroPtr int
	onlyTime   struct{ time.Time }

	// hoarder keeps its argument, although the contract of an unmarshaler forbids that.
	hoarder     struct{ text []byte }
	textHoarder struct{ text []byte }

	namedByte    uint8
	namedText    string
	namedPointer *Inner
	Inner        struct {
		Depth int8
		Spy   spy `json:",omitzero"`
	}
	hidden   struct{ Visible string }
	embedder struct {
		*Inner
		hidden
		//lint:ignore U1000 The codecs see it by reflection.
		namedText `json:"-"`
		//lint:ignore SA5008 The tag names the field "-".
		Dash int `json:"-,"`
	}
	shadowing struct {
		hidden
		Visible int
	}
	withRef struct {
		actor.Ref[int]
		Name, NAME string
	}
	// ambiguous inherits no marshaler, because two of its fields have one.
	ambiguous struct {
		Stamp
		Seal
	}
	Stamp     struct{ A int }
	Seal      struct{ B int }
	directory map[string]directory
	branch    struct {
		Plain    int
		Children []branch
		Next     *branch
		Spy      *textSpy
	}
)

func (s *spy) MarshalJSON() ([]byte, error) {
	calls = append(calls, strconv.Itoa(s.N))
	return fmt.Appendf(nil, `{ "N": %d, "X": "<" }`, s.N), nil
}

func (s *spy) UnmarshalJSON(b []byte) error {
	calls = append(calls, string(b))
	return json.Unmarshal(b, (*struct{ N int })(s))
}

func (s textSpy) MarshalText() ([]byte, error) {
	calls = append(calls, "text") // without the text, because the keys of a map are marshaled in any order
	if s.text == "null" {
		return nil, errors.New("refused")
	}
	return []byte(s.text), nil
}

func (s *textSpy) UnmarshalText(b []byte) error {
	calls = append(calls, string(b))
	if s.text += string(b); strings.HasPrefix(s.text, "1") {
		return errors.New("refused")
	}
	return nil
}

func (s *byteSpy) UnmarshalJSON(b []byte) error {
	calls = append(calls, string(b))
	return json.Unmarshal(b, (*uint8)(s))
}

func (s *keySpy) UnmarshalText(b []byte) error {
	calls = append(calls, string(b))
	*s = keySpy(bytes.ToUpper(b))
	return nil
}

func (h hoarder) MarshalJSON() ([]byte, error)      { return json.Marshal(string(h.text)) }
func (h *hoarder) UnmarshalJSON(b []byte) error     { h.text = b; return nil }
func (h textHoarder) MarshalText() ([]byte, error)  { return h.text, nil }
func (h *textHoarder) UnmarshalText(b []byte) error { h.text = b; return nil }

func (Stamp) MarshalJSON() ([]byte, error) { return []byte("1"), nil }
func (Seal) MarshalJSON() ([]byte, error)  { return []byte("2"), nil }

func (z oddZero) IsZero() bool     { return z.N%2 != 0 }
func (z *oddZeroPtr) IsZero() bool { return *z%2 != 0 }

func typesOf(values ...any) (types []reflect.Type) {
	for _, v := range values {
		types = append(types, reflect.TypeOf(v))
	}
	return types
}

var (
	plainTypes = typesOf(false, "", "", "", namedText(""), 0, int8(0), int16(0), int32(0), int64(0),
		uint(0), uint8(0), uint16(0), uint32(0), uint64(0), uintptr(0), float32(0), 0.0, []byte{},
		[]namedByte{}, [2]byte{}, time.Time{}, time.Second, struct{}{}, map[string]string{}, actor.Ref[int]{})
	unusualTypes = append(typesOf(spy{}, textSpy{}, byteSpy(0), []byteSpy{}, keySpy(""), oddZero{}, oddZeroPtr(0), json.Number(""), json.RawMessage{},
		netip.Addr{}, new(big.Int), onlyTime{}, namedPointer(nil), embedder{}, shadowing{}, withRef{}, branch{}, directory{},
		hoarder{}, textHoarder{}, ambiguous{}), reflect.TypeFor[any]())
	keyTypes = typesOf("", "", "", namedText(""), 0, int8(0), uint16(0), time.Second, textSpy{}, keySpy(""), byteSpy(0), json.Number(""))
	tags     = []string{"", "", "", "", "", "", ",omitempty", ",omitempty", ",omitzero", ",omitzero", ",omitempty,omitzero", ",string", "-", "a<é&", "same",
		",case:strict", ",embed", ",inline", ",format:unix", ",", ",,omitempty", ",omitempty,", ", omitempty", "-,omitzero", "a b", "$.:[{"}

	losslessTypes = append(typesOf(&spy{}, oddZero{}, netip.Addr{}, withRef{}, allPlain{}, directory{}, shadowing{}, 0.0), reflect.TypeFor[any]())
	losslessKeys  = typesOf("", "", namedText(""), 0, uint16(0), time.Second, time.Time{}, netip.Addr{}, 0.0)
	losslessTags  = []string{"", "", "", "", ",omitempty", ",omitzero", ",string", ",string,omitempty", "-", "a<é&", "same"}

	pieces = []string{"a", "Value", "plain text, over a word", "é", "😀", "日本語", "€–", "\n", "\t", `"`, `\`, "/", "\x00", "\x1f", "\x7f", "<", ">", "&", "{",
		"\u2028", "\u2029", "\ufffd", "\xff", "\xc3", "\xed\xa0\x80", "null", "2", "#", "=", "]"}
	floats = []float64{math.Copysign(0, -1), 1e-7, 1e-6, 9.999999e-7, 1e-5, 1e20, 1e21, 9.9999999e20, 5e-324, math.MaxFloat32, 0.1, 100}
	tokens = []string{
		"", " ", "\x00", ",", ":", "{", "}", "[", "]", `"`, `\`, "{}", "[]", "null", "true", "0", "-0", "01", "1.", "1e2", "1E+400", "128", "3.5e38",
		"18446744073709551616", `""`, `"1"`, `"AQ=="`, `"AQ"`, `"\u0041"`, `"\u00e9\uFFFF"`, `"\u00"`, `"\u+041"`, `"\u0_41"`, `"\u004`, `"\ud800"`,
		`"\ud83d\ude00"`, `"\'"`, `"\/"`, "\"\xff\"", "\"\xc3\\n\"", "\"\xc3\\u00a9\"", "\"\n\"", `"f0"`, `"F0"`, `"$ACTOR"`, `"\u0024actor"`,
		`"2030-01-02T03:04:05+24:00"`, `"2030-01-02T3:04:05,5Z"`, `"X":1,`, `,"X":{"Y":1}`, "[1,2,3]",
		"\n", "\f", "nul", "false", "-", "+1", ".5", "1.0", "1e-400", "-129", "256", "1_0", "0x1", "9223372036854775808",
		"-9223372036854775808", "-9223372036854775809", "999999999999999999", `"01"`, `" 1"`, `"-0"`, `"1.0"`, `"null"`, `"A\nQ=="`,
		`"2030-01-02T03:04:05\u005a"`,
	}
)

// generator makes random types, values and documents.
type generator struct {
	*rand.Rand
	sys      *actor.System
	lossless bool // its marshalers and tags lose nothing, and its values include those that standard JSON lacks
}

func newGenerator(sys *actor.System, seed uint64) generator {
	return generator{Rand: rand.New(rand.NewPCG(seed, 0)), sys: sys}
}

func newSystem(t testing.TB) *actor.System {
	t.Helper()
	sys, err := actor.NewSystem(actor.Config{Name: "test"})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { sys.Close(context.Background()) })
	return sys
}

func pick[T any](g generator, from []T) T { return from[g.IntN(len(from))] }

func (g generator) typ(depth int) reflect.Type {
	unusualTypes, keyTypes, tags := unusualTypes, keyTypes, tags
	if g.lossless {
		unusualTypes, keyTypes, tags = losslessTypes, losslessKeys, losslessTags
	}
	switch n := g.IntN(12); {
	case n == 0:
		return pick(g, unusualTypes)
	case depth == 0, n < 3:
		return pick(g, plainTypes)
	case n == 3:
		return reflect.PointerTo(g.typ(depth - 1))
	case n == 4:
		return reflect.ArrayOf(g.IntN(3), g.typ(depth-1))
	case n == 5:
		return reflect.MapOf(pick(g, keyTypes), g.typ(depth-1))
	case n < 8:
		return reflect.SliceOf(g.typ(depth - 1))
	}
	fields := make([]reflect.StructField, 1+g.IntN(4))
	for i := range fields {
		fields[i] = reflect.StructField{Name: "F" + strconv.Itoa(i), Type: g.typ(depth - 1), Tag: reflect.StructTag("json:" + strconv.Quote(pick(g, tags)))}
	}
	return reflect.StructOf(fields)
}

func (g generator) text() (s string) {
	for range g.IntN(5) {
		s += pick(g, pieces)
	}
	return s
}

// fill sets v to a random value.
func (g generator) fill(v reflect.Value, depth int) {
	if depth == 0 || g.IntN(8) == 0 {
		return
	}
	switch p := v.Addr().Interface().(type) {
	case *time.Time:
		*p = time.Unix(g.Int64N(1<<38), g.Int64N(3)*g.Int64N(1e9)).In(time.FixedZone("", pick(g, []int{0, 0, 1800, -3601, 24 * 3600})))
		if g.IntN(8) == 0 {
			*p = time.Time{}.In(time.FixedZone("", 3600)) // zero only by its method
		}
		if g.lossless && g.IntN(4) == 0 {
			*p = time.Unix(int64(g.Uint64())>>g.IntN(32), 999999999).In(p.Location())
		}
	case *netip.Addr:
		*p = netip.AddrFrom4([4]byte{10, 0, 0, byte(g.Uint32())})
	case *actor.Ref[int]:
		*p = actor.EntityRef[int](g.sys, "kind", "id"+g.text())
	case *json.Number:
		*p = pick(g, []json.Number{"0", "-1.50", "1e400", "x"})
	case *json.RawMessage:
		*p = []byte(pick(g, []string{`null`, `{"a": ["]",{}]}`, `"\",<"`, `{`}))
	case *textSpy:
		p.text = g.text()
	case *any:
		*p = g.text()
	default:
		g.fillByKind(v, depth-1)
	}
}

func (g generator) fillByKind(v reflect.Value, depth int) {
	switch kind := v.Kind(); {
	case kind == reflect.Bool:
		v.SetBool(true)
	case kind == reflect.String:
		v.SetString(g.text())
	case v.CanInt():
		v.SetInt(int64(g.Uint64()) >> g.IntN(64))
	case v.CanUint():
		v.SetUint(g.Uint64() >> g.IntN(64))
	case v.CanFloat():
		v.SetFloat(pick(g, []float64{math.Ldexp(g.NormFloat64(), g.IntN(260)-125), g.NormFloat64(), pick(g, floats), -pick(g, floats)}))
		if g.lossless && g.IntN(3) == 0 {
			v.SetFloat(pick(g, []float64{math.NaN(), math.Inf(1), math.Inf(-1)}))
		}
	case kind == reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		g.fill(v.Elem(), depth)
	case kind == reflect.Map:
		v.Set(reflect.MakeMap(v.Type()))
		for range g.IntN(4) {
			key, elem := reflect.New(v.Type().Key()).Elem(), reflect.New(v.Type().Elem()).Elem()
			g.fill(key, 1)
			g.fill(elem, depth)
			if _, ok := key.Interface().(textSpy); !ok || v.Len() == 0 { // the order of errors is random
				v.SetMapIndex(key, elem)
			}
		}
	case kind == reflect.Struct:
		for f, elem := range v.Fields() {
			if f.IsExported() {
				g.fill(elem, depth)
			}
		}
	default:
		if n := g.IntN(4); kind == reflect.Slice {
			v.Set(reflect.MakeSlice(v.Type(), n, n))
		}
		for i := range v.Len() {
			g.fill(v.Index(i), depth)
		}
	}
}

// mutate replaces or inserts a token, repeats a part of the document, or truncates it.
func (g generator) mutate(data []byte) []byte {
	bounds := []int{0, len(data)}
	for i, c := range data {
		if strings.IndexByte("{}[],:", c) >= 0 {
			bounds = append(bounds, i, i+1)
		}
	}
	slices.Sort(bounds)
	i := g.IntN(len(bounds) - 1)
	from, to := bounds[i], bounds[i+1]
	switch g.IntN(8) {
	case 0:
		return data[:g.IntN(len(data)+1)]
	case 1:
		return slices.Concat(data[:bounds[min(i+4, len(bounds)-1)]], data[from:])
	case 2:
		to = from
	}
	return slices.Concat(data[:from], []byte(pick(g, tokens)), data[to:])
}
