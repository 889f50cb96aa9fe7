package replica

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/ring/internal/ringpb"
)

// These are interleavings that random runs hardly meet: single packets are held back for long.

// play returns a ring of n stores, whose scenario must not go wrong.
func play(t *testing.T, n int, keep time.Duration) *stage {
	return checked(t, newStage(n, keep, rules{}))
}

func checked(t *testing.T, s *stage) *stage {
	t.Cleanup(func() {
		if s.err != nil {
			t.Error(s.err)
		}
	})
	return s
}

// hold keeps back some packets until release is called, which returns them.
func (s *stage) hold(which func(p *ringpb.Packet) bool) (held *[]*ringpb.Packet, release func() []*ringpb.Packet) {
	drop, held := s.drop, new([]*ringpb.Packet)
	s.drop = func(from *proc, p *ringpb.Packet) bool {
		if drop(from, p) {
			return true
		}
		if !which(p) {
			return false
		}
		*held = append(*held, p)
		return true
	}
	return held, func() []*ringpb.Packet { s.drop = drop; return *held }
}

// at returns what a store has of the range of the key.
func (s *stage) at(p *proc) *keyRange { return p.m.rangeOf(keyPosition(s.key)) }

// neighbour returns another key of the same range.
func (s *stage) neighbour() string {
	for i := 0; ; i++ {
		if key := fmt.Sprint(s.key, i); s.a.m.rangeOf(keyPosition(key)) == s.at(s.a) {
			return key
		}
	}
}

// reboot starts a process again, with a clock that is right.
func (s *stage) reboot(p *proc) {
	p.crash()
	p.start()
	p.skew = 0
	s.wait(time.Second)
}

// TestReplyFromBeforeRestartIsIgnored: what copies answered to a process that has ended acknowledges nothing
// for the next one, whose requests have the same numbers.
func TestReplyFromBeforeRestartIsIgnored(t *testing.T) {
	s := play(t, 4, time.Hour)
	_, release := s.hold(func(p *ringpb.Packet) bool { return p.GetWriteReply() != nil })
	s.ask(s.d, &call{key: s.key, value: "1", level: Quorum})
	s.wait(100 * time.Millisecond)
	late := release()
	s.reboot(s.d)
	s.among(s.d)
	c := &call{key: s.key, value: "2", level: Quorum}
	s.ask(s.d, c)
	if s.deliver(late...); c.done {
		t.Errorf("a write that no copy has is answered with %v", c.err)
	}
}

// TestFetchReplyFromBeforeRestart: a copy does not take the answer to a question of its former process,
// which asked for other keys, for that to its own.
func TestFetchReplyFromBeforeRestart(t *testing.T) {
	s := play(t, 3, time.Hour)
	s.mute = func(body any) bool { _, compare := body.(*ringpb.Packet_Compare); return compare }
	firstPull := func() {
		s.reboot(s.c)
		s.deliver(&ringpb.Packet{
			From: s.a.name, To: s.c.name, Ring: s.a.m.ID(), Range: uint32(s.at(s.a).id), Phase: s.at(s.a).epoch(),
			Body: &ringpb.Packet_Sums{Sums: s.a.m.sums(s.at(s.a))},
		})
		s.wait(100 * time.Millisecond)
	}
	held, _ := s.hold(func(p *ringpb.Packet) bool { return p.GetFetchReply() != nil })
	for _, s.key = range []string{s.key, s.neighbour()} {
		s.among(s.a, s.b)
		s.put(s.a, Quorum, "1")
		s.all()
		firstPull()
		s.deliver((*held)[0]) // the second time it is a duplicate
	}
	if s.at(s.c).pull == nil && s.at(s.c).sum != s.at(s.a).sum {
		t.Errorf("c is done with a, and has %s of %s", s.c.dump(s.at(s.c)), s.a.dump(s.at(s.a)))
	}
}

