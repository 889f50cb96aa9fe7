package inbox

import (
	"testing"

	"github.com/pando-go/pando/actor"
)

// The package itself does not import package actor.
var _ actor.DeadLetterSuppression = Repeated{}

func TestInbox(t *testing.T) {
	b := New()
	b.Put("of another node", maxBytes)
	b.Put("too much", 1)
	b.Put("a program's", 0)
	<-b.Ready()
	if got := b.Take(); len(got) != 2 || got[0] != "of another node" || got[1] != "a program's" {
		t.Errorf("got %v, want what fits and what the program asks for", got)
	}
	b.Put("of another node", 1)
	<-b.Ready()
	if got := b.Take(); len(got) != 1 {
		t.Errorf("after all was taken: got %v, want one item", got)
	}
}

func TestRecycledListIsNotSharedWithTakenItems(t *testing.T) {
	b := New()
	var previous []any
	for i := range 5 {
		b.Put(i, 0)
		taken := b.Take()
		b.Put("meanwhile", 0)
		if len(taken) == 0 || taken[len(taken)-1] != i || len(previous) > 0 && taken[0] != "meanwhile" {
			t.Fatalf("round %d: got %v", i, taken)
		}
		b.Recycle(taken)
		previous = taken
	}
}
