package codec

import (
	"bytes"
	"encoding/hex"
	"encoding/json"
	"log/slog"
	"net/netip"
	"reflect"
	"strconv"
	"testing"
	"time"
)

// withTag returns a pointer to a struct whose only field, Value, has a JSON tag.
func withTag[T any](value T, tag string) any {
	field := reflect.StructField{Name: "Value", Type: reflect.TypeFor[T](), Tag: reflect.StructTag("json:" + strconv.Quote(tag))}
	v := reflect.New(reflect.StructOf([]reflect.StructField{field}))
	v.Elem().Field(0).Set(reflect.ValueOf(value))
	return v.Interface()
}

func codecOf(pointer any) *Codec { return Of(reflect.TypeOf(pointer).Elem()) }

type (
	// day and host override MarshalText, but inherit AppendText.
	day       struct{ time.Time }
	host      struct{ netip.Addr }
	wrapsHost struct{ host }
	appends   int
	amount    struct{ json.Number }
	Link      struct{ Next linked }
	linked    struct{ *Link }
	// nonzero cannot encode its zero value.
	nonzero struct{ label }
)

func (d day) MarshalText() ([]byte, error)          { return d.AppendFormat(nil, time.DateOnly), nil }
func (h host) MarshalText() ([]byte, error)         { return []byte("host " + h.String()), nil }
func (appends) AppendText(b []byte) ([]byte, error) { return append(b, "text"...), nil }

func (n nonzero) MarshalText() ([]byte, error) {
	if n.text == "" {
		panic("zero")
	}
	return n.label.MarshalText()
}

// TestTypeIsRefusedUnlessItKeepsItsEncoding has types that Go 1.27 may encode differently than Go 1.26. A type
// must be refused if the present toolchain does so, and only then.
func TestTypeIsRefusedUnlessItKeepsItsEncoding(t *testing.T) {
	local := host{netip.IPv6Loopback()}
	for name, tt := range map[string]struct {
		value any
		want  string // with Go 1.26
	}{
		"embed a struct":         {withTag(one[int]{1}, ",embed"), `{"Value":{"A":1}}`},
		"embed a pointer":        {withTag(&one[int]{1}, ",omitempty,embed"), `{"Value":{"A":1}}`},
		"embed a map":            {withTag(map[string]int{"a": 1}, ",embed"), `{"Value":{"a":1}}`},
		"embed raw JSON":         {withTag(json.RawMessage(`{"a":1}`), ",embed"), `{"Value":{"a":1}}`},
		"embed a marshaler":      {withTag(nonzero{label{"a"}}, ",embed"), `{"Value":"a"}`},
		"embed a number":         {withTag(1, ",embed"), `{"Value":1}`},
		"embed with a name":      {withTag(one[int]{1}, "v,embed"), `{"v":{"A":1}}`},
		"format":                 {withTag([]byte{1}, ",format:hex"), `{"Value":"AQ=="}`},
		"misspelled string":      {withTag(1, ",string "), `{"Value":1}`},
		"string on a slice":      {withTag([]int{1}, ",string"), `{"Value":[1]}`},
		"string on a struct":     {withTag(one[int]{1}, ",string"), `{"Value":{"A":1}}`},
		"string on a marshaler":  {withTag(label{"a"}, ",string"), `{"Value":"a"}`},
		"foreign options":        {withTag(one[int]{1}, ",inline,required, omitempty,"), `{"Value":{"A":1}}`},
		"dash":                   {withTag(1, "-,"), `{"-":1}`},
		"punctuation":            {withTag(1, "<a b:é>"), `{"<a b:é>":1}`},
		"only AppendText":        {new(appends(1)), `1`},
		"key with AppendText":    {&map[appends]int{1: 1}, `{"1":1}`},
		"inherited AppendText":   {&local, `"host ::1"`},
		"inherited twice":        {&wrapsHost{local}, `"host ::1"`},
		"inherited by a key":     {&map[day]int{{}: 1}, `{"0001-01-01":1}`},
		"behind MarshalJSON":     {&day{}, `"0001-01-01T00:00:00Z"`},
		"embedded number":        {&amount{"1"}, `{"Number":1}`},
		"recursive by embedding": {&linked{}, `{}`},
		"blank field":            {&struct{ _ one[int] }{}, `{}`},
		"invalid zero value":     {&one[nonzero]{nonzero{label{"a"}}}, `{"A":"a"}`},
	} {
		got, _ := marshal(tt.value)
		if err := codecOf(tt.value).Check(); (err == nil) != (string(got) == tt.want) {
			t.Errorf("%s: got error %v for a type that is encoded as %#q, and as %#q with Go 1.26", name, err, got, tt.want)
		}
	}
}

type (
	strictInt  int
	lenientInt int
	ownText    string
)

func (i *strictInt) UnmarshalJSON(b []byte) error { return json.Unmarshal(b, (*int)(i)) }
func (i *lenientInt) UnmarshalJSON(b []byte) error {
	return json.Unmarshal(bytes.Trim(b, `"`), (*int)(i))
}
func (s *ownText) UnmarshalText(b []byte) error { *s = ownText(b); return nil }

func TestQuotedUnmarshalerIsRefusedUnlessItDecodes(t *testing.T) {
	for _, v := range []any{
		withTag(strictInt(7), ",string"), withTag(new(strictInt(7)), ",omitempty,string"),
		withTag(lenientInt(7), ",string"), withTag(ownText("a"), ",string"),
	} {
		got := codecOf(v).New()
		decodes := json.Unmarshal(must(marshal(v)), got) == nil && reflect.DeepEqual(got, v)
		if err := codecOf(v).Check(); (err == nil) != decodes {
			t.Errorf("%T: got error %v; decodes: %t", v, err, decodes)
		}
	}
}

