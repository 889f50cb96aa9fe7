package plainjson_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"runtime/debug"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/actor/plainjson"
)

type (
	Player struct {
		Score int `json:",omitempty"`
		Next  *Player
	}
	badge struct{ Rank int }
	seat  struct {
		*Player
		badge
		Bet int
	}
	// tagSet is a map with its own marshaler.
	tagSet map[string]bool
	scores map[string]int

	// game has each kind of place that can be shared.
	game struct {
		Turn    *Player
		ByName  map[string]*Player
		Players []Player
		Pair    [2]Player `json:",omitzero"`
		Seats   []seat
		Tables  map[int]struct{ Dealer *Player }
		Badge   *badge
		Count   *int           `json:",string"`
		Total   int            `json:",string"`
		Scores  scores         `json:",omitempty"`
		Again   map[string]int `json:",omitempty"`
		Current *scores
		Tags    [2]tagSet
		Names   []textSpy
		Name    *textSpy
		Empty   [2]*struct{}
		Self    *game
	}
)

func (s tagSet) MarshalJSON() ([]byte, error) { return json.Marshal(slices.Sorted(maps.Keys(s))) }

func (s *tagSet) UnmarshalJSON(data []byte) error {
	var tags []string
	err := json.Unmarshal(data, &tags)
	if len(tags) > 0 {
		*s = tagSet{}
	}
	for _, tag := range tags {
		(*s)[tag] = true
	}
	return err
}

func sameMap(a, b any) bool { return reflect.ValueOf(a).Pointer() == reflect.ValueOf(b).Pointer() }

var sharingCases = map[string]struct {
	build func(*game)
	holds func(*game) bool
}{
	"pointer": {
		func(g *game) { g.Turn = &Player{Score: 1}; g.ByName = map[string]*Player{"a": g.Turn, "b": {Score: 1}} },
		func(g *game) bool { return g.Turn == g.ByName["a"] && g.Turn != g.ByName["b"] && g.Turn.Score == 1 },
	},
	"cycle": {
		func(g *game) { g.Turn = &Player{}; g.Turn.Next = g.Turn },
		func(g *game) bool { return g.Turn.Next == g.Turn },
	},
	"empty map under two types": {
		func(g *game) { g.Scores = scores{}; g.Again = g.Scores },
		func(g *game) bool { return g.Scores != nil && sameMap(g.Scores, g.Again) },
	},
	"map with a marshaler": {
		func(g *game) { g.Tags[0] = tagSet{"a": true}; g.Tags[1] = g.Tags[0] },
		func(g *game) bool { return g.Tags[0]["a"] && sameMap(g.Tags[0], g.Tags[1]) },
	},
	"element of a slice, from a map's value": {
		func(g *game) {
			g.Players = make([]Player, 100)
			g.Turn, g.Tables = &g.Players[0], map[int]struct{ Dealer *Player }{1: {&g.Players[99]}, 2: {}}
		},
		func(g *game) bool {
			return g.Turn == &g.Players[0] && g.Tables[1].Dealer == &g.Players[99] && len(g.Tables) == 2
		},
	},
	"element with a marshaler": {
		func(g *game) { g.Names = []textSpy{{"a"}, {"b"}}; g.Name = &g.Names[1] },
		func(g *game) bool { return g.Name == &g.Names[1] && g.Name.text == "b" },
	},
	"omitted field of an omitted array": {
		func(g *game) { g.Count = &g.Pair[1].Score },
		func(g *game) bool { return g.Count == &g.Pair[1].Score },
	},
	"field of a pointer's target": {
		func(g *game) { g.Turn = &Player{Score: 2}; g.Count = &g.Turn.Score },
		func(g *game) bool { return g.Count == &g.Turn.Score && *g.Count == 2 },
	},
	"field in a string": {
		func(g *game) { g.Total = 3; g.Count = &g.Total },
		func(g *game) bool { return g.Count == &g.Total && g.Total == 3 },
	},
	"field that is a map": {
		func(g *game) { g.Scores = scores{"a": 1}; g.Current = &g.Scores },
		func(g *game) bool { return g.Current == &g.Scores && g.Scores["a"] == 1 },
	},
	"embedded pointer": {
		func(g *game) { g.Turn = &Player{Score: 4}; g.Seats = []seat{{Player: g.Turn, Bet: 5}, {Bet: 6}} },
		func(g *game) bool { return g.Seats[0] == seat{Player: g.Turn, Bet: 5} && g.Seats[1] == seat{Bet: 6} },
	},
	"embedded struct": {
		func(g *game) { g.Seats = []seat{{badge: badge{7}}, {badge: badge{8}}}; g.Badge = &g.Seats[1].badge },
		func(g *game) bool { return g.Badge == &g.Seats[1].badge && g.Badge.Rank == 8 && g.Seats[0].Rank == 7 },
	},
	"the state itself": {
		func(g *game) { g.Self = g },
		func(g *game) bool { return g.Self == g },
	},
}

