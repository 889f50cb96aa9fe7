package replicated

import (
	"strings"
	"testing"

	"github.com/pando-go/pando/actor"
)

func TestRefsAreNotStored(t *testing.T) {
	type member struct {
		actor.Ref[int]
		Name string
	}
	sys, err := actor.NewSystem(actor.Config{})
	if err != nil {
		t.Fatal(err)
	}
	defer sys.Close(t.Context())
	ref := actor.EntityRef[int](sys, "room", "go")
	for _, v := range []any{ref, map[string][]*actor.Ref[int]{"a": {&ref}}, member{ref, "ann"}} {
		if _, err := encode(v); err == nil || !strings.Contains(err.Error(), "actor.Ref") {
			t.Errorf("%T: got %v, want a refusal", v, err)
		}
	}
	if got, err := encode(member{Name: "ann"}); got != `{"Name":"ann"}` || err != nil {
		t.Errorf("got %s and %v for the zero ref", got, err)
	}
}
