package codec

import (
	"bytes"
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
)

// unmarshaled has the arguments of the unmarshalers below, in the order of their calls.
var unmarshaled []string

type (
	// spy and textSpy record their calls, and refuse some input.
	spy     struct{ N int }
	textSpy struct{ text string }
	byteSpy uint8
	keySpy  string

	namedByte    uint8
	namedText    string
	namedPointer *one[spy]
	Inner        struct {
		Depth int8
		Spy   spy `json:",omitzero"`
	}
	hidden   struct{ Visible string }
	embedder struct {
		*Inner
		hidden
		Skipped int `json:"-"`
	}
	directory map[string]directory
	branch    struct {
		Plain    int
		Children []branch
		Next     *branch
		Spy      *textSpy
	}
)

func (s *spy) UnmarshalJSON(b []byte) error {
	unmarshaled = append(unmarshaled, string(b))
	return json.Unmarshal(b, (*struct{ N int })(s))
}

func (s textSpy) MarshalText() ([]byte, error) { return []byte(s.text), nil }

func (s *textSpy) UnmarshalText(b []byte) error {
	unmarshaled = append(unmarshaled, string(b))
	if s.text += string(b); strings.HasPrefix(s.text, "1") {
		return errors.New("refused")
	}
	return nil
}

func (s *byteSpy) UnmarshalJSON(b []byte) error {
	unmarshaled = append(unmarshaled, string(b))
	return json.Unmarshal(b, (*uint8)(s))
}

func (s *keySpy) UnmarshalText(b []byte) error {
	unmarshaled = append(unmarshaled, string(b))
	*s = keySpy(bytes.ToUpper(b))
	return nil
}

func typesOf(values ...any) (types []reflect.Type) {
	for _, v := range values {
		types = append(types, reflect.TypeOf(v))
	}
	return types
}

