package valuetest

import (
	"encoding/json"
	"fmt"
	"io"
	"math"
	"math/big"
	"net"
	"net/netip"
	"net/url"
	"time"
	_ "time/tzdata"

	"github.com/pando-go/pando/actor"
)

// None of these types is registered.
type (
	Base  struct{ ID int }
	Extra struct{ Note string }
	Point struct{ X, Y int }

	// Plain has the fields that every check of types accepts.
	Plain struct {
		Base
		*Extra
		F        float64
		F32      float32
		S        string
		Keys     map[string]int
		ByInt    map[int]string
		T        time.Time
		D        time.Duration
		I        int64
		U        uint64
		List     []int
		Bytes    []byte
		Array    [2]byte
		P, Q     *int
		PList    *[]int
		Big      *big.Int
		Rat      *big.Rat
		Addr     netip.Addr
		IP       net.IP
		Raw      json.RawMessage `json:",omitempty"`
		Skipped  int             `json:"-"`
		OmitList []int           `json:",omitempty"`
		OmitMap  map[string]int  `json:",omitempty"`
		OmitP    *int            `json:",omitempty"`
		Quoted   int64           `json:",string"`
		Renamed  int             `json:"other"`
		Stamp    *Stamp
		OwnJSON  Money
	}
	RawField   struct{ Raw json.RawMessage }
	BigFloat   struct{ F *big.Float }
	BigValue   struct{ N big.Int }
	AnyField   struct{ V any }
	ErrField   struct{ Err error }
	Unexported struct {
		Name  string
		count int
	}
	StructKeys struct{ M map[Point]int }
	URLField   struct{ U *url.URL }
	RefField   struct{ To []actor.Ref[string] }
	RefInside  struct{ To Set }

	// Stamp, Money and Set have their own JSON.
	Stamp struct {
		time.Time
		By string
	}
	Money struct{ cents int64 }
	Set   struct{ refs []actor.Ref[string] }
)

func (s Stamp) MarshalJSON() ([]byte, error)  { return json.Marshal([]any{s.Time, s.By}) }
func (s *Stamp) UnmarshalJSON(b []byte) error { return json.Unmarshal(b, &[]any{&s.Time, &s.By}) }
func (m Money) MarshalJSON() ([]byte, error)  { return json.Marshal(m.cents) }
func (m *Money) UnmarshalJSON(b []byte) error { return json.Unmarshal(b, &m.cents) }
func (s Set) MarshalJSON() ([]byte, error)    { return json.Marshal(s.refs) }
func (s *Set) UnmarshalJSON(b []byte) error   { return json.Unmarshal(b, &s.refs) }

// value is a row of the table. Unless a field says otherwise, it arrives equal on each path.
type value[T any] struct {
	name string
	make func(actor.Ref[string]) T

	arrives    func(actor.Ref[string]) T // the copy that arrives, if the contract allows a difference
	movesEqual bool                      // that difference does not apply to a moving state
	unstorable string                    // a part of the error of a typed entity
}

func is[T any](name string, v T) value[T] {
	return value[T]{name: name, make: func(actor.Ref[string]) T { return v }}
}

func (v value[T]) exceptInMove() value[T] {
	v.movesEqual = true
	return v
}

func (v value[T]) as(arrives T) value[T] {
	v.arrives = func(actor.Ref[string]) T { return arrives }
	return v
}

func (v value[T]) notStored(reason string) value[T] {
	v.unstorable = reason
	return v
}

var (
	inBerlin  = time.Date(2026, 3, 28, 9, 0, 0, 0, must(time.LoadLocation("Europe/Berlin")))
	inNewYork = time.Date(1880, 1, 1, 0, 0, 0, 0, must(time.LoadLocation("America/New_York")))
	now       = time.Now()
	shared    = new(int)
	third     = new(big.Float).SetPrec(200).Quo(big.NewFloat(1), big.NewFloat(3))
)

