package apijson

import (
	"encoding/json"
	"net/netip"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/jsonschema-go/jsonschema"
	"google.golang.org/protobuf/encoding/prototext"
	"google.golang.org/protobuf/reflect/protodesc"
	"google.golang.org/protobuf/types/descriptorpb"
	"google.golang.org/protobuf/types/known/timestamppb"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/clusterd/internal/entities/codec"
)

type order struct {
	audit
	Note     string `json:"note,omitempty"`
	Items    []item `json:"items"`
	Tags     []string
	Stock    map[int]uint8
	Labels   map[string]string
	Position [2]float32
	Photo    []byte
	Serial   *int64 `json:",string"`
	Big      int64
	Paid     bool
	Address  netip.Addr
	Extra    json.RawMessage
	Parent   *order
	Secret   string `json:"-"`
}

type audit struct{ At time.Time }

type item struct {
	Quantity int8 `json:"count"`
}

const fullOrder = `{"At":"2030-01-02T03:04:05Z","note":"a\"[é","items":[{"count":-128}],"Tags":["1","b"],"Stock":{"7":255},` +
	`"Labels":{"a":"b"},"Position":[1.5,2],"Photo":"AAE=","Serial":"12","Big":9007199254740993,"Paid":true,"Address":"::1","Extra":[{}],"Parent":null}`

func check(t testing.TB, err error) {
	if t.Helper(); err != nil {
		t.Fatal(err)
	}
}

func typeOf[T any](t testing.TB) Type {
	typ, err := For(reflect.TypeFor[T]())
	check(t, err)
	return typ
}

// validator returns a function that checks JSON against a schema of typ.
func validator(t testing.TB, describe func(*Schemas, Type) *jsonschema.Schema, typ Type) func([]byte) error {
	s := NewSchemas()
	text, err := json.Marshal(&jsonschema.Schema{AllOf: []*jsonschema.Schema{describe(s, typ)}, Defs: s.Definitions})
	check(t, err)
	var root jsonschema.Schema
	check(t, json.Unmarshal([]byte(strings.ReplaceAll(string(text), RefPrefix, "#/$defs/")), &root))
	resolved, err := root.Resolve(nil)
	check(t, err)
	return func(data []byte) error {
		var value any
		if err := json.Unmarshal(data, &value); err != nil {
			return err
		}
		return resolved.Validate(value)
	}
}

// roundTrip checks that a body and a query string both stand for the same T, which fits its schemas.
func roundTrip[T any](t *testing.T, body, query string) {
	t.Helper()
	typ := typeOf[T](t)
	var values [2]T
	for i, failure := range []*Error{typ.Decode([]byte("\ufeff"+body+"\r\n"), &values[0]), NewSchemas().Parameters(typ).Decode(query, &values[1])} {
		if got, err := typ.Encode(values[i]); failure != nil || string(got) != body {
			t.Errorf("form %d: got %s, %v, %v; want %s", i, got, failure, err, body)
		}
	}
	check(t, validator(t, (*Schemas).Request, typ)([]byte(body)))
	check(t, validator(t, (*Schemas).Result, typ)([]byte(body)))
}

func TestRoundTrip(t *testing.T) {
	type tree []tree
	roundTrip[order](t, fullOrder, `at=2030-01-02T03:04:05Z&NOTE=a"[%C3%A9&items=[{"count":-128}]&tags=1&tags=b&stock={"7":255}&`+
		`labels={"a":"b"}&position=1.5&position=2&photo=AAE%3D&serial=12&big=9007199254740993&paid=true&address=::1&extra=[{}]`)
	roundTrip[*item](t, `{"count":0}`, "")
	roundTrip[struct{}](t, `{}`, "")
	roundTrip[string](t, `"null"`, "value=null")
	roundTrip[string](t, "\"\ufeff\"", "value=%EF%BB%BF")
	roundTrip[[]int](t, `[1,2]`, "value=1&value=2")
	roundTrip[tree](t, `[[[]]]`, "value=[[[]]]")
	roundTrip[wrapperspb.Int64Value](t, `"5"`, "value=5")
	roundTrip[*timestamppb.Timestamp](t, `"2030-01-02T03:04:05Z"`, "value=2030-01-02T03:04:05Z")
	roundTrip[*descriptorpb.FieldDescriptorProto](t, `{"number":3,"label":"LABEL_REPEATED","typeName":"7"}`, "number=3&label=LABEL_REPEATED&typeName=7")
}

func TestRecursionThroughUnnamedTypes(t *testing.T) {
	type Node struct{ Edges []struct{ *Node } }
	type link *struct{ Next link }
	roundTrip[Node](t, `{"Edges":[{"Edges":[{"Edges":null}]}]}`, `edges=[{"Edges":[{"Edges" : null}]}]`)
	roundTrip[link](t, `{"Next":{"Next":null}}`, `next={}`)
	if validator(t, (*Schemas).Request, typeOf[Node](t))([]byte(`{"Edges":[{"Edges":[{"Edges":1}]}]}`)) == nil {
		t.Error("the schema does not constrain nested values")
	}
}

