package plainjson_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"math"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/actor/plainjson"
)

var seeds = flag.Uint64("seeds", 600, "number of random types")

// unmarshalStored has the results of json.Unmarshal.
func unmarshalStored(data []byte, v any) error {
	return plainjson.UnmarshalFunc(data, v, json.Unmarshal)
}

// compareEncoding checks the bytes and the calls of marshalers, unless v needs an extension of the format. It returns
// the bytes of encoding/json.
func compareEncoding(t testing.TB, v any) []byte {
	t.Helper()
	calls = nil
	want, wantErr := json.Marshal(v)
	wantCalls := calls
	calls = nil
	got, err := plainjson.Append([]byte("{"), v)
	same := (err == nil) == (wantErr == nil) && string(got) == "{"+string(want) && (err != nil || slices.Equal(calls, wantCalls))
	if !same && !needsExtension(reflect.ValueOf(v)) {
		t.Fatalf("%T:\ngot  %q, %v, %q\nwant %q, %v, %q", v, got[1:], err, calls, want, wantErr, wantCalls)
	}
	return want
}

// needsExtension reports whether v has a string, float or time that standard JSON cannot represent.
func needsExtension(v reflect.Value) bool {
	switch v.Kind() {
	case reflect.String:
		return !utf8.ValidString(v.String())
	case reflect.Float32, reflect.Float64:
		return math.IsNaN(v.Float()) || math.IsInf(v.Float(), 0)
	case reflect.Pointer, reflect.Interface:
		return needsExtension(v.Elem())
	case reflect.Slice, reflect.Array, reflect.Map:
		for key, elem := range v.Seq2() {
			if needsExtension(key) || needsExtension(elem) {
				return true
			}
		}
	case reflect.Struct:
		if v.Type() == reflect.TypeFor[time.Time]() {
			_, offset := v.Interface().(time.Time).Zone()
			_, err := v.Interface().(time.Time).MarshalText()
			return offset%60 != 0 || err != nil
		}
		for f, elem := range v.Fields() {
			if (f.IsExported() || f.Anonymous || f.Type.Kind() == reflect.String) && f.Type != reflect.TypeOf(actor.Ref[int]{}.RefData) && needsExtension(elem) {
				return true
			}
		}
	}
	return false
}

// compareReceiving checks that Unmarshal agrees with encoding/json on a document that both accept. It returns the
// error of Unmarshal if only encoding/json does.
func compareReceiving(t testing.TB, typ reflect.Type, data []byte) error {
	t.Helper()
	got, want, input := reflect.New(typ).Interface(), reflect.New(typ).Interface(), bytes.Clone(data)
	_, err := plainjson.Unmarshal(input, got)
	overwrite(input)
	if err == nil && !json.Valid(data) && !strings.Contains(json.Unmarshal(data, new(any)).Error(), "max depth") {
		t.Fatalf("%v: accepted %q", typ, data)
	}
	if json.Unmarshal(data, want) != nil || !utf8.Valid(data) {
		return nil
	}
	if err == nil && !reflect.DeepEqual(got, want) {
		t.Fatalf("%v, %q:\ngot  %+v\nwant %+v", typ, data, got, want)
	}
	return err
}

// compareDecoding checks the value, the error and the calls of unmarshalers, after it has overwritten the input.
// It returns a pointer to the value, or nil after an error.
func compareDecoding(t testing.TB, typ reflect.Type, data []byte) any {
	t.Helper()
	_ = compareReceiving(t, typ, data) // it may be stricter
	got, want := reflect.New(typ).Interface(), reflect.New(typ).Interface()
	calls = nil
	wantErr := json.Unmarshal(data, want)
	wantCalls, input := calls, bytes.Clone(data)
	calls = nil
	err := unmarshalStored(input, got)
	if !bytes.Equal(input, data) {
		t.Fatalf("%v: changed the input %q to %q", typ, data, input)
	}
	overwrite(input)
	if describe(err) != describe(wantErr) || !slices.Equal(calls, wantCalls) || err == nil && !reflect.DeepEqual(got, want) {
		t.Fatalf("%v, %q:\ngot  %+v, %s, %q\nwant %+v, %s, %q", typ, data, got, describe(err), calls, want, describe(wantErr), wantCalls)
	}
	if err != nil {
		return nil
	}
	gotText, _ := json.Marshal(got)
	if wantText, _ := json.Marshal(want); !bytes.Equal(gotText, wantText) { // only this tells 0 from -0
		t.Fatalf("%v, %q: got %s, want %s", typ, data, gotText, wantText)
	}
	return got
}

