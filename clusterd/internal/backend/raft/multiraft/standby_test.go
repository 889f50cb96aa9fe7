package multiraft

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

// TestStandbyNeverServes: a replica that never serves counts for all that needs a
// majority, neither takes over by itself nor when it is told to, and nobody else
// is put out by that.
func TestStandbyNeverServes(t *testing.T) {
	tr := newTestCluster(t, 3, Config{Shards: 1})
	tr.node(3).m.cfg.Standby = true
	tr.create(0, 3, 1, 2)
	tr.run(5 * time.Second)
	first := tr.primary(0)
	if first != 1 && first != 2 {
		t.Fatalf("the new group's primary: got %d, want 1 or 2", first)
	}
	tr.step(first, Transfer{Shard: 0, To: 3})
	tr.run(5 * time.Second)
	tr.wantPrimary(0, first)
	tr.drop = cutOff(first)
	tr.run(5 * time.Second)
	tr.wantPrimary(0, 3-first)
	tr.write(3-first, 0, Quorum, "x")
	tr.drop = cutOff(1, 2)
	tr.run(20 * time.Second)
	tr.wantPrimary(0, 0)
	tr.drop = nil
	tr.run(5 * time.Second)
	if p := tr.primary(0); p != 1 && p != 2 {
		t.Errorf("primary at the end: got %d, want 1 or 2", p)
	}
}

// TestStandbyPassesItsLogOn: it alone has the last write when the primary is lost, so the other
// one cannot be elected without its help.
func TestStandbyPassesItsLogOn(t *testing.T) {
	tr := newTestCluster(t, 3, Config{Shards: 1})
	tr.node(3).m.cfg.Standby = true
	tr.create(0, 1, 2, 3)
	tr.run(5 * time.Second)
	first := tr.primary(0)
	other := 3 - first
	tr.drop = cutOff(other)
	tr.write(first, 0, Quorum, "x")
	tr.drop = cutOff(first)
	for range 500 {
		if tr.run(10 * time.Millisecond); tr.primary(0) == 3 {
			t.Fatal("the standby is the primary")
		}
	}
	tr.wantPrimary(0, other)
	tr.write(other, 0, Quorum, "y")
	if got := fmt.Sprint(tr.node(other).state[0].lists["a"]); got != "x;y;" {
		t.Errorf("got %s, want x;y;", got)
	}
}

// TestStandbyHearsOnlyStandbys: one that was elected has no link to the member that could be the
// primary, and must not keep the other standby from voting for that member.
func TestStandbyHearsOnlyStandbys(t *testing.T) {
	tr := newTestCluster(t, 3, Config{Shards: 1})
	tr.node(2).m.cfg.Standby, tr.node(3).m.cfg.Standby = true, true
	tr.create(0, 1, 2, 3)
	tr.run(5 * time.Second)
	tr.drop = cutOff(1)
	elected := uint64(0)
	for began := tr.now; elected == 0 && tr.now.Sub(began) < time.Minute; tr.run(10 * time.Millisecond) {
		for _, n := range tr.nodes[1:] {
			if n.m.groups[0].established {
				elected = n.id
			}
		}
	}
	tr.drop = func(from, to uint64) bool { return min(from, to) == 1 && max(from, to) == elected }
	tr.run(15 * time.Second)
	if elected == 0 || tr.primary(0) != 1 {
		t.Fatalf("standby %d was elected and %d is the primary, want 1", elected, tr.primary(0))
	}
}

// withStandbys creates shard 0 on n nodes, of which the first are no standbys. Node 1 is the primary.
func withStandbys(t *testing.T, n, serving int) *testCluster {
	tr := newTestCluster(t, n, Config{Shards: 1})
	var ids []uint64
	for i, node := range tr.nodes {
		node.m.cfg.Standby = i >= serving
		ids = append(ids, node.id)
	}
	tr.create(0, ids...)
	tr.run(time.Second)
	tr.wantPrimary(0, 1)
	return tr
}

// TestRoomOnStandbysIsNotEnough: the primary cannot hand over, so each command must fit on its disk.
func TestRoomOnStandbysIsNotEnough(t *testing.T) {
	tr := withStandbys(t, 3, 1)
	for state, room := range []Room{{}, {Full: true}, {Full: true, Critical: true}, {Full: true, Unwritable: true}} {
		tr.step(1, room)
		tr.run(time.Second)
		m := tr.node(1).m
		got, want := [3]bool{m.HasRoom(0), m.HasReserve(0), m.Writable(0)}, [3]bool{state < 1, state < 2, state < 3}
		if got != want {
			t.Errorf("%+v: room, reserve, writable: got %v, want %v", room, got, want)
		}
	}
}

// TestFullMemberTakesOverFromStandbys: the standbys are a majority with room, and still need it.
func TestFullMemberTakesOverFromStandbys(t *testing.T) {
	for _, critical := range []bool{false, true} {
		tr := withStandbys(t, 5, 2)
		tr.step(2, Room{Full: true, Critical: critical})
		tr.run(time.Second)
		tr.write(1, 0, Quorum, strings.Repeat("x", 10_000))
		tr.drop = cutOff(1)
		tr.run(10 * time.Second)
		tr.wantPrimary(0, 2)
	}
}

// TestStandbyKeepsTheOnlyCandidate: the plan removes node 1, but its primary cannot take over.
func TestStandbyKeepsTheOnlyCandidate(t *testing.T) {
	tr := withStandbys(t, 5, 2)
	tr.step(2, Room{Full: true, Unwritable: true})
	tr.run(time.Second)
	tr.write(1, 0, Quorum, "x")
	tr.drop = cutOff(1)
	tr.run(10 * time.Second)
	tr.drop = nil
	tr.step(1, Room{Full: true, Unwritable: true})
	tr.run(time.Second)
	for _, n := range tr.nodes {
		tr.step(n.id, Plan{View: 1, Shards: []Placement{{Shard: 0, Members: []uint64{2, 3, 4, 5}, Primary: 2}}})
	}
	tr.run(5 * time.Second)
	tr.step(1, Room{})
	tr.run(5 * time.Second)
	tr.wantPrimary(0, 1)
}
