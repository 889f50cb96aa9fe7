package codec

import (
	"encoding/json"
	"math/big"
	"net/netip"
	"reflect"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"
)

type (
	nested struct {
		Promoted
		*Pointed
		promotedHidden
		At      time.Time
		Raw     json.RawMessage
		Flag    flag
		Nil     []int
		Empty   []int
		Numbers [][]int
		Pair    [2]*int
		Labels  labels
		Texts   map[string]string
		ByID    map[int]map[string][]Promoted
		Next    *nested
		Scratch func() `json:"-"`
	}
	Promoted       struct{ Data []byte }
	Pointed        struct{ Names []string }
	promotedHidden struct{ Hidden *string }
	labels         map[string]string

	// flag has an unmarshaler and an unexported field, but no references.
	flag struct{ text string }
)

func (f flag) MarshalText() ([]byte, error)  { return []byte(f.text), nil }
func (f *flag) UnmarshalText(b []byte) error { f.text = string(b); return nil }

// overwrite changes everything that can be reached from v.
func overwrite(v reflect.Value) {
	switch v.Kind() {
	case reflect.Pointer:
		if !v.IsNil() {
			overwrite(v.Elem())
		}
	case reflect.Struct:
		for f, field := range v.Fields() {
			if f.IsExported() || f.Anonymous {
				overwrite(field)
			}
		}
	case reflect.Slice, reflect.Array, reflect.Map:
		for _, elem := range v.Seq2() {
			overwrite(elem)
		}
		if v.Kind() == reflect.Map {
			v.Clear()
		}
	}
	if v.CanSet() {
		v.SetZero()
	}
}

func TestCopyEqualsAnotherDecoding(t *testing.T) {
	const fields = `"Data":"AQI=","Names":["a"],"Hidden":"h","At":"2030-01-02T03:04:05+01:00","Raw":[1],"Flag":"on","Empty":[],` +
		`"Numbers":[[1,2],null,[]],"Pair":[1,null],"Labels":{"a":"b"},"Texts":{"c":"d"},"ByID":{"1":{"a":[{"Data":"Aw=="}],"b":[{"Data":"BA=="}]},"2":{},"3":null}`
	c := For[nested]()
	if !c.CanCopy() {
		t.Fatalf("cannot copy: %v", c.Check())
	}
	for _, data := range []string{`{}`, `{` + fields + `,"Next":{` + fields + `,"Next":{}}}`} {
		var original, first, second, want nested
		for _, v := range []*nested{&original, &want} {
			if err := c.Decode([]byte(data), v); err != nil {
				t.Fatal(err)
			}
		}
		c.Copy(&first, &original)
		c.Copy(&second, &first)
		overwrite(reflect.ValueOf(&first).Elem())
		for _, got := range []nested{original, second} {
			if !reflect.DeepEqual(got, want) {
				t.Errorf("got %+v, want %+v", got, want)
			}
		}
	}
}

func TestCannotCopyWhatAnUnmarshalerMayShare(t *testing.T) {
	for _, c := range []*Codec{For[one[big.Int]](), For[[]*big.Int](), For[map[netip.Addr]int](), For[wrapperspb.BytesValue](), For[chan int]()} {
		if c.CanCopy() {
			t.Errorf("%v can be copied", c.Type())
		}
	}
}