var (
	plainTypes = typesOf(false, "", namedText(""), 0, int8(0), int16(0), int32(0), int64(0), uint(0), uint8(0), uint16(0),
		uint32(0), uint64(0), uintptr(0), float32(0), 0.0, []byte{}, []namedByte{}, time.Time{}, time.Second, struct{}{})
	unusualTypes = typesOf(spy{}, textSpy{}, byteSpy(0), []byteSpy{}, keySpy(""), json.Number(""), json.RawMessage{},
		netip.Addr{}, new(big.Int), onlyTime{}, namedPointer(nil), embedder{}, branch{}, directory{})
	keyTypes = typesOf("", "", namedText(""), 0, int8(0), uint16(0), time.Second, textSpy{}, keySpy(""), byteSpy(0), json.Number(""))

	sampleTexts = []string{"", "a", "Value", "é😀", "line\n\t\"\\/", "\x01<\u2028", "null", "2"}
	// oddTokens replace parts of documents.
	oddTokens = []string{
		"", " ", "\n", "\f", "\x00", ",", ":", "{", "}", "[", "]", `"`, `\`, "{}", "[]", "null", "nul", "true", "false",
		"0", "-0", "01", "-", "+1", "1.", ".5", "1.0", "1e2", "1E+400", "1e-400", "128", "-129", "256", "3.5e38", "1_0", "0x1",
		"9223372036854775808", "18446744073709551616", `""`, `"1"`, `"01"`, `" 1"`, `"-0"`, `"1.0"`, `"null"`, `"AQ=="`, `"AQ"`,
		`"A\nQ=="`, `"\u0041"`, `"\ud800"`, `"\ud83d\ude00"`, `"\'"`, `"\/"`, "\"\xff\"", "\"\xc3\\n\"", "\"\n\"", `"f0"`, `"F0"`, `"F1"`,
		`"2030-01-02T03:04:05+24:00"`, `"2030-01-02T3:04:05,5Z"`, `"2030-01-02T03:04:05\u005a"`, `"X":1,`, `,"X":{"Y":1}`, "[1,2,3]",
	}
)

// generator makes random types, values and documents.
type generator struct{ *rand.Rand }

func newGenerator(seed uint64) generator { return generator{rand.New(rand.NewPCG(seed, 0))} }

func pick[T any](g generator, from []T) T { return from[g.IntN(len(from))] }

// codec returns the codec of a type that can be stored.
func (g generator) codec() *Codec {
	for {
		if c := Of(g.typ(1 + g.IntN(4))); c.Check() == nil {
			return c
		}
	}
}

func (g generator) typ(depth int) reflect.Type {
	switch n := g.IntN(12); {
	case depth == 0 && n < 3, n == 0:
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
		tag := pick(g, []string{"", "", "", "", ",omitempty", ",omitzero", ",string", ",case:strict", "-", "<é " + strconv.Itoa(i)})
		fields[i] = reflect.StructField{Name: "F" + strconv.Itoa(i), Type: g.typ(depth - 1), Tag: reflect.StructTag("json:" + strconv.Quote(tag))}
	}
	return reflect.StructOf(fields)
}

// fill sets v to a random value.
func (g generator) fill(v reflect.Value, depth int) {
	if depth == 0 || g.IntN(8) == 0 {
		return
	}
	switch p := v.Addr().Interface().(type) {
	case *time.Time:
		*p = time.Unix(g.Int64N(1<<32), g.Int64N(1e9)).In(time.FixedZone("", 1800*g.IntN(3)))
	case *json.Number:
		*p = pick(g, []json.Number{"0", "-1.50", "1e400"})
	case *json.RawMessage:
		*p = []byte(pick(g, []string{`null`, `{"a":["]",{}]}`, `"\","`, `1`}))
	case *textSpy:
		p.text = pick(g, sampleTexts)
	default:
		g.fillByKind(v, depth-1)
	}
}

func (g generator) fillByKind(v reflect.Value, depth int) {
	switch kind := v.Kind(); {
	case kind == reflect.Bool:
		v.SetBool(true)
	case kind == reflect.String:
		v.SetString(pick(g, sampleTexts))
	case v.CanInt():
		v.SetInt(int64(g.Uint64()) >> g.IntN(64))
	case v.CanUint():
		v.SetUint(g.Uint64() >> g.IntN(64))
	case v.CanFloat():
		v.SetFloat(math.Ldexp(g.NormFloat64(), g.IntN(260)-140))
	case kind == reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		g.fill(v.Elem(), depth)
	case kind == reflect.Map:
		v.Set(reflect.MakeMap(v.Type()))
		for range g.IntN(3) {
			key, elem := reflect.New(v.Type().Key()).Elem(), reflect.New(v.Type().Elem()).Elem()
			g.fill(key, 1)
			g.fill(elem, depth)
			v.SetMapIndex(key, elem)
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

// document returns the encoding of a random value.
func (g generator) document(c *Codec) []byte {
	v := c.New()
	g.fill(reflect.ValueOf(v).Elem(), 6)
	return must(marshal(v))
}

// reformat sorts the members of objects and adds white space, much as PostgreSQL does.
func reformat(data []byte) []byte { return must(json.MarshalIndent(must(parse(data)), "", "\t")) }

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
	case 1, 2:
		to = bounds[min(i+4*(1+g.IntN(3)), len(bounds)-1)]
		return slices.Concat(data[:to], data[from:])
	case 3:
		to = from
	}
	return slices.Concat(data[:from], []byte(pick(g, oddTokens)), data[to:])
}

// compareWithJSON checks the value, the error, the calls of unmarshalers and the detection of unknown fields.
func compareWithJSON(t *testing.T, c *Codec, data []byte) {
	t.Helper()
	got, want := c.New(), c.New()
	unmarshaled = nil
	wantErr := c.wrap("decode", json.Unmarshal(data, want))
	wantCalls := unmarshaled
	unmarshaled = nil
	input := bytes.Clone(data)
	unknown, err := c.DecodeState(input, got)
	clear(input) // the value must not refer to it

	root := c.format.(jsonFormat).root
	switch {
	case fmt.Sprint(err) != fmt.Sprint(wantErr):
		t.Fatalf("%q: got error %v, want %v", data, err, wantErr)
	case !slices.Equal(unmarshaled, wantCalls):
		t.Fatalf("%v, %q: got the calls %q, want %q", c.typ, data, unmarshaled, wantCalls)
	case err != nil:
	case !reflect.DeepEqual(got, want), !bytes.Equal(encoded(got), encoded(want)): // only the latter tells 0 from -0
		t.Fatalf("%v, %q: got %s, want %s", c.typ, data, encoded(got), encoded(want))
	case (unknown != nil) != ((&scanner{data: data}).unknownDepth(root) > 0):
		t.Fatalf("%v, %q: got unknown fields: %t, want the opposite", c.typ, data, unknown != nil)
	}
}

func encoded(v any) []byte {
	data, _ := marshal(v) // some times can be decoded but not encoded
	return data
}

func TestDecodeAgreesWithJSON(t *testing.T) {
	for seed := range uint64(600) {
		g := newGenerator(seed)
		c := g.codec()
		for range 4 {
			written := g.document(c)
			for _, data := range [][]byte{written, reformat(written)} {
				compareWithJSON(t, c, data)
				for range 5 {
					compareWithJSON(t, c, g.mutate(data))
					compareWithJSON(t, c, g.mutate(g.mutate(data)))
				}
			}
		}
	}
}

func TestDecodeAgreesOnOddTokens(t *testing.T) {
	for _, typ := range slices.Concat(plainTypes, unusualTypes) {
		c := Of(reflect.SliceOf(reflect.StructOf([]reflect.StructField{{Name: "A", Type: reflect.TypeFor[int]()}, {Name: "B", Type: typ}})))
		for _, token := range oddTokens {
			compareWithJSON(t, c, []byte(`[{"B":`+token+`,"A":1}]`))
		}
	}
	for _, typ := range keyTypes {
		c := Of(reflect.MapOf(typ, reflect.TypeFor[int]()))
		for _, token := range oddTokens {
			compareWithJSON(t, c, []byte(`{`+token+`:1}`))
		}
	}
}

func TestDecodeAgreesOnRepeatedFields(t *testing.T) {
	for _, data := range []string{
		`{"Children":[{"Plain":1}],"Children":[{"Spy":"a"}]}`,
		`{"Next":null,"Plain":1,"Next":{"Plain":2}}`,
		`{"Next":{"Plain":1},"Next":{"Spy":"a"}}`,
		`{"Spy":"a","Spy":"b","Unknown":1}`,
	} {
		compareWithJSON(t, For[branch](), []byte(data))
	}
}

func TestDecodeKeepsLimitOfNesting(t *testing.T) {
	for _, depth := range []int{50, 100, maxJSONDepth, maxJSONDepth + 1} {
		compareWithJSON(t, For[branch](), []byte(strings.Repeat(`{"Next":`, depth)+"null"+strings.Repeat("}", depth)))
		compareWithJSON(t, For[one[json.RawMessage]](), []byte(`{"A":`+strings.Repeat("[", depth-1)+strings.Repeat("]", depth-1)+"}"))
	}
}

// FuzzDecodeJSON has a fixed number of types, because reflection never frees one.
func FuzzDecodeJSON(f *testing.F) {
	var codecs [256]*Codec
	for i := range codecs {
		g := newGenerator(uint64(1000 + i))
		codecs[i] = g.codec()
		f.Add(uint8(i), g.document(codecs[i]))
	}
	f.Fuzz(func(t *testing.T, typ uint8, data []byte) { compareWithJSON(t, codecs[typ], data) })
}

func BenchmarkDecode(b *testing.B) {
	type line struct {
		SKU, Note string
		Cents     int
		Tags      []string
		Options   map[string]string
	}
	lines := slices.Repeat([]line{{"ABCDEFGHIJKLMNOP", "two\nlines", 1000, []string{"gift", "sale"}, map[string]string{"color": "green"}}}, 100)
	c := For[[]line]()
	data := must(c.Encode(&lines))
	for name, decode := range map[string]func([]byte, any) error{"codec": c.Decode, "json": json.Unmarshal} {
		b.Run(name, func(b *testing.B) {
			b.ReportAllocs()
			b.SetBytes(int64(len(data)))
			for b.Loop() {
				if err := decode(data, new([]line)); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}
