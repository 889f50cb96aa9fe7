package released

import (
	"encoding/json"
	"fmt"
	"math"
	"net/netip"
	"slices"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/remote"
)

// The types in this file cover the rules of encoding/json. Their values are recorded, so add new ones
// instead of changing them.

type numbers struct {
	Bools    []bool
	Int      int
	Int8     int8
	Int16    int16
	Int32    int32
	Int64    int64
	Uint     uint
	Uint8    uint8
	Uint16   uint16
	Uint32   uint32
	Uint64   uint64
	Float32s []float32
	Float64s []float64
	Duration time.Duration
	Number   json.Number
}

var extremeNumbers = numbers{
	[]bool{true, false}, math.MinInt32, math.MinInt8, math.MinInt16, math.MaxInt32, math.MinInt64,
	math.MaxUint32, math.MaxUint8, math.MaxUint16, math.MaxUint32, math.MaxUint64,
	[]float32{0.1, 1e-6, 1e-7, 1e21, 16777216, math.MaxFloat32, math.SmallestNonzeroFloat32},
	[]float64{0, math.Copysign(0, -1), -2.5, 1.0 / 3, 1e-6, 1e-7, 1e-10, 1e20, 1e21, math.MaxFloat64, math.SmallestNonzeroFloat64},
	-90 * time.Minute, "1.50e+400",
}

type words []string

var escapedWords = words{"", "zürich 😀", `"\/`, "<&>", "\x00\b\f\n\r\t\x1f\x7f", "\u2028\u2029\ufffd", `{"$actor":"text"}`}

type containers struct {
	Bytes    []byte
	Array    [2]byte
	Nested   [][]int
	Pointers []*int
	ByString map[string]int
	ByInt    map[int8]bool
	ByText   map[netip.Addr]struct{}
	Next     *containers
}

var fullContainers = containers{
	Bytes:    []byte{0, 0xfb, 0xff, 0xfe},
	Array:    [2]byte{1, 255},
	Nested:   [][]int{nil, {}, {1, 2}},
	Pointers: []*int{nil, new(0)},
	ByString: map[string]int{"b": 1, "a": 2, "B": 3, "": 4, "ü<": 5},
	ByInt:    map[int8]bool{10: true, 9: false, -1: true},
	ByText:   map[netip.Addr]struct{}{netip.MustParseAddr("::1"): {}, netip.MustParseAddr("127.0.0.1"): {}},
	Next:     &containers{Bytes: []byte{}, Nested: [][]int{}, ByString: map[string]int{}},
}

type tagged struct {
	Renamed string    `json:"new-name"`
	Empty   []int     `json:",omitempty"`
	Zero    time.Time `json:",omitzero"`
	Quoted  int64     `json:"quoted,string"`
	Ignored int       `json:"-"`
	Größe   int
	flattened
	*Optional
}

type (
	flattened struct{ Inner string }
	Optional  struct{ Note string } // encoding/json cannot allocate an unexported embedded struct
)

var fullTagged = tagged{"a", []int{1}, upgradeTime, math.MaxInt64, 0, 2, flattened{"b"}, &Optional{"c"}}

type marshalers struct {
	Times  []time.Time
	Addr   netip.Addr
	Raw    json.RawMessage
	Points []point
}

// point has its JSON methods on the pointer, and writes white space that the encoder removes.
type point struct{ X, Y int }

func (p *point) MarshalJSON() ([]byte, error) { return fmt.Appendf(nil, "[ %d, %d ]", p.X, p.Y), nil }

func (p *point) UnmarshalJSON(data []byte) error { return json.Unmarshal(data, &[]*int{&p.X, &p.Y}) }

var fullMarshalers = marshalers{
	[]time.Time{{}, time.Date(2000, 1, 2, 3, 4, 5, 600, time.FixedZone("", -90*60))},
	netip.MustParseAddr("127.0.0.1"), json.RawMessage(`{"b":[1.0,null],"a":{}}`), []point{{1, -2}},
}

