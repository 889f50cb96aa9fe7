package replica

import (
	"slices"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/ring/internal/ringpb"
)

// mayGo reports whether a node knows that it stops, and need not wait any longer.
func (p *proc) mayGo() bool {
	return p.m.members[p.name].Stopping && p.m.MayStop(p.leaving)
}

// waits holds that a node may not go at any moment of some time.
func (s *stage) waits(p *proc, during time.Duration, why string) {
	for end := s.now + during; s.now < end; s.wait(tickEvery) {
		if p.mayGo() {
			s.fail("%s may go while %s", p.name, why)
		}
	}
}

// goes holds that a node may go soon.
func (s *stage) goes(p *proc, within time.Duration) {
	limit := s.now + within
	if s.await(p.name+" may go", p.mayGo); s.now > limit {
		s.fail("%s may go %v too late", p.name, s.now-limit)
	}
}

// suggest has the leader propose other copies for the range of the key.
func (s *stage) suggest(copies ...*proc) {
	var stores []string
	for _, p := range copies {
		stores = append(stores, p.name)
	}
	leader := s.procs[0]
	leader.step(func(time.Time) {
		leader.m.propose(s.at(leader), stores)
		leader.m.deliverLocal()
	})
	s.wait(100 * time.Millisecond)
}

// TestStopWaitsForAProposal: copies have accepted that d takes the place of c, and nobody knows that it is
// decided. Any later round may find it, so d waits. The leader ends that round though it wants no change.
func TestStopWaitsForAProposal(t *testing.T) {
	for _, handsOff := range []bool{false, true} {
		s := play(t, 5, time.Hour)
		s.mute = func(body any) bool { _, ok := body.(*ringpb.Packet_Accepted); return ok }
		if handsOff { // it has nothing when the proposal comes
			s.d = s.add()
			s.await("d is a member", func() bool { return s.d.m.ID() != 0 })
		}
		s.suggest(s.a, s.b, s.d)
		s.d.ending, s.d.leaving = true, handsOff
		s.waits(s.d, 5*time.Second, "a proposal names it")
		s.mute = nil
		s.goes(s.d, 5*time.Second)
	}
}

// TestStopWaitsForUnseenEpoch: d has taken the place of c, and has not heard of it.
func TestStopWaitsForUnseenEpoch(t *testing.T) {
	s := play(t, 5, time.Hour)
	_, release := s.hold(func(p *ringpb.Packet) bool { return p.To == s.d.name && p.GetCopies() != nil })
	s.suggest(s.a, s.b, s.d)
	s.d.ending = true
	s.waits(s.d, 3*time.Second, "it is a copy and does not know")
	release()
	s.goes(s.d, 5*time.Second)
}

// TestLateProposal: a proposal that names d arrives when the copies have told d that there is none.
func TestLateProposal(t *testing.T) {
	s := play(t, 5, time.Hour)
	_, release := s.hold(func(p *ringpb.Packet) bool { return p.GetAccept() != nil })
	s.suggest(s.a, s.b, s.d)
	s.d.ending = true
	s.goes(s.d, 2*time.Second)
	late := release()
	s.deliver(late...)
	for _, p := range late {
		if next := s.at(s.proc(p.To)).state.Proposal; next != nil {
			t.Errorf("%s accepts %v", p.To, next)
		}
	}
}

// TestStopAfterASkippedView: of two nodes that stop, the second learns of both in one view. Whichever
// it is, only the first may go.
func TestStopAfterASkippedView(t *testing.T) {
	for _, swap := range []bool{false, true} {
		s := play(t, 5, time.Hour)
		first, second := s.b, s.c
		if swap {
			first, second = second, first
		}
		s.mute = func(body any) bool { _, ok := body.(*ringpb.Packet_Prepare); return ok } // nobody is replaced
		first.ending, second.side = true, 1
		s.wait(time.Second)
		second.ending, second.side = true, 0
		s.waits(second, 3*time.Second, "another one goes first")
		s.goes(first, 0)
		s.mute, first.away = nil, true
		first.crash()
		s.goes(second, 5*time.Second)
	}
}

// TestFormerReplicaWaitsForItsSuccessor: d takes the place of c, and needs c to be filled if a or b has gone for good.
func TestFormerReplicaWaitsForItsSuccessor(t *testing.T) {
	s := play(t, 5, time.Hour)
	_, release := s.hold(func(p *ringpb.Packet) bool {
		return p.To == s.d.name && p.GetSums() != nil && int(p.Range) == s.at(s.d).id
	})
	s.suggest(s.a, s.b, s.d)
	s.c.ending = true
	s.waits(s.c, 3*time.Second, "the copy in its place is not filled")
	release()
	s.goes(s.c, 5*time.Second)
}