// compareStrictDecoding checks that the document that UnmarshalFunc leaves has the unknown fields.
func compareStrictDecoding(t testing.TB, typ reflect.Type, data []byte) {
	t.Helper()
	strictly := func(data []byte, v any) error {
		d := json.NewDecoder(bytes.NewReader(data))
		d.DisallowUnknownFields()
		return d.Decode(v)
	}
	got, want := plainjson.UnmarshalFunc(data, reflect.New(typ).Interface(), strictly), strictly(data, reflect.New(typ).Interface())
	if describe(got) != describe(want) {
		t.Fatalf("%v, %q: got %s, want %s", typ, data, describe(got), describe(want))
	}
}

func overwrite(b []byte) {
	for i := range b {
		b[i] = '#'
	}
}

func describe(err error) string {
	if syntax, ok := errors.AsType[*json.SyntaxError](err); ok {
		return fmt.Sprintf("%T: %v at %d", err, err, syntax.Offset)
	}
	return fmt.Sprintf("%T: %v", err, err)
}

// reformat sorts the members of objects and adds white space, much as PostgreSQL does.
func reformat(t *testing.T, data []byte) []byte {
	t.Helper()
	var v any
	d := json.NewDecoder(bytes.NewReader(data))
	d.UseNumber()
	if err := d.Decode(&v); err != nil {
		t.Fatal(err)
	}
	data, err := json.MarshalIndent(v, "", "\t")
	if err != nil {
		t.Fatal(err)
	}
	return data
}

func TestAgreesWithJSON(t *testing.T) {
	sys := newSystem(t)
	var values, encoded, documents, decoded uint64
	for seed := range *seeds {
		g := newGenerator(sys, seed)
		typ := g.typ(1 + g.IntN(4))
		for range 5 {
			v := reflect.New(typ)
			g.fill(v.Elem(), 6)
			compareEncoding(t, v.Elem().Interface())
			written := compareEncoding(t, v.Interface())
			values++
			if !plainjson.PathsOf(typ).Custom && !needsExtension(v) {
				encoded++
			}
			if written == nil {
				continue
			}
			for _, data := range [][]byte{written, reformat(t, written)} {
				compareDecoding(t, typ, data)
				if err := compareReceiving(t, typ, data); err != nil {
					t.Fatalf("seed %d: %v, %s: %v", seed, typ, data, err)
				}
				compareDecoding(t, typ, g.mutate(data))
				compareStrictDecoding(t, typ, g.mutate(data))
				compareDecoding(t, typ, g.mutate(g.mutate(data)))
				documents++
				switch {
				case plainjson.GivesUp(typ, data) && !mayGiveUp(typ, data):
					t.Fatalf("seed %d: gave up on %v: %s", seed, typ, data)
				case !plainjson.PathsOf(typ).AllOpaque:
					decoded++
				}
			}
		}
	}
	if encoded < values/4 || decoded < documents/2 {
		t.Errorf("encoded only %d of %d values, and decoded %d of %d documents", encoded, values, decoded, documents)
	}
}

// mayGiveUp reports whether a document that encoding/json wrote is one of the few that the decoder does not read:
// base64 for elements with an unmarshaler, and a ref with escapes.
func mayGiveUp(typ reflect.Type, data []byte) bool {
	return strings.Contains(typ.String(), "[]plainjson_test.byteSpy") || escapedRef.Match(data)
}

var escapedRef = regexp.MustCompile(`"\$actor": ?"[^"]*\\`)

