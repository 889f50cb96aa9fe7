package codec

import (
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/apipb"
	"google.golang.org/protobuf/types/known/sourcecontextpb"
	"google.golang.org/protobuf/types/known/structpb"
)

// rewrite changes a stored state, and returns the new one or the error.
func rewrite[T any](stored string, change func(*T), drops ...Drop) string {
	c, v := For[T](drops...), new(T)
	unknown := must(c.DecodeState([]byte(stored), v))
	change(v)
	data, err := c.EncodeState(v, unknown)
	if loss, ok := errors.AsType[*LossError](err); ok {
		return loss.Error()
	}
	return string(must(data, err))
}

func TestUnknownFieldsFollowTheirStructs(t *testing.T) {
	type item struct {
		K  string `json:",omitzero"`
		N  int    `json:",omitzero"`
		ID int    `json:",omitzero"`
	}
	type cart struct {
		L    []item       `json:",omitempty"`
		M    map[int]item `json:",omitempty"`
		A, B item         `json:",omitzero"`
		P    *item        `json:",omitzero"`
	}
	const two, twins, lost = `{L:[{K:a,N:1,X:1},{K:b,N:2,X:2}]}`, `{L:[{K:a,X:1},{K:a,X:2}]}`, "cannot keep the unknown fields "
	quote := func(text string) string { return regexp.MustCompile(`[A-Za-z]+|7\d`).ReplaceAllString(text, `"$0"`) }
	for name, tt := range map[string]struct {
		stored string
		change func(*cart)
		want   string
	}{
		"edited":                 {two, func(c *cart) { c.L[0].N, c.L[1].N = 2, 1 }, `{L:[{K:a,N:2,X:1},{K:b,N:1,X:2}]}`},
		"reversed":               {two, func(c *cart) { slices.Reverse(c.L) }, `{L:[{K:b,N:2,X:2},{K:a,N:1,X:1}]}`},
		"removed and edited":     {two, func(c *cart) { c.L = c.L[1:]; c.L[0].N++ }, `{L:[{K:b,N:3,X:2}]}`},
		"sliding window":         {two, func(c *cart) { c.L = append(c.L[1:], item{K: "c", N: 3}) }, `{L:[{K:b,N:2,X:2},{K:c,N:3}]}`},
		"moved to a pointer":     {two, func(c *cart) { c.P, c.L = &c.L[1], nil }, `{P:{K:b,N:2,X:2}}`},
		"edited and reversed":    {two, func(c *cart) { c.L[0].N++; slices.Reverse(c.L) }, lost + "L.X"},
		"replaced or edited":     {two, func(c *cart) { c.L[0] = item{K: "c", N: 3} }, lost + "L.X"},
		"moved over a struct":    {two, func(c *cart) { c.A, c.L = c.L[1], nil }, lost + "L.X"},
		"edited and moved by ID": {`{L:[{ID:1,X:1},{ID:2}]}`, func(c *cart) { c.L[0].N++; slices.Reverse(c.L) }, `{L:[{ID:2},{N:1,ID:1,X:1}]}`},
		"replaced by ID":         {`{L:[{K:a,ID:1,X:1}]}`, func(c *cart) { c.L[0].ID++ }, `{L:[{K:a,ID:2}]}`},
		"archived by ID":         {`{A:{ID:1,X:1}}`, func(c *cart) { c.A.N++; c.L, c.A = []item{c.A}, item{ID: 2} }, `{L:[{N:1,ID:1,X:1}],A:{ID:2}}`},
		"promoted by ID":         {`{L:[{ID:2,X:2}],A:{ID:1,X:1}}`, func(c *cart) { c.A, c.L = c.L[0], nil; c.A.N++ }, `{A:{N:1,ID:2,X:2}}`},
		"ID assigned":            {`{A:{X:1}}`, func(c *cart) { c.A.ID++ }, `{A:{ID:1,X:1}}`},
		"archived":               {`{A:{K:a,X:1}}`, func(c *cart) { c.A.N++; c.L, c.A = []item{c.A}, item{K: "b"} }, lost + "A.X"},
		"archived number":        {`{A:{N:1,X:1}}`, func(c *cart) { c.L, c.A = []item{c.A}, item{N: 2} }, lost + "A.X"},
		"promoted":               {`{L:[{K:b}],A:{K:a,X:1}}`, func(c *cart) { c.A, c.L = c.L[0], nil; c.A.N++ }, lost + "A.X"},
		"zero in doubt":          {`{L:[{K:a,X:0}]}`, func(c *cart) { c.L[0].K = "b" }, `{L:[{K:b}]}`},
		"twin edited":            {twins, func(c *cart) { c.L[0].N++ }, `{L:[{K:a,N:1,X:1},{K:a,X:2}]}`},
		"twin removed":           {twins, func(c *cart) { c.L = c.L[1:] }, lost + "L.X"},
		"new key":                {`{M:{71:{N:1,X:1}}}`, func(c *cart) { c.M = map[int]item{72: c.M[71]} }, `{M:{72:{N:1,X:1}}}`},
		"counters":               {`{A:{N:1,X:1},B:{N:2,X:2}}`, func(c *cart) { c.A.N++; c.B.N++ }, `{A:{N:2,X:1},B:{N:3,X:2}}`},
		"swapped":                {`{A:{N:1,X:1},B:{N:2}}`, func(c *cart) { c.A, c.B = c.B, c.A }, lost + "A.X"},
		"omitted struct":         {`{A:{N:1,X:1}}`, func(c *cart) { c.A.N-- }, `{A:{X:1}}`},
		"pointer cleared":        {`{P:{N:1,X:1}}`, func(c *cart) { c.P = nil }, `{}`},
	} {
		if got := strings.ReplaceAll(rewrite(quote(tt.stored), tt.change), `"`, ""); got != tt.want {
			t.Errorf("%s: got %s, want %s", name, got, tt.want)
		}
	}
	got := rewrite(quote(`{L:[{K:a,X:1}],A:{X:1,Y:1},X:1}`), func(c *cart) { c.L[0].K = "b" }, Drop{reflect.TypeFor[cart](), "L.X"})
	if want := quote(`{L:[{K:b}],A:{Y:1},X:1}`); got != want {
		t.Errorf("dropped: got %s, want %s", got, want)
	}
}