// TestPlannerSkipsStoppingNodes: such a node may have gone before it hears of a range, so another one
// replaces a store that is away.
func TestPlannerSkipsStoppingNodes(t *testing.T) {
	for i := 1; i < 5; i++ {
		s := play(t, 5, time.Hour)
		gone, stops := s.procs[i], s.procs[i%4+1]
		gone.crash()
		gone.away, stops.ending = true, true
		s.drop = func(_ *proc, p *ringpb.Packet) bool {
			if next := p.GetAccept().GetProposal(); slices.Contains(next.GetStores(), stops.name) && !slices.Contains(next.Previous, stops.name) {
				s.fail("%v is proposed", next)
			}
			return false
		}
		s.wait(10 * time.Second)
		s.goes(stops, 0)
	}
}

// TestConcurrentStopsFinishPromptly: on a sound ring one, two or three nodes stop at once and for good, with or without
// handing off. None waits long, and the ring gets all its copies again.
func TestConcurrentStopsFinishPromptly(t *testing.T) {
	for seed := range uint64(12) {
		w := newWorld(seed, 6, 3, rules{})
		w.run(15 * time.Second)
		for _, i := range w.rng.Perm(5)[:1+seed%3] {
			w.procs[1+i].stop(seed >= 6 && i%2 == 0)
		}
		w.within(time.Duration(2+seed%3)*2*time.Second, w.stopping)
		if w.settle(); w.err != nil {
			t.Errorf("seed %d: %v", seed, w.err)
		}
	}
}

// TestStopInANewCluster: what copies told in the views of a former cluster says nothing of a stop in the
// next one, which counts from 1.
func TestStopInANewCluster(t *testing.T) {
	s := play(t, 5, time.Hour)
	s.view += 100
	s.wait(10 * time.Second)
	_, release := s.hold(func(p *ringpb.Packet) bool { return p.To == s.d.name })
	s.view = 1
	s.wait(time.Second)
	s.suggest(s.a, s.b, s.d)
	s.d.ending = true
	s.waits(s.d, 3*time.Second, "it is a copy and does not know")
	release()
	s.goes(s.d, 5*time.Second)
}

// TestStopsWhileUnderReplicated: nodes stop while a ring grows to its number of copies. Each waits for the
// copies that its ranges lack, so these must not be kept for another one that stops.
func TestStopsWhileUnderReplicated(t *testing.T) {
	for seed := range uint64(20) {
		w := newWorld(seed, 2, 4, rules{})
		for _, p := range w.procs {
			p.m.cfg.Expect = 2
		}
		w.run(5 * time.Second)
		for range 3 {
			w.add()
		}
		w.run(w.now + w.between(time.Second, 1500*time.Millisecond))
		for _, i := range w.rng.Perm(5)[:4] {
			w.procs[i].stop(false)
		}
		if w.within(7*time.Second, w.stopping); w.err != nil {
			t.Errorf("seed %d: %v", seed, w.err)
		}
	}
}

// TestStopAfterALostPacket: a node that hands off has little time, so what gets lost is soon asked again.
func TestStopAfterALostPacket(t *testing.T) {
	for name, lost := range map[string]func(*ringpb.Packet) bool{
		"prepare": func(p *ringpb.Packet) bool { return p.GetPrepare() != nil },
		"accept":  func(p *ringpb.Packet) bool { return p.GetAccept() != nil },
		"fetch":   func(p *ringpb.Packet) bool { return p.GetFetch() != nil },
	} {
		s := play(t, 4, time.Hour)
		s.put(s.a, All, "1")
		held, release := s.hold(func(p *ringpb.Packet) bool { return lost(p) && int(p.Range) == s.at(s.a).id })
		s.c.leaving = true
		s.await("a packet is lost", func() bool { return len(*held) > 0 })
		release()
		if s.wait(time.Second); !s.d.m.serves(s.at(s.d)) {
			t.Errorf("%s: d has not taken the place of c after a second", name)
		}
	}
}

// TestLeaveWhileCrashedNodesAreMembers: nodes hand off while others have crashed for good and are still members. No range
// comes to need one of these for its majority.
func TestLeaveWhileCrashedNodesAreMembers(t *testing.T) {
	for _, c := range []struct{ nodes, crash, leave int }{{3, 1, 1}, {7, 2, 2}} {
		for seed := range uint64(5) {
			w := newWorld(seed, c.nodes, 3, rules{})
			w.run(20 * time.Second)
			others := w.rng.Perm(c.nodes - 1)
			for _, i := range others[:c.crash] {
				w.procs[1+i].crash()
				w.procs[1+i].away = true
			}
			noQuorum := func() (n int) {
				for _, r := range w.procs[0].m.ranges {
					if left := slices.DeleteFunc(slices.Clone(r.copies()), func(c string) bool { return w.proc(c).away }); len(left) < majority(len(r.copies())) {
						n++
					}
				}
				return n
			}
			want := noQuorum()
			for _, i := range others[c.crash:][:c.leave] {
				w.procs[1+i].ending, w.procs[1+i].leaving = true, true
			}
			if w.run(w.now + 15*time.Second); noQuorum() != want || w.err != nil {
				t.Errorf("%+v, seed %d: %d ranges have no majority, want %d; error: %v", c, seed, noQuorum(), want, w.err)
			}
		}
	}
}
