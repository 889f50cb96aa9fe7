package sim_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/clusterd/internal/testsupport/race"
)

// TestSizesTable plays every set of nodes that goes, in clusters of one to five, in
// every way: those who go on ten seconds later still host what they did.
func TestSizesTable(t *testing.T) {
	longtest.Only(t)
	race.SkipPure(t)
	rows := readTable(t, "stopped nodes")
	if want := 1 + 3 + 7 + 15 + 31; len(rows) != want {
		t.Errorf("got %d rows, want every set of one to five nodes: %d", len(rows), want)
	}
	for _, row := range rows {
		set, size, ok := strings.Cut(row.cut, " of ")
		if !ok {
			t.Fatalf("line %d: got %q, want \"1 2 of 3\"", row.line, row.cut)
		}
		for _, way := range slices.Sorted(keys(row.lives)) {
			if got := goOn(t, numbers(t, size)[0], numbers(t, set), way); got != row.lives[way] {
				t.Errorf("line %d: %s %s: got %q going on, want %q", row.line, row.cut, way, got, row.lives[way])
			}
		}
	}
}

// goOn has some of n nodes go, and returns who of the others goes on.
func goOn(t *testing.T, n int, gone []int, way string) string {
	t.Helper()
	s, view := newPartition(t, "keep-majority", n)
	cluster := view(1).Identity.Cluster
	for _, id := range gone {
		if way != "leave" {
			s.Crash(id)
		} else if err := s.Leave(id); err != nil {
			t.Fatal(err)
		}
	}
	if way == "restart" {
		for _, id := range gone {
			s.Start(id)
		}
	}
	s.Run(10 * time.Second)
	var left []string
	for id := 1; id <= n; id++ {
		if _, valid := s.Lease(id); valid && !slices.Contains(gone, id) && view(id).Identity.Cluster == cluster {
			left = append(left, fmt.Sprint(id))
		}
	}
	if way == "restart" {
		if err := s.Calm(); err != nil {
			t.Errorf("%v of %d restarted: %v", gone, n, err)
		}
	} else if s.Err() != nil {
		t.Error(s.Err())
	}
	if len(left) == 0 {
		return nobody
	}
	return strings.Join(left, " ")
}