func TestFieldIsDecodedOrUnknown(t *testing.T) {
	for _, tag := range []string{"", ",case:strict", ",case:ignore"} {
		for _, name := range []string{"Value", "VALUE", "value", "va_lue"} {
			v := withTag(0, tag)
			unknown := must(codecOf(v).DecodeState([]byte(`{"`+name+`":1}`), v)) != nil
			if decoded := !reflect.ValueOf(v).Elem().IsZero(); decoded == unknown {
				t.Errorf("tag %q, name %s: decoded and unknown are both %t", tag, name, decoded)
			}
		}
	}
}

func TestOmittedFieldIsOptional(t *testing.T) {
	for _, tag := range []string{"", ",omitempty", ",omitzero", ",omitempty ", ", omitempty", ",omitEmpty"} {
		v := withTag(0, tag)
		described, _, _ := Describe(reflect.TypeOf(v).Elem())
		if got, want := described.Fields()[0].Optional, string(must(marshal(v))) == "{}"; got != want {
			t.Errorf("tag %q: got optional %t, want %t", tag, got, want)
		}
	}
}

// TestStoredValuesDoNotDependOnToolchain has the bytes and fingerprints of Go 1.26, with which releases have stored data.
func TestStoredValuesDoNotDependOnToolchain(t *testing.T) {
	for _, tt := range []struct {
		value               any
		stored, fingerprint string
	}{
		{new(string), `"<&>\u2028\"\\/\b\f\n\u001f` + "\x7f\ufffdé😀" + `"`, "3a153ab2"},
		{new([]float64), `[-0,0.1,1e-7,0.000001,100000000000000000000,1e+21,5e-324]`, "f4785eea"},
		{new([]float32), `[0.1,1e-7,16777216,3.4028235e+38]`, "7e94beab"},
		{new([]json.Number), `[0,-0,1.0,1E400]`, "9782fa2b"},
		{new(two[json.Number]), `{"B":0,"A":-0}`, "44136fa3"},
		{new(two[[]byte]), `{"B":"/+8=","A":""}`, "c0a01531"},
		{new(two[[2]byte]), `{"B":[1,2],"A":[0,0]}`, "c3f74c0b"},
		{new(two[time.Duration]), `{"B":1500000000,"A":0}`, "becbd473"},
		{new(two[time.Time]), `{"B":"2030-01-02T03:04:05.06+01:07","A":"0001-01-01T00:00:00Z"}`, "90ce5f7e"},
		{new(two[label]), `{"B":"<\u2029>","A":""}`, "3c71f6b3"},
		{new(map[string]*int), `{"":null,"\n":0,"<":1,"\u2028":2,"` + "\uff5e" + `":3,"😀":4}`, "912de98d"},
		{new(map[int8][]int), `{"-1":[],"10":null,"9":[0]}`, "1e92d6f8"},
		{new(map[netip.Addr]uint64), `{"":0,"::1":18446744073709551615}`, "be8508ad"},
		{withTag("", ",string"), `{"Value":"\"<\\u2028\\n\""}`, "46340269"},
		{withTag(new(bool), ",string"), `{"Value":"false"}`, "0a228e7f"},
		{withTag(0.0, ",string"), `{"Value":"1e-7"}`, "530d1536"},
		{withTag(json.Number(""), ",string"), `{"Value":"0"}`, "44136fa3"},
		{withTag(one[int]{}, ",omitempty"), `{"Value":{"A":0}}`, "44136fa3"},
		{new(two[json.RawMessage]), `{"B":{"b":0,"a":["\u0041\/<",1.0],"b":"\u2028"},"A":null}`, "2393eb50"},
	} {
		c := codecOf(tt.value)
		if unknown, err := c.DecodeState([]byte(tt.stored), tt.value); err != nil || unknown != nil {
			t.Fatalf("decode %s: got unknown fields %v, error %v", tt.stored, unknown, err)
		}
		data := must(c.Encode(tt.value))
		if got := hex.EncodeToString(must(c.Fingerprint(tt.value, data))[:4]); string(data) != tt.stored || got != tt.fingerprint {
			t.Errorf("got %s with fingerprint %s, want %s with %s", data, got, tt.stored, tt.fingerprint)
		}
	}
}

// Only Go 1.27 escapes line separators in the output of a marshaler.
func TestFingerprintIgnoresEscapesOfMarshaler(t *testing.T) {
	c, v := For[json.RawMessage](), json.RawMessage("\"\u2028\"")
	if plain, escaped := must(c.Fingerprint(&v, v)), must(c.Fingerprint(&v, []byte(`"\u2028"`))); string(plain) != string(escaped) {
		t.Errorf("got the fingerprints %x and %x, want equal ones", plain, escaped)
	}
}

// Index digests and the records of stored types contain these names.
func TestRecordedTypesDoNotDependOnToolchain(t *testing.T) {
	for want, c := range map[string]*Codec{
		"custom json.RawMessage": For[json.RawMessage](),
		"custom json.Number":     For[json.Number](),
		"text time.Time":         For[time.Time](),
		"text netip.Addr":        For[netip.Addr](),
		"int64":                  For[time.Duration](),

		"custom codec.overridesOf[encoding/json.RawMessage]": For[overridesOf[json.RawMessage]](),
	} {
		if got := c.Encoding().Type; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

// A later Go may call methods that this package does not know. Here, a schema overlooks known ones.
func TestUnknownMarshalerIsRefused(t *testing.T) {
	for _, typ := range []reflect.Type{reflect.TypeFor[overrides](), reflect.TypeFor[label](), reflect.TypeFor[slog.Level]()} {
		wantError(t, typ.String(), probeZero(&schema{typ: typ}, "T"), "unexpectedly encodes")
	}
}