// TestBallotsWithEqualTimesConflict: nodes that have heard of a clock which is ahead give the same times. Of two
// conditional writes with such ballots, none is acknowledged and lost.
func TestBallotsWithEqualTimesConflict(t *testing.T) {
	s := play(t, 5, time.Hour)
	others := slices.DeleteFunc(slices.Clone(s.procs), func(p *proc) bool { return p == s.a || p == s.b || p == s.c })
	first, second := others[0], others[1]
	if first.m.node > second.m.node {
		first, second = second, first
	}
	for _, p := range others {
		p.m.observe(p.time().Add(time.Hour).UnixNano())
	}
	_, release := s.hold(func(p *ringpb.Packet) bool { return p.From == second.name && p.GetRead() != nil })
	two := &call{key: s.key, read: true, prepare: true, level: Quorum}
	s.ask(second, two)
	s.change(first, "z", s.prepare(first).ballot)
	s.deliver(release()...)
	s.await("the second one has read", func() bool { return two.done })
	if two.err != nil {
		two = s.prepare(second)
	}
	s.change(second, "a", two.ballot)
	s.get(s.a, Quorum, "a")
}

// TestWriteOverDroppedTombstone: a write whose stamp is as old as dropped tombstones is not lost
// where some copies still have that of its key.
func TestWriteOverDroppedTombstone(t *testing.T) {
	s := play(t, 4, 10*time.Second)
	s.d.skew = -time.Hour
	s.put(s.a, All, "")
	s.get(s.d, Quorum, "") // the last time that d hears of
	isPurge := func(body any) bool { _, ok := body.(*ringpb.Packet_Purge); return ok }
	s.mute = func(body any) bool { return isPurge(body) || comparing(body) }
	s.await("the tombstone goes at a", func() bool { return s.at(s.a).n == 0 })
	s.deaf[s.a] = true
	s.put(s.d, Quorum, "1")
	s.mute = nil
	s.all()
	s.wait(5 * time.Second)
	s.get(s.b, Quorum, "1")
}

// TestDamageWhileCopied: a new copy does not take for deleted what its source loses while it is
// being copied from, whether or not the source finds a wrong checksum.
func TestDamageWhileCopied(t *testing.T) {
	t.Run("changed", func(t *testing.T) {
		damageWhileCopied(t, func(s *stage) {
			s.b.disk.flipped[keyPosition(s.key)] = true
			s.b.step(func(time.Time) { s.b.readAll(s.at(s.b)) })
		})
	})
	t.Run("missing", func(t *testing.T) {
		damageWhileCopied(t, func(s *stage) { s.b.disk.entries.set(keyPosition(s.key), nil) })
	})
}

func damageWhileCopied(t *testing.T, damage func(s *stage)) {
	s := play(t, 4, 2*time.Second)
	for _, p := range s.procs {
		p.inMemory = false
		s.reboot(p)
	}
	key := s.key
	s.put(s.a, All, "1")
	s.key = s.neighbour()
	s.put(s.a, All, "")
	s.key = key
	s.await("the tombstone goes", func() bool { return s.at(s.a).n+s.at(s.b).n == 2 })
	s.c.crash()
	s.c.away = true
	held, release := s.hold(func(p *ringpb.Packet) bool {
		return int(p.Range) == s.at(s.a).id && (p.GetFetch() != nil || p.GetSums() != nil && p.From != s.b.name)
	})
	fetch := func(p *ringpb.Packet) bool { return p.GetFetch() != nil }
	s.await("d asks b", func() bool { return slices.ContainsFunc(*held, fetch) })
	damage(s)
	s.c.away = false
	s.c.restart()
	s.deliver(slices.DeleteFunc(release(), func(p *ringpb.Packet) bool { return !fetch(p) })...)
	s.wait(30 * time.Second)
	s.get(s.a, Quorum, "1")
}