func TestEditedElementKeepsItsNames(t *testing.T) {
	type line struct {
		Qty, UserID int    `json:",omitzero"`
		SKU, To     string `json:",omitzero"`
	}
	const lost = `cannot keep the unknown fields "X"`
	for _, tt := range []struct {
		stored string
		change func(*[]line)
		want   string
	}{
		{`[{"Qty":1,"SKU":"a","X":1}]`, func(l *[]line) { (*l)[0].Qty++ }, `[{"Qty":2,"SKU":"a","X":1}]`},
		{`[{"Qty":1,"SKU":"a","X":1},{"Qty":2,"SKU":"b","X":2}]`, func(l *[]line) { *l = []line{{Qty: 1, SKU: "b"}} }, `[{"Qty":1,"SKU":"b","X":2}]`},
		{`[{"SKU":"a","To":"ann","X":1}]`, func(l *[]line) { (*l)[0].To = "bob" }, lost},
		{`[{"UserID":1,"SKU":"a","X":1}]`, func(l *[]line) { (*l)[0].UserID++ }, lost},
	} {
		if got := rewrite(tt.stored, tt.change); got != tt.want {
			t.Errorf("%s: got %s, want %s", tt.stored, got, tt.want)
		}
	}
}

// tagged gives a message the unknown field 15.
func tagged[M proto.Message](m M, value byte) M {
	m.ProtoReflect().SetUnknown([]byte{15 << 3, value})
	return m
}

func TestUnknownFieldsFollowTheirMessages(t *testing.T) {
	type source = sourcecontextpb.SourceContext
	mixin := func(name string, tag byte) *apipb.Mixin { return tagged(&apipb.Mixin{Name: name}, tag) }
	stored := string(must(proto.Marshal(&apipb.Api{Mixins: []*apipb.Mixin{mixin("a", 1), mixin("b", 2)}, SourceContext: tagged(new(source), 3)})))
	check := func(data string, want *apipb.Api) {
		t.Helper()
		if got := new(apipb.Api); proto.Unmarshal([]byte(data), got) != nil || !proto.Equal(got, want) {
			t.Errorf("got %q, want %v", data, want)
		}
	}
	check(rewrite(stored, func(a *apipb.Api) {
		a.Mixins[0].Name, a.SourceContext = "c", &source{FileName: "f"}
		a.Mixins = []*apipb.Mixin{proto.CloneOf(a.Mixins[1]), a.Mixins[0]}
	}), &apipb.Api{Mixins: []*apipb.Mixin{mixin("b", 2), mixin("c", 1)}, SourceContext: tagged(&source{FileName: "f"}, 3)})

	replace := func(a *apipb.Api) { a.Mixins, a.SourceContext = []*apipb.Mixin{{Name: "c"}}, nil }
	if got, want := rewrite(stored, replace), `cannot keep the unknown fields "mixins.15"`; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	check(rewrite(stored, replace, Drop{reflect.TypeFor[apipb.Api](), "mixins.15"}), &apipb.Api{Mixins: []*apipb.Mixin{{Name: "c"}}})
}

