package shape_test

import (
	"fmt"
	"strings"
	"testing"

	"google.golang.org/protobuf/types/descriptorpb"
	"google.golang.org/protobuf/types/known/apipb"
	"google.golang.org/protobuf/types/known/durationpb"

	"github.com/pando-go/pando/clusterd/internal/entities/codec"
	"github.com/pando-go/pando/clusterd/internal/entities/typecheck/shape"
)

// flat returns the shape of a struct such as "A -B", which has A and drops B.
func flat(fields string) shape.Shape {
	var s shape.Struct
	for name := range strings.FieldsSeq(fields) {
		if name, dropped := strings.CutPrefix(name, "-"); dropped {
			s.Dropped = append(s.Dropped, shape.Key{Name: name})
		} else {
			s.Fields = append(s.Fields, shape.Field{Name: name})
		}
	}
	return shape.Shape{s}
}

// lastChange deploys the shapes in order, and describes the conflict of the last one.
func lastChange(shapes ...shape.Shape) string {
	var h shape.History
	var c shape.Change
	for _, s := range shapes {
		c = h.Add(s, true)
	}
	if !c.Exists() {
		return ""
	}
	return strings.ReplaceAll(c.String(), `"`, "")
}

func TestSequencesOfDeployments(t *testing.T) {
	for deployments, want := range map[string]string{
		"A, A B, A":        "",
		"A, a":             "",
		"A, B":             "lost A and gained B",
		"A, B, B":          "lost A and gained B",
		"A, B, A":          "",
		"A, B, A C":        "",
		"A, B, B -A":       "",
		"A, B -A, A":       "",
		"A, B -A, B, B C":  "",
		"A, B -A, A, C -B": "lost A and gained C",
		"A, A B, B":        "",
		"A B, A, A C":      "lost B and gained C",
		"A B, C -A":        "lost B and gained C",
	} {
		var shapes []shape.Shape
		for fields := range strings.SplitSeq(deployments, ",") {
			shapes = append(shapes, flat(fields))
		}
		if got := lastChange(shapes...); got != want {
			t.Errorf("%s: got %q, want %q", deployments, got, want)
		}
	}
}

func of[T any]() shape.Shape { return codec.For[T]().Shape() }

type tree[T any] struct {
	Children []tree[T]
	Values   map[string]*T
}

type endless []endless

func TestChangesOfTypes(t *testing.T) {
	type a struct{ A int }
	type b struct{ B int }
	type tagged struct {
		B int `json:"A,omitempty"`
	}
	type outside struct {
		A  int
		In b
	}
	type inside struct{ In struct{ A, B int } }
	numbered := func(n int32) shape.Shape {
		return shape.Shape{{Fields: []shape.Field{{Name: "old", Number: n}}}}
	}
	for name, tt := range map[string]struct{ got, want string }{
		"recursive":           {lastChange(of[tree[a]](), of[tree[b]]()), "lost Values.A and gained Values.B"},
		"tag":                 {lastChange(of[a](), of[tagged]()), ""},
		"embedded":            {lastChange(of[a](), of[struct{ a }]()), ""},
		"moved inside":        {lastChange(of[outside](), of[inside]()), "lost A and gained In.A"},
		"no struct":           {lastChange(of[a](), of[endless]()), ""},
		"protobuf renamed":    {lastChange(of[durationpb.Duration](), of[apipb.Mixin]()), ""},
		"protobuf renumbered": {lastChange(numbered(3), of[apipb.Mixin]()), "lost 3 (old) and gained 1 (name), 2 (root)"},
		"protobuf reserved":   {lastChange(numbered(5), of[descriptorpb.EnumOptions]()), ""},
	} {
		if tt.got != tt.want {
			t.Errorf("%s: got %q, want %q", name, tt.got, tt.want)
		}
	}
}

func TestHistoryStaysSmall(t *testing.T) {
	var growing, churning shape.History
	fields := ""
	for i := range 50 {
		fields += fmt.Sprint(" F", i)
		growing.Add(flat(fields), true)
		churning.Add(flat(fmt.Sprint("F", i)), false)
	}
	if len(growing.Entries) != 1 || len(churning.Entries) != 32 {
		t.Errorf("got %d and %d entries, want 1 and 32", len(growing.Entries), len(churning.Entries))
	}
}