func appendState(t testing.TB, v any) []byte {
	t.Helper()
	data, err := plainjson.AppendState(nil, v, false)
	if err != nil {
		t.Fatal(err)
	}
	return data
}

func needsLinks(v any) bool {
	data, _ := plainjson.AppendState(nil, v, true)
	return data != nil
}

// moveState decodes the state that from points to into another.
func moveState(t testing.TB, from, to any) (dropped string) {
	t.Helper()
	data := appendState(t, from)
	dropped, err := plainjson.UnmarshalState(data, to)
	if err != nil {
		t.Fatalf("%.500q: %v", data, err)
	}
	return dropped
}

func TestStateKeepsSharing(t *testing.T) {
	for name, test := range sharingCases {
		t.Run(name, func(t *testing.T) {
			var sent, got game
			test.build(&sent)
			moveState(t, &sent, &got)
			data := appendState(t, &sent)
			if !test.holds(&got) || !needsLinks(&sent) {
				t.Errorf("the sharing is lost in %q", data)
			}
			if again := appendState(t, &got); !bytes.Equal(again, data) {
				t.Errorf("the result is encoded as %q, want %q", again, data)
			}
		})
	}
}

func TestFormatOfState(t *testing.T) {
	type bank struct{ Chips int }
	type player struct {
		Score int
		Note  string `json:",omitempty"`
	}
	state := struct {
		Seats     []player
		Turn      *player
		Bank, Pot *bank
	}{Seats: []player{{Score: 3}}, Bank: &bank{9}}
	const lists = "\x1e" + `[["Score","Note"]]`
	if got, want := appendState(t, &state), `{"Seats":[{"Score":3}],"Turn":null,"Bank":{"Chips":9},"Pot":null}`+lists; string(got) != want {
		t.Errorf("got %q, want %q", got, want)
	}
	state.Turn, state.Pot = &state.Seats[0], state.Bank
	if got, want := appendState(t, &state), `#0={"Seats":[#1={"Score":3}],"Turn":&1,"Bank":&2,"Pot":&2},#2={"Chips":9}`+lists; string(got) != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestEqualValuesNeedNoLinks(t *testing.T) {
	g := game{
		Turn: &Player{}, ByName: map[string]*Player{"a": {}}, Players: make([]Player, 2), Seats: []seat{{Player: &Player{}}},
		Count: new(0), Scores: scores{}, Again: map[string]int{}, Empty: [2]*struct{}{{}, {}},
	}
	if needsLinks(&g) {
		t.Errorf("got %q", appendState(t, &g))
	}
}

// Each random value is in a state twice, so that every kind of type is written with links.
func TestStatesOfRandomTypes(t *testing.T) {
	sys := newSystem(t)
	for seed := range uint64(500) {
		g := newGenerator(sys, seed)
		typ := g.typ(3)
		if plainjson.CheckState(reflect.PointerTo(typ)) != nil {
			continue
		}
		v, want := reflect.New(typ), reflect.New(typ)
		g.fill(v.Elem(), 3)
		plain, err := plainjson.Append(nil, v.Interface())
		if _, decodeErr := plainjson.Unmarshal(plain, want.Interface()); err != nil || decodeErr != nil {
			continue // a marshaler has failed
		}
		if got, hasLinks := plainjson.FlattenState(appendState(t, v.Interface())); !hasLinks && !bytes.Equal(got, plain) {
			t.Fatalf("seed %d: got %q, want %q", seed, got, plain)
		}
		sent := reflect.New(reflect.ArrayOf(2, v.Type()))
		sent.Elem().Index(0).Set(v)
		sent.Elem().Index(1).Set(v)
		got := reflect.New(sent.Type().Elem())
		moveState(t, sent.Interface(), got.Interface())
		first, second := got.Elem().Index(0), got.Elem().Index(1)
		again, _ := plainjson.Append(nil, first.Interface())
		if wanted, _ := plainjson.Append(nil, want.Interface()); !first.Equal(second) && typ.Size() > 0 || !bytes.Equal(again, wanted) {
			t.Fatalf("seed %d: got %q, want two pointers to %q", seed, again, wanted)
		}
	}
}

type listNode struct {
	Prev, Next *listNode
	To         actor.Ref[int]
}

func newList(n int, doubly bool) *listNode {
	head := new(listNode)
	for last := head; n > 1; n, last = n-1, last.Next {
		if last.Next = new(listNode); doubly {
			last.Next.Prev = last
		}
	}
	return head
}

func TestLongChainsNeedLittleStack(t *testing.T) {
	const n = 50_000
	sys := newSystem(t)
	defer debug.SetMaxStack(debug.SetMaxStack(1 << 20))
	done := make(chan struct{})
	go func() { // a new goroutine has a small stack
		defer close(done)
		for _, doubly := range []bool{false, true} {
			head, got, count := newList(n, doubly), (*listNode)(nil), 0
			for node := head; node != nil; node = node.Next {
				node.To = actor.EntityRef[int](sys, "kind", "id")
			}
			data, err := plainjson.AppendState(nil, &head, false)
			if _, decodeErr := plainjson.UnmarshalState(data, &got); err != nil || decodeErr != nil || sys.BindRefs(&got) != nil {
				t.Errorf("got %v and %v", err, decodeErr)
			}
			for ; got != nil && got.To.System() == sys && (!doubly || got.Next == nil || got.Next.Prev == got); got = got.Next {
				count++
			}
			if count != n {
				t.Errorf("doubly linked %v: %d of %d nodes are intact", doubly, count, n)
			}
		}
	}()
	<-done
}

func TestSharedValuesAreWrittenOnce(t *testing.T) {
	node := new(listNode)
	for range 100 { // as a tree, it has 2^100 nodes
		node = &listNode{Prev: node, Next: node}
	}
	if data := appendState(t, node); len(data) > 5000 {
		t.Errorf("got %d bytes", len(data))
	} else if plain, _ := plainjson.FlattenState(data); plain != nil {
		t.Errorf("flattened it to %d bytes", len(plain))
	}
}

func TestStateRefusesSliceThatContainsItself(t *testing.T) {
	type tree struct {
		Children []tree
		Labels   map[string]int
	}
	root := tree{Children: make([]tree, 2)}
	root.Children[0], root.Children[1] = root, root
	if _, err := plainjson.AppendState(nil, &root, false); err == nil || !strings.Contains(err.Error(), "cyclic") {
		t.Errorf("got %v, want an error about the cycle", err)
	}
}

func TestFlattenStateCopies(t *testing.T) {
	for name, test := range sharingCases {
		var g game
		test.build(&g)
		want, _ := plainjson.Append(nil, &g) // nil for a cycle
		got, hasLinks := plainjson.FlattenState(appendState(t, &g))
		var decoded game
		if _, err := plainjson.Unmarshal(got, &decoded); g.Count != nil || err != nil && want == nil {
			continue // the option "string" does not apply to links
		}
		if again, _ := plainjson.Append(nil, &decoded); !hasLinks || !bytes.Equal(again, want) {
			t.Errorf("%s: got %s, want %s", name, got, want)
		}
	}
}

// oldScores accepts the format of an earlier version, as a program's migration does.
type oldScores struct{ Sum int }

func (s *oldScores) UnmarshalJSON(data []byte) error {
	var players map[string]Player
	err := json.Unmarshal(data, &players)
	for _, p := range players {
		s.Sum += p.Score
	}
	return err
}

func TestSharingInAnotherVersionOfType(t *testing.T) {
	type before struct {
		Players    []Player
		ByName     map[string]*Player
		Turn, Last *Player
		Guest      *Player
	}
	sent := before{Players: []Player{{Score: 1}}, Guest: &Player{Score: 2}}
	sent.Turn, sent.Last, sent.ByName = &sent.Players[0], &sent.Players[0], map[string]*Player{"a": sent.Guest, "b": sent.Guest}
	sent.Guest.Next = sent.Turn

	var fewer struct{ Turn, Last, Guest *Player }
	if dropped := moveState(t, &sent, &fewer); dropped != "Players" || fewer.Turn != fewer.Last || fewer.Guest.Next != fewer.Turn || fewer.Turn.Score != 1 {
		t.Errorf("without the fields that have the targets: got %+v and the dropped field %q", fewer, dropped)
	}
	var swapped struct {
		Players    []*Player
		ByName     oldScores
		Turn, Last *Player
		Guest      Player
	}
	if moveState(t, &sent, &swapped); swapped.Turn != swapped.Players[0] || swapped.Guest != (Player{2, swapped.Turn}) || swapped.ByName.Sum != 4 {
		t.Errorf("with pointers for values and the reverse: got %+v", swapped)
	}

	var mixed struct {
		Turn *Player
		Last *badge
	}
	if _, err := plainjson.UnmarshalState(appendState(t, &sent), &mixed); !strings.Contains(fmt.Sprint(err), "cannot share") {
		t.Errorf("with two types for one value: got %v", err)
	}
	seats := []seat{{Player: sent.Guest}, {Player: sent.Guest}}
	if _, err := plainjson.UnmarshalState(appendState(t, &seats), new([]struct{ Score, Bet int })); !strings.Contains(fmt.Sprint(err), `embeds "Player"`) {
		t.Errorf("without the embedded pointer: got %v", err)
	}
}

func TestStateDetectsRenamedOptionalField(t *testing.T) {
	type before struct {
		Cents int       `json:"cents,omitempty"`
		Note  string    `json:"note,omitempty"`
		Due   time.Time `json:"due,omitzero"`
		Other struct {
			Balance int `json:"balance,omitempty"`
		}
	}
	type other struct {
		Balance int `json:"balance,omitempty"`
	}
	type renamed struct {
		Balance int `json:"balance,omitzero"`
		Other   other
	}
	type removed struct {
		Note  string    `json:"note,omitempty"`
		Due   time.Time `json:"DUE"`
		Other other
	}
	if _, err := plainjson.UnmarshalState(appendState(t, &before{Cents: 1}), new(renamed)); !strings.Contains(fmt.Sprint(err), `"cents" and lacks "balance"`) {
		t.Errorf("a rename: got %v", err)
	}
	if dropped := moveState(t, &before{Cents: 1}, new(removed)); dropped != "cents" {
		t.Errorf("a removal beside omitted fields: dropped %q", dropped)
	}
	plain, _ := plainjson.Append(nil, before{Cents: 1})
	if dropped, err := plainjson.UnmarshalState(plain, new(renamed)); dropped != "cents" || err != nil {
		t.Errorf("without field lists: got %q and %v", dropped, err)
	}
}

func TestStateOfHostileInputIsRefused(t *testing.T) {
	type nested []nested
	doubling := "#0=[&1,&1]"
	for i := 1; i < 100; i++ {
		doubling += fmt.Sprintf(",#%d=[&%d,&%[2]d]", i, i+1)
	}
	for _, document := range []string{"#0=&0", "#0=[&0]", doubling + ",#100=[]", "#0=[&7]", "#0=" + strings.Repeat("[", 1<<20), "#0=" + strings.Repeat("#1=", 1<<20)} {
		data := []byte(document + "\x1e[]")
		if _, err := plainjson.UnmarshalState(data, new(nested)); err == nil {
			t.Errorf("accepted %.40q", document)
		}
		if plain, _ := plainjson.FlattenState(data); json.Valid(plain) {
			t.Errorf("flattened %.40q", document)
		}
	}
	var g game
	sharingCases["pointer"].build(&g)
	for data, n := appendState(t, &g), 0; n < len(data); n++ {
		if _, err := plainjson.UnmarshalState(data[:n], new(game)); err == nil {
			t.Errorf("accepted the prefix %q", data[:n])
		}
	}
}

// FuzzUnmarshalState checks that whatever is decoded can be encoded, and then keeps its encoding.
func FuzzUnmarshalState(f *testing.F) {
	for _, test := range sharingCases {
		var g game
		test.build(&g)
		f.Add(appendState(f, &g))
	}
	f.Add([]byte(`#0={"Seats":[{^"Player":&1,^"badge":#2={}}],"Pair":&3,"Old":[#1={"Next":&1}],"Tags":[&4]},#3=[&1],#4=[&5],#5="a"` + "\x1e" + `[["Old"]]`))
	f.Fuzz(func(t *testing.T, data []byte) {
		plainjson.FlattenState(data)
		var first, second, third game
		if _, err := plainjson.UnmarshalState(data, &first); err != nil {
			return
		}
		encoded, err := plainjson.AppendState(nil, &first, false)
		if err != nil {
			return // textSpy refuses some values
		}
		if _, err := plainjson.UnmarshalState(encoded, &second); err != nil {
			t.Fatalf("%q: %v", encoded, err)
		}
		moveState(t, &second, &third)
		if got, want := appendState(t, &third), appendState(t, &second); !bytes.Equal(got, want) {
			t.Fatalf("got %q, want %q", got, want)
		}
	})
}

// BenchmarkState encodes and decodes states of n entries. The codec "message" is Append and Unmarshal.
func BenchmarkState(b *testing.B) {
	type player struct {
		Name  string
		Score int
		Note  string `json:",omitempty"`
	}
	type state struct {
		Votes   map[string]int
		List    []player
		Players map[string]*player
		Turn    *player
	}
	for _, n := range []int{10, 1000, 100_000} {
		values, pointers := state{Votes: map[string]int{}}, state{Players: map[string]*player{}}
		for i := range n {
			name := fmt.Sprint("player-", i)
			values.Votes[name], values.List = i, append(values.List, player{Name: name, Score: i})
			pointers.Players[name] = &player{Name: name, Score: i}
		}
		shared := state{Players: pointers.Players, Turn: pointers.Players["player-0"]}
		for name, s := range map[string]*state{"values": &values, "pointers": &pointers, "shared": &shared} {
			run := func(codec string, encode func([]byte, any) ([]byte, error), decode func([]byte, any) (string, error)) {
				b.Run(fmt.Sprintf("%s/%d/%s", name, n, codec), func(b *testing.B) {
					b.ReportAllocs()
					for b.Loop() {
						data, _ := encode(nil, s)
						if _, err := decode(data, new(state)); err != nil {
							b.Fatal(err)
						}
					}
				})
			}
			run("message", plainjson.Append, plainjson.Unmarshal)
			run("state", func(b []byte, v any) ([]byte, error) { return plainjson.AppendState(b, v, false) }, plainjson.UnmarshalState)
		}
	}
}

func TestStateWithIgnoredTagOptionsKeepsItsSharing(t *testing.T) {
	type Meta struct{ Name string }
	type Labels struct{ Team string }
	type game struct {
		Meta    `json:",inline"`
		*Labels `json:",omitempty"`
		Seats   []*int `json:"seats,inline"`
		Turn    *int
	}
	seat := new(3)
	data, err := plainjson.AppendState(nil, &game{Meta{"go"}, &Labels{"red"}, []*int{seat}, seat}, false)
	if err != nil {
		t.Fatal(err)
	}
	var got game
	if _, err := plainjson.UnmarshalState(data, &got); err != nil || got.Name != "go" || got.Team != "red" || *got.Turn != 3 || got.Turn != got.Seats[0] {
		t.Errorf("got %+v and %v from %q, want the state with Turn pointing to the seat", got, err, data)
	}
}
