package codec

import (
	"encoding/json"
	"math/big"
	"net/netip"
	"reflect"
	"testing"
	"time"
)

// assorted has a field for each case that the canonical form distinguishes.
type assorted struct {
	Text    string `json:"z<é"`
	Quoted  string `json:",string"`
	Flag    *bool  `json:",string"`
	Count   int    `json:",string"`
	Float   float64
	Bool    bool `json:",omitempty"`
	Number  json.Number
	Bytes   []byte
	Pair    [2]one[int]
	None    [0]int
	List    []assorted
	Lists   [][]int
	Slice   *[]int
	Next    *assorted
	ByName  map[string]one[[]string]
	ByInt   map[int]*int
	ByAddr  map[netip.Addr]bool
	ByTime  map[time.Time]int // different keys can have the same text
	At      time.Time
	Until   *time.Time
	Big     big.Int
	Raw     json.RawMessage
	Address netip.Addr
}

// FuzzCanonical compares the canonical form with its definition, from which stored fingerprints were made.
func FuzzCanonical(f *testing.F) {
	for _, seed := range []string{
		`{}`,
		`{"z<é":"<\u2028\"\\\ufffd\b\u007f","Quoted":"\"a\\n\"","Flag":"false","Count":"7","Float":-0.0,"Bool":true,"Number":0.0,"Bytes":"AA=="}`,
		`{"z<é":"0","Quoted":"\"0\"","Float":1e21,"Number":-0,"Bytes":"","Pair":[{},{"A":1}],"Slice":[],"Next":{},"ByName":{}}`,
		`{"List":[{},{"List":[]},{"Next":{"Count":"1"}}],"Lists":[[],null,[0]],"Slice":[0]}`,
		`{"ByName":{"b":{"A":[]},"a\"":{"A":[""]},"a":{},"a ":{},"":{}},"ByInt":{"10":0,"9":null,"-1":1},"ByAddr":{"::1":false}}`,
		`{"ByTime":{"2030-01-02T03:04:05+01:07":1,"2030-01-02T03:04:05.0+01:07":1}}`,
		`{"At":"2030-01-02T03:04:05Z","Until":"0001-01-01T00:00:00Z","Big":12345678901234567890123,"Address":"::1"}`,
		`{"Raw":{"b":0, "a":["\u0041\/",1.0,{}],"b":""},"Next":{"Raw":null,"Next":{"Raw":"\u0041"}}}`,
	} {
		f.Add([]byte(seed))
	}
	format := must(newJSONFormat(reflect.TypeFor[assorted]())).(jsonFormat)
	f.Fuzz(func(t *testing.T, text []byte) {
		var v assorted
		if json.Unmarshal(text, &v) != nil {
			t.Skip("not a value")
		}
		data, err := format.encode(&v)
		if err != nil {
			t.Skip("cannot be stored")
		}
		tree, _ := prune(format.root, must(parse(data)), false)
		if got, want := must(format.canonical(&v, data)), must(marshal(tree)); string(got) != string(want) {
			t.Errorf("got %s, want %s", got, want)
		}
	})
}

// prune removes zero struct fields from tree, replaces empty slices and maps
// with null, and reports whether tree is itself a zero value. quoted is true
// for a field with the "string" option.
func prune(s *schema, tree any, quoted bool) (pruned any, zero bool) {
	kind := s.typ.Kind()
	switch {
	case tree == nil:
		return nil, true
	case s.marshals:
		return tree, reflect.DeepEqual(tree, must(parse(marshaledZero(s.typ))))
	case kind == reflect.Pointer:
		tree, _ = prune(s.elem, tree, quoted)
		return tree, false
	}
	switch node := tree.(type) {
	case map[string]any:
		pruneObject(s, node)
		zero = len(node) == 0
	case []any:
		zero = kind == reflect.Array || len(node) == 0
		for i := range node {
			elem, elemZero := prune(s.elem, node[i], false)
			node[i], zero = elem, zero && elemZero
		}
	case string:
		zero = node == "" || quoted && (node == "0" || node == "false" || node == `""`)
	case json.Number:
		zero = node == "0" || node == "-0"
	case bool:
		zero = !node
	}
	if zero && (kind == reflect.Slice || kind == reflect.Map) {
		return nil, true
	}
	return tree, zero
}

func pruneObject(s *schema, object map[string]any) {
	if s.typ.Kind() == reflect.Map {
		for key, value := range object {
			object[key], _ = prune(s.elem, value, false)
		}
	}
	for _, f := range s.fields {
		if value, zero := prune(f.schema, object[f.name], f.quoted); zero {
			delete(object, f.name)
		} else {
			object[f.name] = value
		}
	}
}