type cents int64

// UnmarshalJSON accepts quotes, which only Go 1.26 removes for it.
func (c *cents) UnmarshalJSON(data []byte) error {
	return json.Unmarshal([]byte(strings.Trim(string(data), `"`)), (*int64)(c))
}

func TestQuotedFieldWithUnmarshaler(t *testing.T) {
	type price struct {
		Amount cents `json:",string"`
	}
	roundTrip[price](t, `{"Amount":"12"}`, "amount=12")
}

func TestParametersThatDifferInCase(t *testing.T) {
	var source descriptorpb.FileDescriptorProto
	check(t, prototext.Unmarshal([]byte(`name: "login.proto" message_type { name: "Login"
		field { name: "user_name" number: 1 type: TYPE_STRING }
		field { name: "username" number: 2 type: TYPE_STRING } }`), &source))
	file, err := protodesc.NewFile(&source, nil)
	check(t, err)
	got, failure := NewSchemas().Parameters(Type{message: file.Messages().Get(0)}).toJSON("username=ada")
	if want := `{"username":"ada"}`; string(got) != want {
		t.Errorf("got %s, %v; want %s", got, failure, want)
	}
}

func TestNilResultIsEmpty(t *testing.T) {
	list, _ := typeOf[[]item](t).Encode([]item(nil))
	set, _ := typeOf[map[string]bool](t).Encode(map[string]bool(nil))
	if got := string(list) + string(set); got != "[]{}" {
		t.Errorf("got %s, want []{}", got)
	}
}

var badBodies = []struct {
	body, pointer, message string
	breaksSchema           bool
}{
	{`{"items":[{},{"cuont":1}]}`, "#/items/1/cuont", `field "items.1.cuont" is unknown; expected one of: count`, true},
	{`{"items":[{"count":128}]}`, "#/items/0/count", "integer from -128 to 127", true},
	{`{"items":[null]}`, "#/items/0", "must be an object", true},
	{`{"items":1e999}`, "#/items", "must be an array", true},
	{`{"Secret":"x"}`, "#/Secret", "is unknown", true},
	{`{"note":"a","NOTE":"b"}`, "#/NOTE", "more than once", true},
	{`{"note":"\u0000"}`, "#/note", "NUL", true},
	{`{"note":"\ud83d"}`, "#/note", "surrogate", false},
	{`{"Big":null}`, "#/Big", "must be an integer", true},
	{`{"Parent":{"Paid":"yes"}}`, "#/Parent/Paid", "true or false", true},
	{`{"Stock":{"x":1}}`, "#/Stock/x", "not a valid key", false},
	{`{"Stock":{"1":1,"01":2}}`, "#/Stock/01", "more than once", false},
	{`{"Stock":{"1":-1}}`, "#/Stock/1", "from 0 to 255", true},
	{`{"Labels":{"a/b ~":1}}`, "#/Labels/a~1b%20~0", "must be a string", true},
	{`{"Labels":{"\u0000":""}}`, "#/Labels/%00", "NUL", false},
	{`{"Position":[1,2,3]}`, "#/Position", "must have 2 elements", true},
	{`{"Photo":[1]}`, "#/Photo", "base64", true},
	{`{"Serial":12}`, "#/Serial", "a string that contains an integer", true},
	{`{"Serial":" 12"}`, "#/Serial", "a string that contains an integer", false},
	{`{"At":"yesterday"}`, "#/At", "a time such as", false},
	{`{"Address":1}`, "#/Address", "must be a string", true},
	{`{"Address":"x"}`, "#/Address", "unable to parse IP", false},
	{`null`, "#", "the body must be an object", true},
	{" ", "#", "is empty", false},
	{"{}\n {}", "#", "line 2, column 2", false},
	{`{“note”:1}`, "#", "column 2: invalid character '“'", false},
	{`{"note":"`, "#", "unexpected end", false},
	{"{\"note\":\"caf\xe9\"}", "#", "UTF-8", false},
	{"{\x00}\x00", "#", "UTF-8", false},
}

func TestBadBodies(t *testing.T) {
	typ := typeOf[*order](t)
	validate := validator(t, (*Schemas).Request, typ)
	for _, c := range badBodies {
		err := typ.Decode([]byte(c.body), new(*order))
		if err == nil || err.Pointer() != c.pointer || !strings.Contains(err.Error(), c.message) {
			t.Errorf("%s: got %#v, want %q at %s", c.body, err, c.message, c.pointer)
		}
		if c.breaksSchema && validate([]byte(c.body)) == nil {
			t.Errorf("%s fits the schema", c.body)
		}
	}
	err := typeOf[*descriptorpb.FieldDescriptorProto](t).Decode([]byte(`{"nmae":""}`), new(*descriptorpb.FieldDescriptorProto))
	if err == nil || !strings.Contains(err.Error(), "nmae") {
		t.Errorf("got %v, want an error that names the field of the message", err)
	}
}