func TestAgreesOnOddTokens(t *testing.T) {
	for _, typ := range slices.Concat(plainTypes, unusualTypes) {
		typ = reflect.SliceOf(reflect.StructOf([]reflect.StructField{{Name: "A", Type: reflect.TypeFor[int]()}, {Name: "B", Type: typ}}))
		for _, token := range tokens {
			compareDecoding(t, typ, []byte(`[{"B":`+token+`,"A":1}]`))
		}
	}
	for _, token := range tokens {
		for _, typ := range keyTypes {
			compareDecoding(t, reflect.MapOf(typ, reflect.TypeFor[int]()), []byte(`{`+token+`:1}`))
		}
		compareDecoding(t, reflect.TypeFor[withRef](), []byte(`{"$actor":`+token+`,"NAME":"a"}`))
	}
}

func TestAgreesOnRepeatedFields(t *testing.T) {
	for _, data := range []string{
		`{"Children":[{"Plain":1}],"Children":[{"Spy":"a"}]}`,
		`{"Next":null,"Plain":1,"Next":{"Plain":2}}`,
		`{"Next":{"Plain":1},"Next":{"Spy":"a"}}`,
		`{"Spy":"a","Spy":"b","Unknown":1}`,
	} {
		compareDecoding(t, reflect.TypeFor[branch](), []byte(data))
	}
}

// The remaining document has escaped names, so it can be longer than the input.
func TestSyntaxErrorHasOffsetInInput(t *testing.T) {
	type escaped struct {
		Raw json.RawMessage `json:"<<<"`
	}
	compareDecoding(t, reflect.TypeFor[escaped](), []byte(`{"<<<":[1,,]}`))
}

func TestReadsWideStructs(t *testing.T) {
	fields := make([]reflect.StructField, 130)
	for i := range fields {
		fields[i] = reflect.StructField{Name: "F" + strconv.Itoa(i), Type: reflect.TypeFor[*struct{ A, B int }]()}
	}
	v := reflect.New(reflect.StructOf(fields)).Elem()
	if data := compareEncoding(t, v.Interface()); plainjson.GivesUp(v.Type(), data) {
		t.Errorf("gave up on %s", data)
	}
	compareDecoding(t, v.Type(), []byte(`{"F70":{"A":1},"F6":{"A":2},"F70":{"B":3}}`))
}

// TestEveryPairOfBytes covers the borrows between the bytes of a word, and the end of a word.
func TestEveryPairOfBytes(t *testing.T) {
	for pair := range 1 << 16 {
		s := "0123456789"[:pair%3+5] + string([]byte{byte(pair >> 8), byte(pair)}) + "abc"
		compareEncoding(t, s)
		data := []byte(`"` + s + `"`)
		var got, want string
		if err, wantErr := unmarshalStored(data, &got), json.Unmarshal(data, &want); got != want || (err == nil) != (wantErr == nil) {
			t.Fatalf("%q: got %q, %v, want %q, %v", data, got, err, want, wantErr)
		}
	}
}

// The shortcut in the unmarshaler of a ref is on both sides of the other comparisons.
func TestRefReadsTextLikeJSON(t *testing.T) {
	for _, token := range tokens {
		var want *string
		var ref actor.Ref[int]
		wantErr, err := json.Unmarshal([]byte(token), &want), ref.RefData.UnmarshalJSON([]byte(token))
		got, _ := ref.RefData.MarshalJSON()
		if text, _ := json.Marshal(want); (err == nil) != (wantErr == nil) || !bytes.Equal(got, text) {
			t.Errorf("%q: got %s, %v, want %s, %v", token, got, err, text, wantErr)
		}
	}
}

func TestCyclesAndDepth(t *testing.T) {
	type link struct{ Next []*link }
	cycle, shared, deep := &link{}, &link{}, &link{}
	cycle.Next = []*link{cycle, cycle}
	for range 2 * plainjson.ShallowDepth {
		deep = &link{[]*link{shared, deep, shared}}
	}
	for _, v := range []any{nil, deep, make(chan int)} {
		compareEncoding(t, v)
	}
	for range plainjson.MaxDepth / 2 {
		deep = &link{[]*link{deep}}
	}
	for _, v := range []any{cycle, deep} {
		if out, err := plainjson.Append(nil, v); !errors.Is(err, plainjson.ErrTooDeep) || len(err.Error()) > 200 || out != nil {
			t.Errorf("got %d bytes and %.300v, want %v", len(out), err, plainjson.ErrTooDeep)
		}
	}
}

