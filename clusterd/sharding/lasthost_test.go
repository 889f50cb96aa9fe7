package sharding

import (
	"testing"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/seedjoin/member"
)

// nodeWithMembers is a node whose view has the given members.
type nodeWithMembers struct {
	node
	members []clusterd.Member
}

func (n nodeWithMembers) View() clusterd.View { return clusterd.View{Members: n.members} }

func TestOnlyReachableHostsAreSuccessors(t *testing.T) {
	const reachable, unreachable = true, false
	host := func(status member.Status, reachable bool) clusterd.Member {
		return clusterd.Member{Status: status, Reachable: reachable, Info: member.Info{Kinds: []string{room.Name}}}
	}
	inWorld(t, func(t *testing.T, w *world) {
		n := w.start("a:1", hosting(room)...)
		w.decide(0)
		w.settle()
		w.ask(ref(n, room, "lobby"), "hello")
		for _, tt := range []struct {
			name   string
			others []clusterd.Member
			want   bool
		}{
			{"joining", []clusterd.Member{host(member.Joining, reachable)}, true},
			{"joining but unreachable", []clusterd.Member{host(member.Joining, unreachable)}, false},
			{"joining beside a host", []clusterd.Member{host(member.Joining, reachable), host(member.Up, reachable)}, false},
			{"joining beside an unreachable host", []clusterd.Member{host(member.Joining, reachable), host(member.Up, unreachable)}, true},
		} {
			s := &service{node: nodeWithMembers{n, tt.others}, tokens: n.attached.(*service).tokens}
			if got := s.awaitsSuccessor(false); got != tt.want {
				t.Errorf("%s: awaitsSuccessor = %t, want %t", tt.name, got, tt.want)
			}
		}
	})
}
