package sharding

import (
	"fmt"
	"strings"
	"sync"
	"testing"

	"github.com/pando-go/pando/actor"
)

// startTerms notes the terms under which entities have started.
type startTerms struct {
	mu   sync.Mutex
	list []string
}

func (s *startTerms) Started(c *actor.Context[string]) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.list = append(s.list, Term(c))
	return nil
}

func (*startTerms) Receive(*actor.Context[string], string) error { return nil }

// TestTermOfARemovedNode: an entity that starts in the moment in which its node hears of its
// removal has the term of the cluster that was.
func TestTermOfARemovedNode(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		all := new(startTerms)
		kind := actor.NewKind("terms", func(string) actor.Behavior[string] { return all })
		n := w.start("n1:1", hostService[string]{kind, nil})
		w.decide(0)
		w.settle()
		n.do(func() {
			for i := range 1000 {
				kind.Ref(n.sys, fmt.Sprint(i)).Tell("")
			}
			if err := n.attached.Removed(t.Context()); err != nil {
				t.Error(err)
			}
		})
		w.settle()
		for _, term := range all.list {
			if !strings.HasPrefix(term, "c1.") {
				t.Fatalf("one of %d has started under %q", len(all.list), term)
			}
		}
		if len(all.list) == 0 {
			t.Error("none has started")
		}
	})
}
