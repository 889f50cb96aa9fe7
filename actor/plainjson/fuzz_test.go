package plainjson_test

import (
	"encoding/binary"
	"encoding/json"
	"math"
	"reflect"
	"testing"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/actor/plainjson"
)

type (
	// allPlain has every kind of value that needs no help from encoding/json.
	allPlain struct {
		hidden
		*Promoted
		B  bool
		I  int8
		J  int64 `json:"j,omitempty"`
		U  uint64
		F  float32 `json:",omitempty"`
		G  float64 `json:",omitzero"`
		S  namedText
		Y  []byte
		A  [2]uint8
		T  time.Time `json:",omitzero"`
		R  actor.Ref[int]
		L  []string
		M  map[string]string
		K  map[int16][]*float64 `json:"<k>"`
		D  directory
		P  *allPlain
		Ps []allPlain `json:",omitempty"`
	}
	Promoted struct{ E uint16 }

	// mixed has plain values beside each kind of value that is left to encoding/json.
	mixed struct {
		*Inner
		I  int
		S  string
		Q  int `json:",string"`
		N  json.Number
		W  json.RawMessage
		H  hoarder
		X  *textSpy
		Y  []byteSpy
		A  [2]spy
		K  map[keySpy]int
		M  map[string]textHoarder
		P  *mixed
		Ps []mixed
	}
)

// FuzzAgreesWithJSON decodes a document into one of a fixed list of types, because reflection never frees one. It
// then encodes the result, and the input itself as a string and as numbers.
func FuzzAgreesWithJSON(f *testing.F) {
	types := typesOf(allPlain{}, mixed{}, order{}, branch{}, embedder{}, withRef{}, directory{}, "", 0.0, []int{}, map[string]string{})
	sys := newSystem(f)
	for len(types) < 64 {
		types = append(types, newGenerator(sys, uint64(len(types))).typ(3))
	}
	for i, typ := range types {
		v := reflect.New(typ)
		newGenerator(sys, uint64(i)).fill(v.Elem(), 3)
		f.Add(uint8(i), compareEncoding(f, v.Interface()))
	}
	f.Add(uint8(0), []byte(`{"Visible":"\u00e9\n","E":65535,"B":true,"I":-128,"j":1,"U":18446744073709551615,"F":3.4e38,"G":-0.0,"S":"é",`+
		`"Y":"AQ==","A":[0,255],"T":"2030-01-02T03:04:05.6+01:00","R":{"$actor":"a"},"L":["","\ud83d\ude00"],"M":{"a":"b","a":"c"}}`))
	f.Add(uint8(0), []byte(` { "<k>" : { "-1" : [ null , 1e-7 ] } , "D" : { "a" : { "b" : null } } , "P" : { "Ps" : [ { } , { "P" : null } ] } } `))
	f.Add(uint8(1), []byte(`{"Depth":1,"Spy":{"N":2},"I":3,"S":"s","Q":"4","N":5.0,"W":[{"a":"]"}],"H":{},"X":"x","Y":[6],"A":[{},{"N":7}]}`))
	f.Add(uint8(1), []byte(`{"K":{"k":1},"M":{"m":"t"},"P":{"I":1,"X":null},"Ps":[{"I":2},{"X":"y","Ps":[]}]}`))

	f.Fuzz(func(t *testing.T, choice uint8, data []byte) {
		typ := types[int(choice)%len(types)]
		compareStrictDecoding(t, typ, data)
		if v := compareDecoding(t, typ, data); v != nil {
			compareEncoding(t, v)
		}
		compareEncoding(t, string(data))
		if len(data) >= 8 {
			bits := binary.LittleEndian.Uint64(data)
			compareEncoding(t, math.Float64frombits(bits))
			compareEncoding(t, math.Float32frombits(uint32(bits)))
		}
	})
}

func TestFuzzedTypesReachTheirPaths(t *testing.T) {
	plain, mixed := plainjson.PathsOf(reflect.TypeFor[allPlain]()), plainjson.PathsOf(reflect.TypeFor[mixed]())
	if plain.HoldsOpaque {
		t.Error("allPlain is left to encoding/json")
	}
	if mixed.Opaque || !mixed.HoldsOpaque {
		t.Error("mixed is not decoded in two steps")
	}
}