func TestInvalidTargets(t *testing.T) {
	for _, v := range []any{nil, 1, (*int)(nil)} {
		if got, want := describe(unmarshalStored([]byte("1"), v)), describe(json.Unmarshal([]byte("1"), v)); got != want {
			t.Errorf("%T: got %s, want %s", v, got, want)
		}
	}
}

func TestMarshalerRunsOnceBeforeError(t *testing.T) {
	calls = nil
	_, err := plainjson.Append(nil, &struct {
		Spy    spy
		Number json.Number
	}{Number: "x"})
	if err == nil || !strings.HasPrefix(err.Error(), "field Number: ") || len(calls) != 1 {
		t.Errorf("got %v after the calls %q, want an error after one call", err, calls)
	}
}

func TestResultOfAppendIsNotReused(t *testing.T) {
	first, _ := plainjson.Append(nil, "first")
	if _, err := plainjson.Append(nil, "other"); err != nil || string(first) != `"first"` {
		t.Errorf(`got %s, %v, want "first"`, first, err)
	}
}

func TestValuesDoNotAliasInput(t *testing.T) {
	type value struct {
		Text, Escaped, Later string
		Bytes                []byte
		Keys                 map[string]string
		Ref                  actor.Ref[int]
		Number               json.Number
		Raw                  json.RawMessage
		Kept                 hoarder
		KeptText             textHoarder
	}
	const members = `"Text":"text","Escaped":"a\nb","Later":"c\td","Bytes":"AQID","Keys":{"key":"v","k\ny":"w\n"},` +
		`"Ref":{"$actor":"ref"},"Number":12,"Raw":[1],"Kept":[2],"KeptText":"kept"`
	for name, test := range map[string]struct {
		typ  reflect.Type
		data string
	}{
		"one pass":    {reflect.TypeFor[value](), `{` + members + `}`},
		"fallback":    {reflect.TypeFor[value](), `{` + members + `,"Unknown":1}`},
		"unmarshaler": {reflect.TypeFor[hoarder](), `[1]`},
		"map":         {reflect.TypeFor[map[string]textHoarder](), `{"key":"kept"}`},
		"interface":   {reflect.TypeFor[struct{ Any, Kept any }](), `{"Any":{"key":"text"}}`},
	} {
		t.Run(name, func(t *testing.T) {
			if got, want := plainjson.GivesUp(test.typ, []byte(test.data)), name == "fallback"; got != want {
				t.Errorf("gave up: %t, want %t", got, want)
			}
			if compareDecoding(t, test.typ, []byte(test.data)) == nil {
				t.Error("the document is invalid")
			}
		})
	}
}

func TestUnmarshalFuncPassesUnknownFieldsInMaps(t *testing.T) {
	type value struct {
		Plain    int
		Branches map[string]branch // opaque, because a branch has an unmarshaler
	}
	compareStrictDecoding(t, reflect.TypeFor[value](), []byte(`{"Plain":1,"Branches":{"a":{"Unknown":2}}}`))
}

func TestUnmarshalFuncPassesWhatIsLeft(t *testing.T) {
	for data, want := range map[string][]string{
		`{"Plain":1}`:                      {`{}`},
		`{"Plain":1,"Spy":"a"}`:            {`{"Spy":"a"}`},
		`{"Plain":1,"Next":{"Unknown":2}}`: {`{"Plain":1,"Next":{"Unknown":2}}`},
		`{"Plain":1,"Spy":a}`:              {`{"Spy":a}`, `{"Plain":1,"Spy":a}`},
	} {
		var got []string
		_ = plainjson.UnmarshalFunc([]byte(data), new(branch), func(rest []byte, v any) error {
			got = append(got, string(rest))
			return json.Unmarshal(rest, v)
		})
		if !slices.Equal(got, want) {
			t.Errorf("%s: got %q, want %q", data, got, want)
		}
	}
}
