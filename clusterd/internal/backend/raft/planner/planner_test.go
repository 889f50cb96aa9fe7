package planner

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/engine/member"
	"github.com/pando-go/pando/clusterd/internal/backend/raft/multiraft"
	"github.com/pando-go/pando/clusterd/slots"
)

// TestPlanStandsWhileItIsCarriedOut: a fourth node gets its replicas one by one. A
// look at half-made moves must not send others there, or take those back.
func TestPlanStandsWhileItIsCarriedOut(t *testing.T) {
	nodes := []slots.Node{"a", "b", "c", "d"}
	members := func(n int) planInput {
		c := planInput{complete: make([][]slots.Node, 64)}
		for _, node := range nodes[:n] {
			c.members = append(c.members, slots.Member{Node: node})
		}
		return c
	}
	current, known := make([][]slots.Node, 64), make([]bool, 64)
	for i := range current {
		current[i] = slices.Concat(nodes[i%3:3], nodes[:i%3])
		known[i] = true
	}
	var p Planner
	p.assign(3, current, known, members(3))
	plan := p.assign(3, current, known, members(4))
	moves := 0
	for i := range current {
		if !slices.Contains(plan[i], "d") {
			continue
		}
		switch moves++; moves % 3 {
		case 0:
			current[i] = plan[i]
		case 1:
			current[i] = append(current[i], "d") // a replica comes before another one leaves
		}
	}
	if got := p.assign(3, current, known, members(4)); !slices.EqualFunc(got, plan, slices.Equal) {
		t.Errorf("planned again in the middle of a move: got\n%v, want\n%v", got, plan)
	}
	back := p.assign(3, current, known, members(3))
	for i, unit := range back {
		if slices.Contains(unit, "d") || len(unit) != 3 {
			t.Errorf("shard %d without the fourth node: got %v", i, unit)
		}
	}
	var young Planner
	known[5] = false
	if young.assign(3, current, known, members(4)); young.units != nil {
		t.Error("a plan made without knowing all routes stands, want it made again")
	}
}

// TestNoNewCopyAtALostHost: a plan has kept a copy at a host that is gone, and the group has dropped
// that copy meanwhile, by the plan before. It would wait for ever for a new one to be filled.
func TestNoNewCopyAtALostHost(t *testing.T) {
	among := planInput{members: []slots.Member{{Node: "a"}, {Node: "b"}}, absent: []slots.Node{"c"}}
	current, known := [][]slots.Node{{"a", "b", "c"}}, []bool{true}
	var p Planner
	for _, whole := range [][]slots.Node{{"a", "b", "c"}, {"a", "b"}} {
		among.complete = [][]slots.Node{whole}
		if got := p.assign(3, current, known, among); !slices.Equal(got[0], whole) {
			t.Errorf("got %v, want %v", got[0], whole)
		}
	}
}

// situationOf returns a view of these hosts, with one shard whose first replica is its primary.
func situationOf(view uint64, replicas []uint64, hosts ...uint64) Situation {
	s := Situation{View: view, HostSet: HostSet{ByID: map[uint64]Host{}}}
	for _, id := range hosts {
		s.ByID[id] = Host{ID: id, Node: member.Node{Address: fmt.Sprintf("host%d:1", id)}}
		s.Hosts = append(s.Hosts, s.ByID[id])
	}
	s.Locate([]multiraft.Route{{Index: 1, Primary: replicas[0], Replicas: replicas}}, nil)
	return s
}

func TestMissingHostIsReplacedAfterRebuild(t *testing.T) {
	p, start := New(Config{Replicas: 3, Rebuild: 15 * time.Second}), time.Unix(1, 0)
	p.RecordAnswer(40, nil, nil)
	for _, want := range []struct {
		after   time.Duration
		due     bool
		number  uint64
		members []uint64
	}{
		{0, true, 1, []uint64{1, 2, 3}},
		{time.Second, false, 1, []uint64{1, 2, 3}},
		{planResendInterval, true, 1, []uint64{1, 2, 3}},
		{15 * time.Second, true, 2, []uint64{1, 2, 4}},
	} {
		got, due := p.Next(start.Add(want.after), situationOf(5, []uint64{1, 2, 3}, 1, 2, 4))
		if due != want.due || got.View != 41 || got.Number != want.number || !slices.Equal(got.Shards[0].Members, want.members) {
			t.Errorf("got %+v, due %t; want %+v in order 41", got, due, want)
		}
	}
}

func TestStoresWithoutReplicasAreForgotten(t *testing.T) {
	p, now := New(Config{Replicas: 3}), time.Unix(1, 0)
	for id := uint64(2); id <= 100; id++ {
		s := situationOf(id, []uint64{1, id - 1}, id)
		p.ForgetStores(s, []uint64{id})
		p.candidates(now.Add(time.Duration(id-2)), s)
		p.RecordDisk(now, id, DiskProblem{Full: true})
	}
	if len(p.goneSince) > 3 || len(p.disks) > 3 || p.goneSince[1] != now {
		t.Errorf("got %d missing hosts and %d disks, and store 1 missing since %v; want at most 3, and %v", len(p.goneSince), len(p.disks), p.goneSince[1], now)
	}
}
