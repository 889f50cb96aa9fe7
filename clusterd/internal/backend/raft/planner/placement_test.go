package planner

import (
	"slices"
	"testing"

	"github.com/pando-go/pando/clusterd/slots"
)

// zoned is an input with healthy hosts, whose zones are the first letters of their names.
func zoned(nodes ...slots.Node) planInput {
	c := planInput{healthy: nodes}
	for _, n := range nodes {
		c.members = append(c.members, slots.Member{Node: n, Zone: string(n[:1])})
	}
	return c
}

func TestSubstituteForAFullDiskKeepsZonesApart(t *testing.T) {
	c := zoned("a1", "a2", "b1", "c1", "c2")
	c.healthy, c.unhealthy = c.healthy[:4], map[slots.Node]bool{"c2": true}
	c.complete = [][]slots.Node{{"a1", "b1"}}
	got := c.avoidUnfitHosts([][]slots.Node{{"a1", "b1", "c2"}})[0]
	if want := []slots.Node{"a1", "b1", "c1"}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestPrimaryAmongStandbysKeepsZonesApart(t *testing.T) {
	c := zoned("a1", "a2", "b1", "c1")
	c.standby = map[slots.Node]bool{"a2": true, "b1": true, "c1": true}
	c.complete = [][]slots.Node{{"a2", "b1", "c1"}}
	got := c.ensurePrimaryCandidate(c.complete, 3, map[slots.Node]bool{"a1": true})[0]
	if want := []slots.Node{"a1", "b1", "c1"}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
