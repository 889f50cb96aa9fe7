package brokenlink

import (
	"slices"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/engine/downing"
	"github.com/pando-go/pando/clusterd/internal/membership/memberstate"
	"github.com/pando-go/pando/clusterd/internal/membership/reach"
	"github.com/pando-go/pando/seedjoin/member"
)

func node(name string) member.Node { return member.Node{Address: name + ":1", UID: 1} }

func row(observer string, around ...string) *reach.Row {
	r := &reach.Row{Observer: node(observer), Version: 1}
	for _, n := range around {
		r.Around = append(r.Around, node(n))
	}
	return r
}

// A link keeps its age whichever end tells of it, and loses it once it worked again.
func TestLinkAge(t *testing.T) {
	v := &memberstate.View{Number: 1, NextUp: 9}
	for i, n := range []string{"a", "b", "c", "d"} {
		v.Members = append(v.Members, member.Entry{Node: node(n), Status: member.Up, UpNumber: uint64(i + 1)})
	}
	all := func(member.Node) bool { return true }
	at := func(s int) time.Time { return time.Unix(int64(s), 0) }
	cost := func(l Links, s int) []member.Node {
		return l.MembersToRemove(at(s), 10*time.Second, v, downing.KeepMajority{}, all)
	}

	links := Links(nil).Update(at(0), []*reach.Row{row("b", "d")}, all)
	if got := cost(links, 9); got != nil {
		t.Errorf("after 9 s: got %v, want nobody", got)
	}
	links = links.Update(at(5), []*reach.Row{row("d", "b"), row("c", "d")}, all)
	if got, want := cost(links, 10), []member.Node{node("d")}; !slices.Equal(got, want) {
		t.Errorf("after 10 s: got %v, want %v", got, want)
	}
	if !links.BlocksJoiner(node("b"), v) || links.BlocksJoiner(node("a"), v) {
		t.Error("b has a broken link, a has none")
	}
	whole := links.Update(at(11), nil, all)
	if got := cost(whole.Update(at(12), []*reach.Row{row("b", "d")}, all), 20); got != nil {
		t.Errorf("8 s after it worked: got %v, want nobody", got)
	}
	deaf := links.Update(at(12), []*reach.Row{row("b", "d")}, func(n member.Node) bool { return n != node("b") })
	if len(deaf) != 0 {
		t.Errorf("told by somebody who does not count: got %v, want none", deaf)
	}
}
