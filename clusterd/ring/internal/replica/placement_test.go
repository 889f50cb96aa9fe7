package replica

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/internal/testsupport/race"
	"github.com/pando-go/pando/clusterd/ring/internal/ringpb"
	"github.com/pando-go/pando/clusterd/slots"
)

// TestPlacement: while a hundred nodes join one after another, each range has its copies in
// as many zones as there are, no node has more than 1.1 times the mean, and a join moves
// hardly more than the new node's share.
func TestPlacement(t *testing.T) {
	race.SkipPure(t)
	for _, zones := range []int{1, 3} {
		m := New(Config{Self: "n0", Copies: 3, Rand: rand.New(rand.NewPCG(1, 1))})
		for n := 1; n <= 100; n++ {
			m.view.Members = append(m.view.Members, Member{Store: fmt.Sprint("n", n-1), Zone: fmt.Sprint((n - 1) % zones)})
			m.updateMembers()
			most, moved := place(t, m, min(n, zones))
			if n <= 3 {
				continue
			}
			least := 3 * Ranges / n
			if zones == 3 { // the nodes of a zone share one copy of each range
				least = Ranges / ((n + 2) / 3)
			}
			if ratio := float64(moved) / float64(least); ratio > 1.05 {
				t.Errorf("%d nodes in %d zones: the last join moved %.2f times the least", n, zones, ratio)
			}
			mean := float64(3*Ranges) / float64(n)
			if ratio := float64(most) / mean; n%zones == 0 && ratio > 1.1 { // zones of different sizes have different shares
				t.Errorf("%d nodes in %d zones: the fullest one has %.2f times the mean", n, zones, ratio)
			}
		}
	}
}

// place gives all ranges the copies that they should have. It returns how many the fullest
// node has, and how many have moved.
func place(t *testing.T, m *Machine, zones int) (most, moved int) {
	t.Helper()
	has := map[slots.Node]int{}
	for i, target := range m.target() {
		r, next, in := m.ranges[i], &ringpb.Copies{Phase: 1}, map[string]bool{}
		for _, s := range target {
			has[s]++
			most = max(most, has[s])
			in[m.members[string(s)].Zone] = true
			next.Stores = append(next.Stores, string(s))
			if !slices.Contains(r.copies(), string(s)) {
				moved++
			}
		}
		if len(in) != zones {
			t.Fatalf("range %d is on %v, in %d zones", i, target, len(in))
		}
		r.state = &ringpb.State{Copies: next}
	}
	return most, moved
}

// TestMovesWithoutDisk: while one node's disk hangs, that of the leader or another one, ranges of which
// it has no copy are given others in the place of who has gone.
func TestMovesWithoutDisk(t *testing.T) {
	for _, out := range []int{0, 1} {
		s := newStage(5, time.Hour, rules{})
		p := s.procs[out]
		for i := 0; ; i++ {
			s.key = fmt.Sprint("k", i)
			copies := s.a.m.rangeOf(keyPosition(s.key)).copies()
			s.a, s.b, s.c = s.proc(copies[0]), s.proc(copies[1]), s.proc(copies[2])
			if p.stalls == 0 && slices.Contains(copies, p.name) {
				p.stalls = time.Hour
				s.call(s.procs[4], &call{key: s.key, value: "1", level: Quorum})
			} else if p.m.stalled && !slices.Contains(copies, p.name) && s.c != s.procs[0] {
				break
			}
		}
		s.put(s.a, All, "1")
		s.c.crash()
		s.c.away = true
		s.await("another one takes the place of c", s.replaced)
		s.wait(2 * time.Second)
		if s.get(s.a, Quorum, "1"); s.err != nil {
			t.Errorf("without the disk of %s: %v", p.name, s.err)
		}
	}
}

// TestStopWaitsForTheNewCopy: one copy has gone for good, and the next one is not filled. Without the store
// of a node that stops it never would be. That holds also if its disk is out, or if its node stops, too.
func TestStopWaitsForTheNewCopy(t *testing.T) {
	for name, happens := range map[string]func(d *proc){
		"its disk is out": func(d *proc) { d.m.ReportUnreadable() },
		"its node stops":  func(d *proc) { d.ending = true },
	} {
		s := newStage(4, time.Hour, rules{})
		s.drop = func(_ *proc, p *ringpb.Packet) bool { return p.To == s.d.name && p.GetSums() != nil }
		s.c.crash()
		s.c.away = true
		s.await("d takes the place of c", s.replaced)
		s.a.ending = true
		s.wait(2 * time.Second)
		happens(s.d)
		if s.wait(5 * time.Second); s.err != nil || s.a.m.MayStop(false) {
			t.Errorf("%s: a may go while d is not filled (%v)", name, s.err)
		}
	}
}

// TestStopDoesNotWaitForAFilledCopyWithoutDisk: nobody replaces a copy whose disk is out, and one that
// was filled before needs no source. A node that waited for it would wait at each stop, until its time is up.
func TestStopDoesNotWaitForAFilledCopyWithoutDisk(t *testing.T) {
	s := newStage(4, time.Hour, rules{})
	s.c.m.ReportUnreadable()
	s.wait(time.Minute)
	s.a.ending = true
	if s.wait(2 * time.Second); s.err != nil || !s.a.m.MayStop(false) {
		t.Errorf("a may not go (%v)", s.err)
	}
}

// TestChangedZones: after the nodes have got another zone, a copy that is away counts for that zone.
// With its former one, LocalQuorum would need too few copies.
func TestChangedZones(t *testing.T) {
	s := newStage(6, time.Hour, rules{})
	for _, p := range s.procs {
		p.zone = "east"
	}
	s.wait(10 * time.Second)
	for _, p := range []*proc{s.b, s.c} {
		p.crash()
		p.ending = true
	}
	s.await("b and c are away", func() bool { return s.a.m.isAway(s.b.name) && s.a.m.isAway(s.c.name) })
	write := &call{key: s.key, value: "1", level: LocalQuorum}
	s.ask(s.a, write)
	if s.wait(5 * time.Second); write.err == nil {
		t.Error("one of three copies in a zone has acknowledged a write at LocalQuorum")
	}
	if s.err != nil {
		t.Error(s.err)
	}
}