// TestSumsFromBeforeDamage: a damaged copy does not count as refilled by sums that are older than
// what it has lost.
func TestSumsFromBeforeDamage(t *testing.T) {
	s := checked(t, onDisks(t, time.Hour))
	s.mute = comparing
	_, release := s.hold(func(p *ringpb.Packet) bool { return p.GetSums() != nil })
	s.a.step(func(time.Time) { s.a.m.requestSums(s.at(s.a), s.b.name, ringpb.Purpose_REFILL) })
	s.wait(100 * time.Millisecond)
	late := release()
	s.among(s.a, s.b)
	s.put(s.a, Quorum, "1")
	s.among(s.a, s.c)
	s.a.flip()
	s.a.step(func(time.Time) { s.a.readAll(s.at(s.a)) })
	s.deliver(late...)
	s.wait(5 * time.Second)
	s.get(s.c, Quorum, "1")
}

// TestHintBehindSlowLink: what a coordinator keeps at Any is not forgotten since copies have taken
// over what it had before.
func TestHintBehindSlowLink(t *testing.T) {
	s := play(t, 4, time.Hour)
	s.mute = func(body any) bool { _, write := body.(*ringpb.Packet_Write); return write }
	held, release := s.hold(func(p *ringpb.Packet) bool { return p.GetSums() != nil })
	s.put(s.d, Any, "1")
	s.key = s.neighbour()
	s.put(s.d, Any, "2")
	s.wait(2 * time.Second) // the copies ask again
	release()
	s.deliver(*held...)
	s.wait(10 * time.Second)
	s.get(s.a, Quorum, "2")
}

// TestDeletedAndWrittenAgain: a store that was away does not bring back a value whose key was
// deleted, and written again after its tombstone went: neither by merging, nor by a later stamp.
func TestDeletedAndWrittenAgain(t *testing.T) {
	for _, key := range []string{mergedKey, "stamped"} {
		t.Run(key+", it hands off", func(t *testing.T) { writtenAgain(t, key, true) })
		t.Run(key+", it is a copy again", func(t *testing.T) { writtenAgain(t, key, false) })
	}
}

func writtenAgain(t *testing.T, key string, leaving bool) {
	s := play(t, 4, 10*time.Second)
	s.key = key
	s.c = s.proc(s.at(s.a).copies()[2])
	s.a = s.proc(s.at(s.a).copies()[0])
	old := &call{key: key, value: "old", level: All}
	if key != mergedKey {
		old.stamp = time.Hour
	}
	s.call(s.a, old)
	s.c.side = 1
	s.await("another takes the place of c", s.replaced)
	s.wait(2 * time.Second)
	s.put(s.a, All, "")
	s.await("the tombstone goes", func() bool { return s.at(s.a).n == 0 })
	s.wait(time.Second)
	s.put(s.a, All, "new")
	s.c.side, s.c.leaving = 0, leaving
	if !leaving {
		s.mute = func(body any) bool { _, left := body.(*ringpb.Packet_HandOff); return left }
		s.proc(s.at(s.a).copies()[1]).leaving = true
	}
	s.wait(20 * time.Second)
	for _, c := range s.at(s.a).copies() {
		e := s.proc(c).entry(key)
		got := string(e.GetValue())
		for _, v := range e.GetSiblings().GetVersions() {
			got += string(v.Value)
		}
		if got != "new" {
			t.Errorf("%s has %q, want the new value alone", c, got)
		}
	}
}

// TestTwoOfFiveLost: three stores in memory are left of five copies. They all have to decide and to
// be copied from, since one alone may have what most copies had taken.
func TestTwoOfFiveLost(t *testing.T) {
	before := []string{MemoryStoreName("a", "1"), MemoryStoreName("b", "1"), "c", "d", "e"}
	m := newWorld(1, 1, 5, rules{}).procs[0].m
	m.SetView(began, View{Number: 2, Members: []Member{{Store: MemoryStoreName("a", "2"), Address: "a"}, {Store: MemoryStoreName("b", "2"), Address: "b"}}})
	r := m.ranges[0]
	r.state = &ringpb.State{Copies: &ringpb.Copies{Phase: 2, Stores: before, Previous: before}}
	if stores, need := m.sourcesOf(r); need != 3 {
		t.Errorf("a new copy is filled from %d of %v", need, stores)
	}
	if m.isQuorum(r, map[string]bool{"d": true, "e": true}) {
		t.Error("two decide, though the three others may have decided")
	}
}