var plainValues = []value[Plain]{
	is("zero", Plain{}),
	is("NaN", Plain{F: math.NaN()}).notStored("NaN"),
	is("+Inf", Plain{F: math.Inf(1)}).notStored("Inf"),
	is("-0", Plain{F: math.Copysign(0, -1)}),
	is("extreme floats", Plain{F: math.SmallestNonzeroFloat64, F32: math.MaxFloat32}),
	is("extreme integers", Plain{I: math.MinInt64, U: math.MaxUint64, Quoted: math.MaxInt64}),
	is("text", Plain{S: "<é>\u2028\ufffd😀\"\\"}),
	is("NUL", Plain{S: "a\x00b"}).notStored("NUL"),
	is("string cut inside a rune", Plain{S: "café"[:4]}).notStored("UTF-8"),
	is("binary map keys", Plain{Keys: map[string]int{"\xfe": 1, "\xff": 2}}).notStored("UTF-8"),
	is("integer map keys", Plain{ByInt: map[int]string{-1: "a"}}),
	is("time in UTC", Plain{T: time.Date(2026, 3, 28, 9, 0, 0, 123456789, time.UTC)}),
	is("time in a named zone", Plain{T: inBerlin}).as(Plain{T: must(time.Parse(time.RFC3339, "2026-03-28T09:00:00+01:00"))}),
	is("time with seconds in its offset", Plain{T: inNewYork}).as(Plain{T: inNewYork.UTC()}),
	is("time.Now", Plain{T: now}).as(Plain{T: must(time.Parse(time.RFC3339, now.Format(time.RFC3339Nano)))}),
	is("time after 9999", Plain{T: time.Unix(1<<40, 0).UTC()}).notStored("year"),
	is("Duration", Plain{D: math.MaxInt64}),
	is("empty slices and map", Plain{List: []int{}, Bytes: []byte{}, Keys: map[string]int{}}),
	is("bytes", Plain{Bytes: []byte{0, 255}, Array: [2]byte{1, 2}}),
	is("empty slice, omitempty", Plain{OmitList: []int{}}).as(Plain{}),
	is("empty map, omitempty", Plain{OmitMap: map[string]int{}}).as(Plain{}),
	is("pointers to zero", Plain{P: new(int), OmitP: new(int)}),
	is("pointer to a nil slice", Plain{PList: new([]int)}).as(Plain{}),
	is("two pointers to one value", Plain{P: shared, Q: shared}).as(Plain{P: new(int), Q: new(int)}).exceptInMove(),
	is("embedded structs, tags", Plain{Base: Base{1}, Extra: &Extra{}, Renamed: 2}),
	is("omitted by its tag", Plain{Skipped: 1}).as(Plain{}),
	is("*big.Int, *big.Rat", Plain{Big: new(big.Int).Lsh(big.NewInt(-1), 100), Rat: big.NewRat(1, 3)}),
	is("netip.Addr", Plain{Addr: netip.MustParseAddr("fe80::1%eth0")}),
	is("net.IP of 4 bytes", Plain{IP: net.IP{10, 0, 0, 1}}).as(Plain{IP: net.IPv4(10, 0, 0, 1)}),
	is("own MarshalJSON", Plain{OwnJSON: Money{250}}),
	is("own MarshalJSON, embeds a time", Plain{Stamp: &Stamp{time.Unix(1, 0).UTC(), "ada"}}),
	is("RawMessage with spaces", Plain{Raw: json.RawMessage(`{"a": 1}`)}).as(Plain{Raw: json.RawMessage(`{"a":1}`)}),
}

// table has the rows by their type. A type that is refused has the name of its field.
var table = []rows{
	rowsOf("", plainValues...),
	rowsOf("", is("nil RawMessage", RawField{}).as(RawField{json.RawMessage("null")})),
	rowsOf("", is("*big.Float", BigFloat{third}).as(BigFloat{must(reparse(third))})),
	rowsOf("BigValue.N", is("big.Int by value", BigValue{*big.NewInt(7)})),
	rowsOf("AnyField.V",
		is("int64 in any", AnyField{int64(1<<53 + 1)}),
		is("uint64 in any", AnyField{uint64(math.MaxUint64)}),
		is("struct in an interface", AnyField{Point{1, 2}})),
	rowsOf("ErrField.Err", is("wrapped sentinel in a field", ErrField{fmt.Errorf("read: %w", io.EOF)})),
	rowsOf("Unexported.count", is("unexported field", Unexported{"a", 3})),
	rowsOf("StructKeys.M", is("struct map keys", StructKeys{map[Point]int{{1, 2}: 3}})),
	rowsOf("URLField.U.User.username", is("*url.URL", URLField{&url.URL{Host: "example.com", User: url.User("ada")}})),
	rowsOf("", value[RefField]{name: "ref", unstorable: "RefField.To", make: func(r actor.Ref[string]) RefField {
		return RefField{[]actor.Ref[string]{r, {}}}
	}}),
	rowsOf("", value[RefInside]{name: "ref in a type with a marshaler", make: func(r actor.Ref[string]) RefInside {
		return RefInside{Set{[]actor.Ref[string]{r}}}
	}}),
	rowsOf("", is("[]string", []string{"a"}), is("nil slice", []string(nil))),
	rowsOf("", is("time.Duration", time.Second)),
	rowsOf("", is("pointer", &Point{1, 2}), is("nil pointer", (*Point)(nil))),
}

// reparse returns what the marshalers of f make of it.
func reparse(f *big.Float) (*big.Float, error) {
	parsed := new(big.Float)
	return parsed, parsed.UnmarshalText(must(f.MarshalText()))
}
