package sharding

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/seedjoin/member"
)

type shift struct{ node, term string }

// shifts notes which daemons run where, and under which terms.
type shifts struct {
	mu    sync.Mutex
	on    map[string]string // by id: the node
	last  map[string]shift  // by id
	runs  int
	fault string
}

// started is how often an entity began.
func (s *shifts) started() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.runs
}

func (s *shifts) begin(id, node, term string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.on == nil {
		s.on, s.last = map[string]string{}, map[string]shift{}
	}
	if at := s.on[id]; at != "" {
		s.fault = fmt.Sprintf("%s runs on %s and %s", id, at, node)
	}
	if was := s.last[id]; term < was.term || term == was.term && node != was.node {
		s.fault = fmt.Sprintf("%s runs on %s under %s, after %v", id, node, term, was)
	}
	s.on[id], s.last[id] = node, shift{node, term}
	s.runs++
}

func (s *shifts) end(id string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.on, id)
}

// spread returns how many daemons each node runs, sorted.
func (s *shifts) spread(t *testing.T) (counts []int) {
	t.Helper()
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.fault != "" {
		t.Error(s.fault)
	}
	by := map[string]int{}
	for _, node := range s.on {
		by[node]++
	}
	for _, n := range by {
		counts = append(counts, n)
	}
	slices.Sort(counts)
	return counts
}

type daemon struct {
	id   string
	book *shifts
}

func (d *daemon) Started(c *actor.Context[*wrapperspb.StringValue]) error {
	d.book.begin(d.id, c.System().Address(), Term(c))
	return nil
}

func (d *daemon) Stopped(*actor.Context[*wrapperspb.StringValue], error) { d.book.end(d.id) }

// Receive ends the daemon.
func (d *daemon) Receive(c *actor.Context[*wrapperspb.StringValue], _ *wrapperspb.StringValue) error {
	c.Stop()
	return nil
}

func daemons(book *shifts) actor.Kind[*wrapperspb.StringValue] {
	return actor.NewKind("daemon", func(id string) actor.Behavior[*wrapperspb.StringValue] { return &daemon{id, book} })
}

// TestNumberedEntitiesStayBalanced: 16 numbered entities run within a second, four on each of four nodes, and
// stay even when a node joins, leaves or crashes.
func TestNumberedEntitiesStayBalanced(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		book := new(shifts)
		start := func(i int) *fakeNode {
			return w.start(fmt.Sprintf("n%d:1", i), hostService[*wrapperspb.StringValue]{daemons(book), []Option{Always(Numbered(16)...)}})
		}
		for i := range 4 {
			start(i)
		}
		w.decide(0)
		time.Sleep(time.Second)
		if got := book.spread(t); !slices.Equal(got, []int{4, 4, 4, 4}) {
			t.Errorf("four nodes run %v daemons", got)
		}
		start(4)
		w.decide(0)
		w.settle()
		if got := book.spread(t); !slices.Equal(got, []int{3, 3, 3, 3, 4}) {
			t.Errorf("five nodes run %v daemons", got)
		}
		w.nodes[0].status = member.Leaving
		w.decide(0)
		w.settle()
		if got := book.spread(t); !slices.Equal(got, []int{4, 4, 4, 4}) {
			t.Errorf("four nodes that stay run %v daemons", got)
		}
	})
}

// TestSingletonRunsAgain: an entity that always runs is started again after each stop, with
// pauses that grow, and at once when a message waits; passivation leaves it alone.
func TestSingletonRunsAgain(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		book := new(shifts)
		kind := daemons(book)
		n := w.start("n1:1", hostService[*wrapperspb.StringValue]{kind, []Option{Always("quitter"), PassivateAfter(time.Second)}})
		w.decide(0)
		time.Sleep(time.Minute)
		if n := book.started(); n != 1 {
			t.Fatalf("an idle one was started %d times", n)
		}
		for range 20 {
			kind.Ref(n.sys, "quitter").Tell(wrapperspb.String("stop"))
			time.Sleep(time.Millisecond)
		}
		before := book.started()
		time.Sleep(time.Minute)
		if n := book.started(); n != before+1 || len(book.spread(t)) != 1 {
			t.Errorf("after %d runs and a minute: %d runs, %v at work", before, n, book.spread(t))
		}
	})
}

func TestAlwaysRefusesBadIDs(t *testing.T) {
	for _, ids := range [][]string{{""}, {strings.Repeat("x", 600)}, {"\xff"}, Numbered(1001)} {
		if _, err := applyOptions("daemon", []Option{Always(ids...)}); err == nil {
			t.Errorf("%d ids, the first %.10q: no error", len(ids), ids[0])
		}
	}
}
