package plainjson_test

import (
	"math"
	"net/netip"
	"reflect"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/actor/plainjson"
)

// TestValuesArriveEqual sends random values of random types. Each type must be refused, or carry all its values.
func TestValuesArriveEqual(t *testing.T) {
	sys := newSystem(t)
	var refused, extended uint64
	for seed := range 5 * *seeds {
		g := newGenerator(sys, seed)
		g.lossless = true
		typ := g.typ(1 + g.IntN(4))
		if plainjson.CheckType(typ, false) != nil {
			refused++
			continue
		}
		for range 5 {
			sent, got := reflect.New(typ), reflect.New(typ)
			g.fill(sent.Elem(), 6)
			data, err := plainjson.Append(nil, sent.Elem().Interface())
			if err != nil {
				t.Fatalf("seed %d: %v: %v", seed, typ, err)
			}
			input := []byte(string(data))
			dropped, err := plainjson.Unmarshal(input, got.Interface())
			overwrite(input)
			if err != nil || dropped != "" || sys.BindRefs(got.Interface()) != nil || !equal(got.Elem(), sent.Elem()) {
				t.Fatalf("seed %d: %q, %v, %v, %q:\ngot  %+v\nwant %+v", seed, dropped, err, typ, data, got.Elem(), sent.Elem())
			}
			if needsExtension(sent) {
				extended++
			}
		}
	}
	if refused == 0 || refused > *seeds || extended < *seeds {
		t.Errorf("%d of %d types were refused, and %d values needed an extension", refused, 5**seeds, extended)
	}
}

// equal reports whether got is a copy of sent, with no differences but those of the contract.
func equal(got, sent reflect.Value) bool {
	if sent.CanInterface() {
		switch sent := sent.Interface().(type) {
		case time.Time:
			_, offset := sent.Zone()
			_, gotOffset := got.Interface().(time.Time).Zone()
			return sent.Equal(got.Interface().(time.Time)) && (gotOffset == offset || offset%60 != 0)
		case actor.Ref[int]:
			return got.Interface().(actor.Ref[int]).String() == sent.String()
		case netip.Addr:
			return got.Interface() == sent
		}
	}
	switch sent.Kind() {
	case reflect.Float32, reflect.Float64:
		return strconv.FormatFloat(got.Float(), 'x', -1, 64) == strconv.FormatFloat(sent.Float(), 'x', -1, 64)
	case reflect.Pointer:
		if got.IsNil() || sent.IsNil() {
			return got.IsNil() && (sent.IsNil() || isNil(sent.Elem()))
		}
		return equal(got.Elem(), sent.Elem())
	case reflect.Struct:
		for f, field := range sent.Fields() {
			if got := got.Field(f.Index[0]); !equal(got, field) && !(got.IsZero() && isOmitted(f, field)) {
				return false
			}
		}
		return true
	case reflect.Slice, reflect.Array, reflect.Map:
		if isNil(got) != isNil(sent) || got.Len() != sent.Len() {
			return false
		}
		for key, elem := range sent.Seq2() {
			if !hasEntry(got, key, elem) {
				return false
			}
		}
		return true
	}
	return got.Equal(sent)
}

func hasEntry(v, key, elem reflect.Value) bool {
	for k, e := range v.Seq2() {
		if equal(k, key) && equal(e, elem) {
			return true
		}
	}
	return false
}

func isNil(v reflect.Value) bool {
	return (v.Kind() == reflect.Slice || v.Kind() == reflect.Map) && v.IsNil()
}

// isOmitted reports whether the tag of a field asks to omit its value.
func isOmitted(f reflect.StructField, v reflect.Value) bool {
	tag := f.Tag.Get("json")
	if !v.CanInterface() {
		return false
	}
	z, hasMethod := reflect.TypeAssert[interface{ IsZero() bool }](v)
	return tag == "-" || strings.Contains(tag, ",omitempty") && plainjson.IsEmpty(v) ||
		strings.Contains(tag, ",omitzero") && (v.IsZero() || hasMethod && z.IsZero())
}

func TestOtherVersionOfType(t *testing.T) {
	type (
		Extra struct{ Note string }
		line  struct {
			*Extra
			Amount int
			Tags   []string `json:",omitempty"`
			Pair   [2]int   `json:",omitzero"`
		}
		bill struct{ Lines map[string][]line }
	)
	for members, want := range map[string]struct{ dropped, err string }{
		`"Amount":1`:                            {},
		``:                                      {},
		`"AMOUNT":1`:                            {},
		`"Amount":null,"Pair":[1]`:              {},
		`"Cents":0,"List":[],"Off":false`:       {},
		`"Cents":250,"Amount":1`:                {dropped: "Cents"},
		`"Cents":250`:                           {err: `field Lines: the sender's type has the field "Cents" and lacks "Amount"`},
		`"Cents":"+Inf"`:                        {err: `lacks "Amount"`},
		`"Tags":["` + "\xff" + `"],"C":{"A":1}`: {err: `lacks "Amount"`},
		`"Amount":"1"`:                          {err: "field Lines.Amount: json: cannot unmarshal"},
		`"Amount":1,"Pair":[1,2,3]`:             {err: "field Lines.Pair: "},
		`"Amount":1,"Cents":nul`:                {err: "does not fit"},
	} {
		dropped, err := plainjson.Unmarshal([]byte(`{"Lines":{"a":[{`+members+`}]}}`), new(bill))
		if dropped != want.dropped || (err == nil) != (want.err == "") || err != nil && !strings.Contains(err.Error(), want.err) {
			t.Errorf("%s: got %q, %v, want %+v", members, dropped, err, want)
		}
	}
}

func TestRenamedFieldOfWideStruct(t *testing.T) {
	wide := func(last string) reflect.Value {
		fields := make([]reflect.StructField, 130)
		for i := range fields {
			fields[i] = reflect.StructField{Name: "F" + strconv.Itoa(i), Type: reflect.TypeFor[float64]()}
		}
		fields[len(fields)-1].Name = last
		return reflect.New(reflect.StructOf(fields))
	}
	sent := wide("Old")
	sent.Elem().FieldByName("Old").SetFloat(math.NaN())
	data, _ := plainjson.Append(nil, sent.Interface())
	if _, err := plainjson.Unmarshal(data, wide("New").Interface()); err == nil || !strings.Contains(err.Error(), `lacks "New"`) {
		t.Errorf("got %v, want a renamed field", err)
	}
}