func TestLimits(t *testing.T) {
	typ := typeOf[json.RawMessage](t)
	for limit, body := range map[int]func(n int) string{
		maxDepth:      func(n int) string { return strings.Repeat("[", n) + `"\"[["` + strings.Repeat("]", n) },
		maxContainers: func(n int) string { return "[" + strings.Repeat("{},", n-1) + "0]" },
	} {
		at, beyond := typ.Decode([]byte(body(limit)), new(json.RawMessage)), typ.Decode([]byte(body(limit+1)), new(json.RawMessage))
		if at != nil || beyond == nil {
			t.Errorf("got %v at %d and %v beyond, want only the second to fail", at, limit, beyond)
		}
	}
}

func TestDecodedSizeIsBounded(t *testing.T) {
	type large struct{ Data [12 << 20]byte }
	type request struct {
		Values   []large
		Pointers []*large
		ByName   map[string]large
	}
	typ := typeOf[request](t)
	for _, body := range []string{`{"Values":[{},{},{}]}`, `{"Pointers":[{},{},{}]}`, `{"ByName":{"a":{},"b":{},"c":{}}}`} {
		if err := typ.Decode([]byte(body), new(request)); err == nil || !strings.Contains(err.Error(), "32 MiB") {
			t.Errorf("%s: got %v, want an error that names the limit", body, err)
		}
	}
	if err := typ.Decode([]byte(`{"Pointers":[{},{},null, null]}`), new(request)); err != nil {
		t.Errorf("got %v within the limit", err)
	}
}

func TestBadParameters(t *testing.T) {
	fields, whole := NewSchemas().Parameters(typeOf[order](t)), NewSchemas().Parameters(typeOf[int](t))
	for want, err := range map[string]*Error{
		`parameter "bgi" is unknown`:           fields.Decode("bgi=1", new(order)),
		`parameter "Big" must be an integer`:   fields.Decode(`big=1,"Paid":true`, new(order)),
		`parameter "Paid" must be true`:        fields.Decode("paid=", new(order)),
		`parameter "Parent" must be an object`: fields.Decode("parent=null", new(order)),
		`parameter "big" appears more`:         fields.Decode("big=1&big=2", new(order)),
		`parameter "note" must be encoded`:     fields.Decode("note=%E9", new(order)),
		`the query string is not valid`:        fields.Decode("note=%", new(order)),
		`parameter "value" is missing`:         whole.Decode("", new(int)),
		`parameter "value" appears more`:       whole.Decode("value=1&Value=2", new(int)),
		`parameter "value" must be an integer`: whole.Decode("value=x", new(int)),
	} {
		if err == nil || !strings.HasPrefix(err.Error(), want) {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}

type pair[A, B any] struct {
	First  A
	Second B
}

func TestDefinitionNames(t *testing.T) {
	s, outer, generic := NewSchemas(), typeOf[item](t), typeOf[pair[int, []item]](t)
	type item struct{ Other bool }
	var got []string
	for _, schema := range []*jsonschema.Schema{s.Result(generic), s.Result(outer), s.Request(outer), s.Result(typeOf[item](t))} {
		got = append(got, strings.TrimPrefix(schema.Ref, RefPrefix))
	}
	if diff := cmp.Diff(got, []string{"PairIntItem", "Item", "ItemInput", "Item2"}); diff != "" {
		t.Error(diff)
	}
}

// FuzzDecode checks that an accepted request can be stored and fits the schema, and that no error
// mentions a Go type.
func FuzzDecode(f *testing.F) {
	f.Add(fullOrder)
	f.Add("{}")
	f.Add(`tags=a&tags=b&big=1&items=[{"count":1}]`)
	for _, c := range badBodies {
		f.Add(c.body)
	}
	typ, stored := typeOf[order](f), codec.For[order]()
	parameters, validate := NewSchemas().Parameters(typ), validator(f, (*Schemas).Result, typ)
	f.Fuzz(func(t *testing.T, input string) {
		var values [2]order
		for i, failure := range []*Error{typ.Decode([]byte(input), &values[0]), parameters.Decode(input, &values[1])} {
			if failure != nil {
				if strings.Contains(failure.predicate, "apijson.") && !strings.Contains(input, "apijson") {
					t.Errorf("got %v", failure)
				}
				continue
			}
			_, err := stored.Encode(&values[i])
			check(t, err)
			data, err := typ.Encode(values[i])
			check(t, err)
			if json.Unmarshal(data, new(any)) == nil { // the validator needs numbers that fit a float64
				check(t, validate(data))
			}
		}
	})
}
