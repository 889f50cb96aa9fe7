package value

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"encoding/hex"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/pando-go/pando/examples/cql/internal/syntax"
)

func TestParse(t *testing.T) {
	for _, c := range []struct {
		typ  Type
		kind syntax.Kind
		text string
		want string // hexadecimal; "" = refused
	}{
		{Int, syntax.Integer, "-2", "fffffffe"},
		{Int, syntax.Integer, "2147483648", ""},
		{Int, syntax.String, "1", ""},
		{Bigint, syntax.Integer, "258", "0000000000000102"},
		{Smallint, syntax.Integer, "258", "0102"},
		{Tinyint, syntax.Integer, "128", ""},
		{Text, syntax.String, "é", "c3a9"},
		{Text, syntax.String, "\xff", ""},
		{ASCII, syntax.String, "é", ""},
		{Blob, syntax.Blob, "00ff", "00ff"},
		{Blob, syntax.Blob, "00f", ""},
		{Boolean, syntax.Boolean, "true", "01"},
		{Double, syntax.Float, "-infinity", "fff0000000000000"},
		{Float, syntax.Integer, "1", "3f800000"},
		{Timestamp, syntax.String, "1970-01-01 01:00:01+0100", "00000000000003e8"},
		{Timestamp, syntax.String, "1970-01-01T00:00:01.5Z", "00000000000005dc"},
		{Timestamp, syntax.Integer, "1", "0000000000000001"},
		{Timestamp, syntax.String, "yesterday", ""},
		{Date, syntax.String, "1970-01-02", "80000001"},
		{Time, syntax.String, "00:00:01.000000001", "000000003b9aca01"},
		{Time, syntax.Integer, "86400000000000", ""},
		{Inet, syntax.String, "::ffff:1.2.3.4", "01020304"},
		{Inet, syntax.String, "here", ""},
		{UUID, syntax.UUID, "123e4567-e89b-42d3-a456-426614174000", "123e4567e89b42d3a456426614174000"},
		{TimeUUID, syntax.UUID, "123e4567-e89b-42d3-a456-426614174000", ""},
	} {
		b, err := c.typ.Parse(syntax.Term{Kind: c.kind, Text: c.text})
		if got := hex.EncodeToString(b); got != c.want || (err == nil) != (c.want != "") {
			t.Errorf("%s %q: got %s, %v, want %s", c.typ, c.text, got, err, c.want)
		}
	}
}

// compare is the order of values as they are, for the types whose keys are not their bytes.
func compare(t Type, a, b []byte) int {
	num := func(b []byte) int64 { return int64(binary.BigEndian.Uint64(b)) }
	switch t.Kind {
	case Int.Kind:
		return cmp.Compare(int32(binary.BigEndian.Uint32(a)), int32(binary.BigEndian.Uint32(b)))
	case Bigint.Kind:
		return cmp.Compare(num(a), num(b))
	case Double.Kind:
		return cmp.Compare(math.Float64frombits(uint64(num(a))), math.Float64frombits(uint64(num(b))))
	case UUID.Kind, TimeUUID.Kind:
		time := func(b []byte) uint64 {
			return uint64(b[6]&15)<<56 | uint64(b[7])<<48 | uint64(binary.BigEndian.Uint16(b[4:]))<<32 | uint64(binary.BigEndian.Uint32(b))
		}
		if v := cmp.Compare(a[6]>>4, b[6]>>4); v != 0 || a[6]>>4 != 1 {
			return cmp.Or(v, bytes.Compare(a, b))
		}
		if t.Kind == UUID.Kind {
			return cmp.Or(cmp.Compare(time(a), time(b)), bytes.Compare(a[8:], b[8:]))
		}
		signed := func(x, y byte) int { return cmp.Compare(int8(x), int8(y)) }
		return cmp.Or(cmp.Compare(time(a), time(b)), slices.CompareFunc(a[8:], b[8:], signed))
	}
	return bytes.Compare(a, b)
}