type refs struct {
	Named, Entity, Zero actor.Ref[string]
	Omitted             actor.Ref[string] `json:",omitzero"`
	Pointer             *actor.Ref[string]
	List                []actor.Ref[string]
	Map                 map[string]actor.Ref[string]
	Embedded            labeledRef
}

type labeledRef struct {
	actor.Ref[string]
	Label string
}

func namedRef(sys *actor.System) actor.Ref[string] {
	return actor.RefOf[string](sys, pa.NewPID("n1:1", "parent/child"))
}

func fullRefs(sys *actor.System) refs {
	return refs{
		Named:    namedRef(sys),
		Entity:   actor.EntityRef[string](sys, "room", `{ü} "<a/b>"`),
		Pointer:  new(namedRef(sys)),
		List:     []actor.Ref[string]{actor.RefOf[string](sys, pa.NewPID("[::1]:7", "$a1"))},
		Map:      map[string]actor.Ref[string]{"a": namedRef(sys)},
		Embedded: labeledRef{namedRef(sys), "b"},
	}
}

// clientRef returns a ref to an actor of a client whose gateway is node 1. Other nodes reach it through that one.
func clientRef(sys *actor.System) actor.Ref[string] {
	if sys.Address() == "n1:1" {
		return actor.RefOf[string](sys, pa.NewPID("app~host:1", "inbox"))
	}
	return actor.RefOf[string](sys, pa.NewPID("n1:1", "$via/app~host:1/inbox"))
}

// An order is received as a changedOrder by another version of the program, which has removed, added and
// respelled fields.
type (
	order struct {
		UserID  string
		Removed containers
		Cents   int32
		Note    *string
	}
	changedOrder struct {
		Cents  float64
		UserId string
		Note   string
		Added  []int `json:",omitempty"` // otherwise it would count as the new name of Removed
	}
)

type level uint8

var registrationErrors = []error{
	remote.RegisterType[numbers]("released.Numbers"),
	remote.RegisterType[words]("released.Words"),
	remote.RegisterType[containers]("released.Containers"),
	remote.RegisterType[tagged]("released.Tagged"),
	remote.RegisterType[*tagged]("released.TaggedPointer"),
	remote.RegisterType[marshalers]("released.Marshalers"),
	remote.RegisterType[refs]("released.Refs"),
	remote.RegisterType[actor.Ref[string]]("released.Ref"),
	remote.RegisterType[level]("released.Level"),
	remote.RegisterType[map[string]int]("released.Map"),
	remote.RegisterType[struct{}]("released.Empty"),
	remote.RegisterType[order]("released.Order"),
}

func plainCases() []plainCase {
	all := slices.Concat(
		onEachPath("numbers", constant(extremeNumbers)),
		onEachPath("words", constant(escapedWords)),
		onEachPath("containers", constant(fullContainers)),
		onEachPath("tagged", constant(fullTagged)),
		onEachPath("tagged-zero", constant(tagged{})),
		onEachPath("pointer", constant(&fullTagged)),
		onEachPath("marshalers", constant(fullMarshalers)),
		onEachPath("refs", fullRefs),
		onEachPath("refs-zero", constant(refs{})),
		onEachPath("ref", namedRef),
		onEachPath("client-ref", clientRef),
		onEachPath("named-number", constant(level(3))),
		onEachPath("map", constant(map[string]int{"soup": 2, "salad": 0})),
		onEachPath("nil-map", constant(map[string]int(nil))),
		onEachPath("empty", constant(struct{}{})),
		onEachPathAs("changed-type", constant(order{"ada", fullContainers, 250, nil}), constant(changedOrder{Cents: 250, UserId: "ada"})),
	)
	for _, v := range []any{
		true, false, -2, int8(-3), int16(-300), int32(-70000), int64(math.MinInt64 + 1),
		uint(2), uint8(200), uint16(300), uint32(70000), uint64(math.MaxUint64 - 1), uintptr(3),
		float32(0.1), 0.1, math.Inf(-1), math.NaN(), complex64(1 - 2i), 3 - 4i, "zürich", []byte{0, 0xff},
	} {
		all = append(all, builtInMessage(v))
	}
	return all
}

func constant[T any](v T) func(*actor.System) T { return func(*actor.System) T { return v } }