func TestUnknownMemberOfNestedOneofPrecedesKnownOne(t *testing.T) {
	stored := must(proto.Marshal(&structpb.ListValue{Values: []*structpb.Value{tagged(new(structpb.Value), 1)}}))
	got := rewrite(string(stored), func(l *structpb.ListValue) { l.Values[0].Kind = &structpb.Value_BoolValue{BoolValue: true} })
	if want := "\x0a\x04\x78\x01\x20\x01"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

// folder is a state in which only the newer program knows what the Detail contains.
type folder[Detail any] struct {
	Name   string
	Size   int
	Detail Detail `json:",omitzero"`
	List   []folder[Detail]
	ByName map[string]*folder[Detail]
	Next   *folder[Detail]
}

func randomFolder(r *rand.Rand, depth int) *folder[one[int]] {
	f := &folder[one[int]]{Name: fmt.Sprint(r.Uint64()), Size: r.IntN(3), Detail: one[int]{r.IntN(4)}, ByName: map[string]*folder[one[int]]{}}
	for range r.IntN(3*depth + 1) {
		switch child := randomFolder(r, depth-1); r.IntN(5) {
		case 0:
			f.Next = child
		case 1:
			f.ByName[child.Name] = child
		default:
			f.List = append(f.List, *child)
		}
	}
	return f
}

// change makes one random change at some depth, which does not depend on the type of Detail.
func (f *folder[Detail]) change(r *rand.Rand) {
	keys, i := slices.Sorted(maps.Keys(f.ByName)), r.IntN(max(len(f.List), 1))
	switch op := r.IntN(12); {
	case op == 0 && f.Next != nil:
		f.Next.change(r)
	case op == 1 && len(keys) > 0:
		f.ByName[keys[0]].change(r)
	case op == 2 && len(keys) > 0:
		f.List = append(f.List, *f.ByName[keys[0]])
		delete(f.ByName, keys[0])
	case op == 3:
		f.List = slices.Insert(f.List, i, folder[Detail]{Name: fmt.Sprint(r.Uint64())})
	case op == 4:
		r.Shuffle(len(f.List), reflect.Swapper(f.List))
	case op == 5:
		f.Next = nil
	case op == 6 || len(f.List) == 0:
		f.Size++
	case op == 7:
		f.List = slices.Delete(f.List, i, i+1)
	default:
		f.List[i].change(r)
	}
}

// The older program must store exactly what the newer one would have stored, or refuse. It must not
// refuse a single change.
func TestOlderProgramStoresWhatNewerOneWould(t *testing.T) {
	const seeds = 400
	newer, refused := For[folder[one[int]]](), 0
	for seed := range uint64(seeds) {
		want, changes := randomFolder(rand.New(rand.NewPCG(seed, 0)), 3), 1+seed%4
		stored := string(must(newer.Encode(want)))
		data := rewrite(stored, func(f *folder[struct{}]) {
			for i := range changes {
				f.change(rand.New(rand.NewPCG(seed, i+1)))
				want.change(rand.New(rand.NewPCG(seed, i+1)))
			}
		})
		if got := new(folder[one[int]]); strings.HasPrefix(data, "cannot keep") && changes > 1 {
			refused++
		} else if newer.Decode([]byte(data), got) != nil || !reflect.DeepEqual(got, want) {
			t.Fatalf("seed %d:\nfrom %s\ngot  %s\nwant %s", seed, stored, data, must(newer.Encode(want)))
		}
	}
	if t.Logf("%d of %d turns were refused", refused, seeds); refused > seeds/10 {
		t.Error("more than a tenth were refused")
	}
}

func TestSearchForUnknownFieldsDoesNotAllocate(t *testing.T) {
	root := must(newJSONFormat(reflect.TypeFor[state]())).(jsonFormat).root
	data := []byte(`{"Name":"a","Items":[{"A":1}],"Index":{"k":{"A":1}},"Next":{"Pair":[1,2]}}`)
	if n := testing.AllocsPerRun(100, func() { (&scanner{data: data}).unknownDepth(root) }); n > 0 {
		t.Errorf("got %v allocations, want none", n)
	}
}
