package plainjson_test

import (
	"encoding/json"
	"fmt"
	"reflect"
	"runtime"
	"strings"
	"testing"

	"github.com/pando-go/pando/actor/plainjson"
)

func TestKeepsLimitOfNesting(t *testing.T) {
	const maxJSONDepth = 10000
	type nested []nested
	nest := func(open, middle, end string, depth int) []byte {
		return []byte(strings.Repeat(open, depth) + middle + strings.Repeat(end, depth))
	}
	for _, depth := range []int{plainjson.ShallowDepth / 2, plainjson.ShallowDepth, plainjson.ShallowDepth + 1, maxJSONDepth, maxJSONDepth + 1} {
		compareDecoding(t, reflect.TypeFor[branch](), nest(`{"Next":`, "null", "}", depth))
		compareDecoding(t, reflect.TypeFor[directory](), nest(`{"a":`, "null", "}", depth))
		compareDecoding(t, reflect.TypeFor[nested](), nest("[", "", "]", depth))
		compareDecoding(t, reflect.TypeFor[struct{ A json.RawMessage }](), fmt.Appendf(nil, `{"A":%s}`, nest("[", "", "]", depth-1)))
	}
	if read, ok := plainjson.DecodeShallow(reflect.TypeFor[nested](), nest("[", "", "", 1<<20)); ok || read > plainjson.ShallowDepth+1 {
		t.Errorf("followed %d brackets, want at most %d", read, plainjson.ShallowDepth+1)
	}
}

// allocated returns the bytes that unmarshal allocates for a document, including garbage.
func allocated(unmarshal func([]byte, any) error, typ reflect.Type, data []byte) int64 {
	var before, after runtime.MemStats
	v := reflect.New(typ).Interface()
	runtime.ReadMemStats(&before)
	_ = unmarshal(data, v) // other tests compare the errors
	runtime.ReadMemStats(&after)
	return int64(after.TotalAlloc - before.TotalAlloc)
}

// list returns the start of an array of about 16 KiB, up to a comma.
func list(element string) string { return "[" + strings.Repeat(element+",", 16<<10/(len(element)+1)) }

// manyKeys returns the start of an object with distinct short keys, up to a comma.
func manyKeys(element string) string {
	b := []byte("{")
	for i := 0; len(b) < 16<<10; i++ {
		b = fmt.Appendf(b, `"%d":%s,`, i, element)
	}
	return string(b)
}

type (
	// Large has a short document, {}.
	Large  struct{ Words [128]int64 }
	medium struct{ Words [16]int64 }
	odd    struct{ Bytes [97]byte } // the allocator rounds its size up
)

// hostile has documents that need much memory for their length. Each lacks its last element and bracket.
var hostile = []struct {
	typ   reflect.Type
	start string
}{
	{reflect.TypeFor[[]Large](), list("{}")},
	{reflect.TypeFor[[]*Large](), list("{}")},
	{reflect.TypeFor[[]*odd](), list("{}")},
	{reflect.TypeFor[[][]Large](), list("[{}]")},
	{reflect.TypeFor[[][]int](), list("[1]")},
	{reflect.TypeFor[[]struct{ *Inner }](), list(`{"Depth":1}`)},
	{reflect.TypeFor[[]int](), list("1")},
	{reflect.TypeFor[[]string](), list(`""`)},
	{reflect.TypeFor[[]string](), list(`"\n\n"`)},
	{reflect.TypeFor[[]string](), list("\"\xff\"")},
	{reflect.TypeFor[[]string](), list(`"\ud800"`)},
	{reflect.TypeFor[[]branch](), list(`{"Spy":""}`)},
	{reflect.TypeFor[[]map[string]int](), list("{}")},
	{reflect.TypeFor[[]map[string]medium](), list(`{"":{}}`)},
	{reflect.TypeFor[[]map[string]Large](), list(`{"":{}}`)},
	{reflect.TypeFor[map[int]medium](), manyKeys("{}")},
	{reflect.TypeFor[map[string]Large](), manyKeys("{}")},
	{reflect.TypeFor[map[string]bool](), manyKeys("true")},
}

func TestMemoryOfHostileInput(t *testing.T) {
	for _, test := range hostile {
		last, end := "", "]"
		if test.typ.Kind() == reflect.Map {
			last, end = `"-1":`, "}"
		}
		for name, data := range map[string]string{
			"valid":      strings.TrimSuffix(test.start, ",") + end,
			"truncated":  test.start,
			"wrong type": test.start + last + "1.5" + end,
		} {
			plainjson.PathsOf(test.typ) // once for each type
			got, base := allocated(unmarshalStored, test.typ, []byte(data)), allocated(json.Unmarshal, test.typ, []byte(data))
			if limit := base + 16<<10 + 50*int64(len(data)); got > limit {
				t.Errorf("%v, %s %.20q: allocated %d bytes, want at most %d; encoding/json needs %d", test.typ, name, data, got, limit, base)
			}
		}
	}
}

func TestSlicesAreNoLargerThanThoseOfJSON(t *testing.T) {
	bytesOf := func(unmarshal func([]byte, any) error, data []byte) (n int) {
		var v [][]int64
		if err := unmarshal(data, &v); err != nil {
			t.Fatal(err)
		}
		for _, inner := range v {
			n += 8 * cap(inner)
		}
		return n + 24*cap(v)
	}
	for _, element := range []string{"[]", "[1]", "[1,2,3]", "[1,2,3,4,5]"} {
		data := []byte(list(element+strings.Repeat(" ", 8)) + "[]]")
		if plainjson.GivesUp(reflect.TypeFor[[][]int64](), data) {
			t.Errorf("%s: gave up", element)
		}
		if got, limit := bytesOf(unmarshalStored, data), bytesOf(json.Unmarshal, data)+1<<10; got > limit {
			t.Errorf("%s: got %d bytes, want at most %d", element, got, limit)
		}
	}
}

func TestBudgetAdmitsDenseDocuments(t *testing.T) {
	for typ, data := range map[reflect.Type]string{
		reflect.TypeFor[[]int]():               "[" + strings.Repeat("1,", 100000) + "1]",
		reflect.TypeFor[[]string]():            list(`"a"`) + `"a"]`,
		reflect.TypeFor[[]*struct{ A int }]():  list(`{}`) + `{}]`,
		reflect.TypeFor[map[int]int]():         manyKeys("1") + `"-1":1}`,
		reflect.TypeFor[[]map[string]string](): list(`{"color":"green"}`) + "{}]",
		reflect.TypeFor[map[string]Large]():    `{"a":{},"b":{}}`,
	} {
		if plainjson.GivesUp(typ, []byte(data)) {
			t.Errorf("gave up on %v", typ)
		}
	}
}
