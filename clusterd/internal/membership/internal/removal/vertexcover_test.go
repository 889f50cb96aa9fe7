package removal

import (
	"math/bits"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/pando-go/pando/clusterd/engine/downing"
	"github.com/pando-go/pando/clusterd/internal/testsupport/race"
	"github.com/pando-go/pando/seedjoin/member"
)

func link(a, b int) downing.Link { return downing.Link{A: node(a), B: node(b)} }

func TestCover(t *testing.T) {
	for _, c := range []struct {
		name  string
		n     int // the last is the oldest
		links []downing.Link
		want  []member.Node
		s     downing.Strategy // nil = keep-majority
	}{
		{"no broken link", 3, nil, nil, nil},
		{"one link: the younger goes", 3, []downing.Link{link(2, 3)}, []member.Node{node(2)}, nil},
		{"either order", 3, []downing.Link{link(3, 2), link(2, 3)}, []member.Node{node(2)}, nil},
		{"a star: its centre goes", 5, []downing.Link{link(5, 1), link(5, 2), link(3, 5)}, []member.Node{node(5)}, nil},
		{"a triangle", 4, []downing.Link{link(1, 2), link(2, 3), link(1, 3)}, []member.Node{node(1), node(2)}, nil},
		{"two pairs", 5, []downing.Link{link(1, 4), link(2, 5)}, []member.Node{node(1), node(2)}, nil},
		{"a stranger", 3, []downing.Link{link(1, 9)}, nil, nil},
		{"itself", 3, []downing.Link{link(1, 1)}, nil, nil},
		{"most would go", 3, []downing.Link{link(1, 2), link(2, 3), link(1, 3)}, nil, nil},
		{"a triangle, and who is left is enough", 3, []downing.Link{link(1, 2), link(2, 3), link(1, 3)}, []member.Node{node(1), node(2)}, downing.KeepReferee{Address: "h:3"}},
		{"the referee stays", 3, []downing.Link{link(1, 3)}, []member.Node{node(3)}, downing.KeepReferee{Address: "h:1"}},
		{"the referee stays, though it has most broken links", 5, []downing.Link{link(1, 2), link(1, 3), link(1, 4)}, []member.Node{node(2), node(3), node(4)}, downing.KeepReferee{Address: "h:1"}},
		{"down-all: nobody can be spared", 3, []downing.Link{link(2, 3)}, nil, downing.DownAll{}},
		{"static: too few would be left", 4, []downing.Link{link(1, 2), link(3, 4)}, nil, downing.StaticQuorum{Size: 3}},
	} {
		if c.s == nil {
			c.s = downing.KeepMajority{}
		}
		if got := Cover(view(c.n), c.links, c.s); !slices.Equal(got, c.want) {
			t.Errorf("%s: got %v, want %v", c.name, got, c.want)
		}
	}
}

// TestCoverIsSmallest compares with a search through all subsets: of those that
// leave no link broken and a quorum behind, none is smaller.
func TestCoverIsSmallest(t *testing.T) {
	race.SkipPure(t)
	r := rand.New(rand.NewPCG(1, 1))
	for range 2000 {
		n, s := 2+r.IntN(8), strategies[r.IntN(len(strategies))]
		var links []downing.Link
		for range r.IntN(12) {
			links = append(links, link(1+r.IntN(n), 1+r.IntN(n)))
		}
		smallest, possible := n, false
		for mask := range 1 << n {
			if covers(links, subset(mask)) && s.Quorum(view(n).Members, subset((1<<n-1)&^mask)) {
				possible = true
				smallest = min(smallest, bits.OnesCount(uint(mask)))
			}
		}
		cover := Cover(view(n), links, s)
		if !possible {
			smallest = 0
			if len(cover) == 0 {
				continue
			}
		}
		if !covers(links, func(m member.Node) bool { return slices.Contains(cover, m) }) {
			t.Fatalf("%s, links %v: %v leaves one broken", s, links, cover)
		}
		if len(cover) != smallest {
			t.Errorf("%s, links %v: got %v, want %d members", s, links, cover, smallest)
		}
	}
}

func covers(links []downing.Link, has func(member.Node) bool) bool {
	for _, l := range links {
		if l.A != l.B && !has(l.A) && !has(l.B) {
			return false
		}
	}
	return true
}

// TestCoverOfManyLinks has no time for the smallest set, yet leaves no link.
func TestCoverOfManyLinks(t *testing.T) {
	r := rand.New(rand.NewPCG(2, 2))
	var links []downing.Link
	for range 400 {
		links = append(links, link(1+r.IntN(99), 1+r.IntN(99)))
	}
	cover := Cover(view(100), links, downing.KeepReferee{Address: "h:100"})
	if !covers(links, func(m member.Node) bool { return slices.Contains(cover, m) }) {
		t.Errorf("%d members leave a link broken", len(cover))
	}
}

// asked counts how often a strategy is.
type asked struct {
	downing.Strategy
	times int
}

func (a *asked) Quorum(v []member.Entry, have func(member.Node) bool) bool {
	a.times++
	return a.Strategy.Quorum(v, have)
}

// TestCoverWithoutAnAnswerIsQuick: where nobody can be spared the leader searches in
// vain at each beat, and must not be stuck in that.
func TestCoverWithoutAnAnswerIsQuick(t *testing.T) {
	const n = 300
	var links []downing.Link
	for i := range maxCover {
		links = append(links, link(2*i+1, 2*i+2))
	}
	for _, s := range []downing.Strategy{downing.DownAll{}, downing.StaticQuorum{Size: n - 5}} {
		a := &asked{Strategy: s}
		if got := Cover(view(n), links, a); len(got) > 0 {
			t.Errorf("%s: got %v, want nobody", s, got)
		}
		if a.times > maxVoterChecks/n {
			t.Errorf("%s was asked %d times about %d members", s, a.times, n)
		}
	}
}