// TestKeysHaveTheOrderOfValues: in both directions, and each key gives its value back.
func TestKeysHaveTheOrderOfValues(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	random := func(typ Type) []byte {
		n := lengths[typ.Kind]
		if n == 0 {
			n = r.IntN(4)
		}
		b := make([]byte, n)
		for i := range b {
			b[i] = []byte{0, 1, 0x7F, 0x80, 0xFF, byte(r.Uint32())}[r.IntN(6)]
		}
		switch typ.Kind {
		case UUID.Kind:
			b[6] = b[6]&15 | []byte{0x10, 0x40}[r.IntN(2)]
		case TimeUUID.Kind:
			b[6] = b[6]&15 | 0x10
		case Double.Kind:
			if math.IsNaN(math.Float64frombits(binary.BigEndian.Uint64(b))) || bytes.Equal(b, []byte{0x80, 7: 0}) {
				clear(b) // NaN is last, whatever its bits, and -0 comes before 0
			}
		}
		return b
	}
	for _, typ := range []Type{Int, Bigint, Double, UUID, TimeUUID, Blob} {
		for range 3_000 {
			a, b := random(typ), random(typ)
			ka, kb := typ.AppendKey(nil, a), typ.AppendKey(nil, b)
			want := compare(typ, a, b)
			if got := bytes.Compare(ka, kb); got != want {
				t.Fatalf("%s: %x and %x: got order %d of the keys %x and %x, want %d", typ, a, b, got, ka, kb, want)
			}
			if got := bytes.Compare(Descending(ka), Descending(kb)); got != -want {
				t.Fatalf("%s: %x and %x descending: got order %d, want %d", typ, a, b, got, -want)
			}
			up, err := Ascending(Descending(ka))
			if err != nil || !bytes.Equal(up, ka) {
				t.Fatalf("%s: key %x: got %x, %v back", typ, ka, up, err)
			}
			if back, err := typ.DecodeKey(up); err != nil || !bytes.Equal(back, a) {
				t.Fatalf("%s: got %x, %v back, want %x", typ, back, err, a)
			}
		}
	}
}

// TestElements: a client's list costs bounded memory, whatever it says of its length.
func TestElements(t *testing.T) {
	one := "\x00\x00\x00\x04\x00\x00\x00\x07"
	for _, c := range []struct {
		list string
		want int // less than 0: refused
	}{
		{"\x00\x00\x00\x02" + one + one, 2}, {"\x00\x00\x00\x00", 0}, {"", -1}, {"\x00\x00\x00\x02" + one, -1},
		{"\x00\x00\x00\x01\x00\x00\x00\x09" + one, -1}, {"\x00\x01\x00\x00" + strings.Repeat(one, 1<<16), -1},
	} {
		if got, err := List(Int).Elements([]byte(c.list)); len(got) != max(c.want, 0) || (err != nil) != (c.want < 0) {
			t.Errorf("%.20q: got %d values, %v, want %d", c.list, len(got), err, c.want)
		}
	}
}

func TestNamed(t *testing.T) {
	for kind, name := range names {
		if kind >= kindList {
			continue
		}
		if got, err := Named(strings.ToUpper(name)); err != nil || got.Kind != kind || got.String() != name {
			t.Errorf("%s: got %v, %v", name, got, err)
		}
	}
	if _, err := Named("counter"); err == nil {
		t.Error("counter: got no error")
	}
	if got := Map(Text, Set(Blob)).String(); got != "map<text, set<blob>>" {
		t.Errorf("got %s", got)
	}
}

// FuzzValues: no bytes of a stranger that pass Check make anything panic, and they come
// back from their key.
func FuzzValues(f *testing.F) {
	f.Add(uint16(0x0C), []byte("0123456789abcdef"))
	f.Fuzz(func(t *testing.T, kind uint16, b []byte) {
		typ := Type{Kind: Kind(kind)}
		_, _ = typ.DecodeKey(b) // an error at most
		_, _ = Ascending(b)
		if names[typ.Kind] == "" || typ.Check(b) != nil {
			return
		}
		if back, err := typ.DecodeKey(typ.AppendKey(nil, b)); err != nil || !bytes.Equal(back, b) {
			t.Errorf("%s %x: got %x, %v back", typ, b, back, err)
		}
	})
}
