package shardstate

import (
	"fmt"
	"testing"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
)

// TestFoldingMoreEventsThanStoredIsIgnored: what no primary of ours proposes changes nothing.
func TestFoldingMoreEventsThanStoredIsIgnored(t *testing.T) {
	var r *Record
	r = r.with(&durablepb.Change{Events: []*durablepb.Event{{Type: "t", Data: []byte("d")}}})
	r = r.with(&durablepb.Change{First: true, Part: []byte("p"), Folds: 2})
	if got := fmt.Sprint(len(r.Events), len(r.State), r.EventBytes); got != "1 0 1" {
		t.Errorf("got events, state and bytes %s, want 1 0 1", got)
	}
}

// TestAssemble: parts that were cut from one snapshot are that snapshot again, and no copy of it.
func TestAssemble(t *testing.T) {
	whole := []byte("abcdef")
	for name, c := range map[string]struct {
		parts  [][]byte
		want   string
		shared bool
	}{
		"cut from one":     {[][]byte{whole[:2], whole[2:5], whole[5:]}, "abcdef", true},
		"with a gap":       {[][]byte{whole[:2], whole[3:]}, "abdef", false},
		"one is elsewhere": {[][]byte{whole[:2], whole[2:4], []byte("xy")}, "abcdxy", false},
	} {
		if got := assemble(c.parts); string(got) != c.want || (&got[0] == &whole[0]) != c.shared || string(whole) != "abcdef" {
			t.Errorf("%s: got %q, want %q; shared should be %v", name, got, c.want, c.shared)
		}
	}
}

// TestBranchesShareNothing: an entity that runs and the shard's state go on from one
// record by themselves.
func TestBranchesShareNothing(t *testing.T) {
	add := func(r *Record, s string) *Record {
		return r.with(&durablepb.Change{Events: []*durablepb.Event{{Type: "t", Data: []byte(s)}}})
	}
	var base *Record
	for i := range 5 {
		base = add(base, fmt.Sprint(i))
	}
	a, b := add(base.Clone(), "a"), add(base, "b")
	if string(a.Events[5].Data) != "a" || string(b.Events[5].Data) != "b" || len(base.Events) != 5 {
		t.Errorf("got %v and %v", a.Events, b.Events)
	}
}
