package actor_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"testing"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/actor"
)

type textRef = actor.Ref[string]

// refSet keeps refs in an unexported field, and points back to itself.
type refSet struct {
	refs   []textRef
	selves []*refSet
}

func (s refSet) MarshalJSON() ([]byte, error) { return json.Marshal(s.refs) }

func (s *refSet) UnmarshalJSON(data []byte) error {
	s.selves = []*refSet{s, s, s}
	return json.Unmarshal(data, &s.refs)
}

// member embeds a ref beside another field.
type member struct {
	actor.Ref[string]
	Name string
}

// nested has a ref in each kind of position.
type nested struct {
	Plain    textRef
	Pointer  *textRef
	Slice    []textRef
	Array    [1]textRef
	Map      map[string]textRef
	Members  map[string][]member
	Embedded member
	Set      refSet
	Next     *nested
}

func nestedOf(r textRef) nested {
	m := member{r, "ann"}
	return nested{r, &r, []textRef{r}, [1]textRef{r}, map[string]textRef{"a": r}, map[string][]member{"a": {m}}, m, refSet{refs: []textRef{r}}, nil}
}

func (n *nested) refs() []textRef {
	all := append([]textRef{n.Plain, n.Array[0], n.Embedded.Ref}, n.Slice...)
	all = append(all, n.Set.refs...)
	if n.Pointer != nil {
		all = append(all, *n.Pointer)
	}
	for _, r := range n.Map {
		all = append(all, r)
	}
	for _, members := range n.Members {
		for _, m := range members {
			all = append(all, m.Ref)
		}
	}
	if n.Next != nil {
		all = append(all, n.Next.refs()...)
	}
	return all
}

func marshal(t testing.TB, v any) []byte {
	t.Helper()
	data, err := json.Marshal(v)
	if err != nil {
		t.Fatal(err)
	}
	return data
}

func decodeIn(sys *actor.System, data []byte, v any) error {
	if err := json.Unmarshal(data, v); err != nil {
		return err
	}
	return sys.BindRefs(v)
}

func TestRefsAreBoundAtAnyDepth(t *testing.T) {
	sys := newSystem(t, actor.Config{Name: "chat", Address: "a:1"})
	echo := spawn(t, sys, "", func(c *actor.Context[string], m string) error { c.Reply(m); return nil })
	sent := nestedOf(echo)
	for range 100 {
		next := sent
		sent = nestedOf(echo)
		sent.Next = &next
	}
	var got nested
	if err := decodeIn(sys, marshal(t, sent), &got); err != nil {
		t.Fatal(err)
	}
	if len(got.refs()) != 8*101 || got.Embedded.Name != "ann" {
		t.Fatalf("got %d refs and the name %q", len(got.refs()), got.Embedded.Name)
	}
	for _, r := range got.refs() {
		if reply := ask[string](t, r, "hello"); reply != "hello" {
			t.Fatalf("got %q", reply)
		}
	}
}

func TestRefJSON(t *testing.T) {
	sys := newSystem(t, actor.Config{Name: "chat", Address: "a:1"})
	for want, v := range map[string]any{
		`{}`:                                 textRef{},
		`{"Name":"ann"}`:                     member{Name: "ann"},
		`{"$actor":"pando://chat/room/%22"}`: actor.EntityRef[string](sys, "room", `"`),
		`{"$actor":"pando://chat@b:1/x","Name":"ann"}`:   member{actor.RefOf[string](sys, pa.NewPID("b:1", "x")), "ann"},
		`{"$actor":"pando://chat@a:1/$via/web~c:1/x/y"}`: actor.RefOf[string](sys, pa.NewPID("web~c:1", "x/y")),
	} {
		if got := string(marshal(t, v)); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
	var client textRef
	if err := decodeIn(sys, []byte(`{"$actor":"pando://chat@a:1/$via/web~c:1/x/y"}`), &client); err != nil || client.String() != "pando://chat@web~c:1/x/y" {
		t.Errorf("got %v and %v, want the actor of this node's client", client, err)
	}
}

func TestUnboundRefActsLikeZeroRef(t *testing.T) {
	const text = `{"$actor":"pando://chat/room/go"}`
	var r textRef
	if err := json.Unmarshal([]byte(text), &r); err != nil {
		t.Fatal(err)
	}
	r.Tell("dropped")
	wantErr(t, r.Send(t.Context(), "refused"), actor.ErrNoActor)
	if got := string(marshal(t, r)); !r.IsZero() || r.String() != "" || got != text {
		t.Errorf("got %v, encoded as %s", r, got)
	}
}

func TestBadRefsAreRefused(t *testing.T) {
	sys := newSystem(t, actor.Config{Name: "chat", Address: "a:1"})
	for _, text := range []string{"", "x", "pando://other/room/go", "pando://chat@/x", "pando://chat/room/" + strings.Repeat("x", 5000)} {
		var n nested
		wantErr(t, decodeIn(sys, fmt.Appendf(nil, `{"Members":{"a":[{"$actor":%q}]}}`, text), &n), actor.ErrBadRef)
	}
}

// FuzzRefJSON checks that a decoded ref is zero or usable, and survives another round trip.
func FuzzRefJSON(f *testing.F) {
	sys := newSystem(f, actor.Config{Name: "chat", Address: "a:1", UID: 1})
	for _, pid := range []*pa.PID{nil, pa.NewPID("pando", "room/go"), pa.NewPID("a:1", "x#2"), pa.NewPID("web~c:1", "$1.a")} {
		f.Add(marshal(f, nestedOf(actor.RefOf[string](sys, pid))))
	}
	f.Add([]byte(`{"plain":{"\u0024ACTOR":"pando:\/\/chat/a/b"},"Pointer":{"$actor":null},"Slice":[{"$actor":5}]}`))
	f.Fuzz(func(t *testing.T, data []byte) {
		var first, second nested
		if err := json.Unmarshal(data, &first); err != nil {
			return
		}
		if err := sys.BindRefs(&first); err != nil {
			if !errors.Is(err, actor.ErrBadRef) {
				t.Fatal(err)
			}
			return
		}
		for _, r := range first.refs() {
			if encoded := string(marshal(t, r)); r.IsZero() != (encoded == "{}") || !r.IsZero() && r.System() != sys {
				t.Fatalf("%s is not bound", encoded)
			}
		}
		encoded := marshal(t, first)
		if err := decodeIn(sys, encoded, &second); err != nil || string(marshal(t, second)) != string(encoded) {
			t.Fatalf("%s came back as %s: %v", encoded, marshal(t, second), err)
		}
	})
}