// TestChangeInFlight: a conditional write that a later conditional read has not seen never takes
// effect.
func TestChangeInFlight(t *testing.T) {
	s := play(t, 3, time.Hour)
	s.mute = comparing
	s.change(s.a, "1", s.prepare(s.a).ballot)
	s.wait(time.Second)
	ballot := s.prepare(s.a).ballot
	s.among(s.a)
	s.change(s.a, "2", ballot)
	s.among(s.b, s.c)
	s.confirm(s.b)
	s.all()
	s.mute = nil
	s.wait(5 * time.Second)
	s.confirm(s.b)
}

// TestSourceThatHasHandedOff: what a former copy said while it handed a range off changes nothing
// when it comes again after that store is emptied, also at a copy that is damaged by then.
func TestSourceThatHasHandedOff(t *testing.T) {
	for _, damaged := range []bool{false, true} {
		s := play(t, 4, 2*time.Second)
		s.d.inMemory = false
		s.reboot(s.d)
		key := s.key
		s.put(s.a, All, "1")
		s.key = s.neighbour()
		s.put(s.a, All, "")
		s.key = key
		s.await("the tombstone goes", func() bool { return s.at(s.a).n+s.at(s.c).n == 2 })
		var said []*ringpb.Packet
		s.drop = func(from *proc, p *ringpb.Packet) bool {
			if from == s.c && int(p.Range) == s.at(s.a).id && (p.GetSums() != nil || p.GetFetchReply() != nil) {
				said = append(said, p)
			}
			return false
		}
		s.c.leaving = true
		s.await("c has handed off", func() bool { return s.replaced() && s.at(s.c).n == 0 })
		if damaged {
			s.damage(s.d, key)
		}
		s.deliver(said...)
		s.await("d serves", func() bool { return s.d.m.serves(s.at(s.d)) })
		s.get(s.d, One, "1")
		s.wait(5 * time.Second)
		s.get(s.d, All, "1")
	}
}

// damage has the disk of a store change the entry of a key, and the store find that.
func (s *stage) damage(p *proc, key string) {
	p.disk.flipped[keyPosition(key)] = true
	p.step(func(time.Time) { p.readAll(s.at(p)) })
}

// TestDamagedReplicaRejectsHandOff: a damaged copy takes in what is as old as dropped tombstones. It
// must not take that from a store which was away while the key was deleted, or it passes the
// value on to another damaged copy.
func TestDamagedReplicaRejectsHandOff(t *testing.T) {
	s := play(t, 4, 2*time.Second)
	for _, p := range s.procs {
		p.inMemory = false
		s.reboot(p)
	}
	key, other := s.key, s.neighbour()
	for _, s.key = range []string{other, key} {
		s.put(s.a, All, "1")
	}
	s.c.side = 1
	s.await("d takes the place of c", func() bool { return s.replaced() && s.d.m.serves(s.at(s.d)) })
	s.put(s.a, All, "")
	s.await("the tombstone goes", func() bool { return s.at(s.a).n+s.at(s.b).n+s.at(s.d).n == 3 })

	s.c.side, s.c.leaving, s.mute = 0, true, comparing
	held, release := s.hold(func(p *ringpb.Packet) bool {
		return p.GetSums() != nil && p.To == s.d.name && int(p.Range) == s.at(s.a).id
	})
	s.await("c answers d", func() bool { return len(*held) > 0 })
	s.damage(s.d, other)
	s.deliver((*held)[0])
	s.wait(time.Second)
	s.among(s.a, s.b)
	s.damage(s.b, other)
	s.wait(time.Second)
	s.among(s.b, s.d)
	s.await("b is filled again", func() bool { return s.b.m.serves(s.at(s.b)) })
	release()
	s.all()
	s.get(s.b, One, "")
	s.wait(time.Second)
	s.get(s.b, Quorum, "")
}
