package membership

import (
	"slices"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/clusterd/internal/testsupport/race"
	"github.com/pando-go/pando/seedjoin/member"
)

// TestAtRestANodeTalksToFew: whom a node sends anything to, while nothing
// changes, does not grow with the cluster: the successors that it monitors and
// the monitor nodes, those that monitor it, and now and then anybody.
func TestAtRestANodeTalksToFew(t *testing.T) {
	longtest.Only(t)
	race.SkipPure(t)
	const rounds = 64
	most := map[int]int{}
	for _, n := range []int{20, 60} {
		p := newPump(t, 83)
		all := names(n)
		p.cluster(all...)
		p.run(10 * time.Second)
		monitor := map[member.Node]bool{}
		for _, s := range p.get(all[0]).reachability.monitors {
			monitor[s] = true
		}
		heard, mates := map[[2]member.Node]bool{}, map[member.Node]int{}
		p.twice = func(m *Message) bool {
			if way := [2]member.Node{m.From, m.To}; !heard[way] && !monitor[m.From] {
				heard[way] = true
				mates[m.From]++
			}
			return false
		}
		p.run(rounds * engine.Lan().Gossip)
		for _, count := range mates { // order: the greatest is looked for
			most[n] = max(most[n], count)
		}
	}
	t.Logf("in %d rounds a node sent to at most %d of 20 and %d of 60", rounds, most[20], most[60])
	// 5 and 3 targets, 5 or so who have it as theirs (by the luck of the hashes up
	// to 10), and two or three strangers.
	if most[60] > 24 {
		t.Errorf("a node sent to %d others of 60 at rest, want no more than 24", most[60])
	}
}

// TestDigestCanTargetEveryPeer: the digests after a difference may go to each of the others.
func TestDigestCanTargetEveryPeer(t *testing.T) {
	race.SkipPure(t)
	p := newPump(t, 84)
	all := names(30)
	p.cluster(all...)
	b := p.get(all[7])
	met := map[member.Node]bool{}
	for range 400 {
		met[b.peers.RandomPeer()] = true
	}
	if len(met) != 29 || met[b.self] || met[member.Node{}] {
		t.Errorf("drew %v, want all 29 others", met)
	}
}

// TestHeartbeatsFindDifferences: what the news did not reach is found by the digests in
// heartbeats.
func TestHeartbeatsFindDifferences(t *testing.T) {
	p := newPump(t, 85)
	p.cluster("a", "b", "c")
	p.run(10 * time.Second)
	p.drop = func(m *Message) bool { _, heartbeat := m.Body.(*Heartbeat); return !heartbeat }
	p.must("b", Describe{Info: member.Info{Version: "new"}})
	p.run(2 * time.Second)
	p.drop = nil
	p.until(time.Second, "known to all", func() bool {
		return !slices.ContainsFunc([]string{"a", "c"}, func(name string) bool {
			return p.get(name).table.Record("b:1").Own.Info.Version != "new"
		})
	})
}
