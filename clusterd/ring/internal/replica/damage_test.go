package replica

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/ring/internal/ringpb"
)

// onDisks returns three stores that read their entries from their disks.
func onDisks(t *testing.T, keep time.Duration) *stage {
	t.Helper()
	s := newStage(3, keep, rules{})
	for _, p := range s.procs {
		p.crash()
		p.inMemory = false
		p.start()
	}
	s.wait(5 * time.Second)
	return s
}

// tombstones has some in all ranges, until they are dropped and n entries are left.
func (s *stage) tombstones(n int) {
	for i := range 40 {
		s.key = fmt.Sprint("x", i)
		s.put(s.a, All, "")
	}
	s.await("the tombstones are gone", func() bool {
		return !slices.ContainsFunc(s.procs, func(p *proc) bool { return len(p.disk.positions("", LastPosition)) != n })
	})
}

// TestScrubRepairsCorruptEntry: an entry that the disk has changed is found while nobody reads it, and fetched
// from the other copies, also if it is as old as dropped tombstones: it was not deleted.
func TestScrubRepairsCorruptEntry(t *testing.T) {
	for name, keep := range map[string]time.Duration{"new entries": time.Hour, "old ones": 2 * time.Second} {
		t.Run(name, func(t *testing.T) {
			s := onDisks(t, keep)
			keys := []string{"k", "l", "m"}
			for _, s.key = range keys {
				s.put(s.a, All, "1")
			}
			if keep < time.Hour {
				s.tombstones(len(keys))
			}
			s.a.flip()
			s.await("the damage is found and repaired", func() bool {
				return len(s.a.disk.flipped) == 0 && len(s.a.disk.positions("", LastPosition)) == len(keys)
			})
			for _, s.key = range keys {
				s.get(s.a, All, "1")
			}
			if s.err != nil {
				t.Error(s.err)
			}
		})
	}
}

// TestTwoDamagedCopies: what one lacks since its disk changed it is not deleted on another,
// which has the same trouble with something else.
func TestTwoDamagedCopies(t *testing.T) {
	s := onDisks(t, 2*time.Second)
	var keys []string // of one range
	for i := 0; len(keys) < 20; i++ {
		if s.key = fmt.Sprint("k", i); s.a.m.rangeOf(keyPosition(s.key)).id == 0 {
			keys = append(keys, s.key)
			s.put(s.a, All, "1")
		}
	}
	s.tombstones(len(keys))
	heard := s.drop
	s.drop = func(from *proc, p *ringpb.Packet) bool { // b is asked before it has asked
		c, ok := p.Body.(*ringpb.Packet_Compare)
		return ok && from == s.b && c.Compare.Purpose == ringpb.Purpose_REFILL || heard(from, p)
	}
	for i, p := range []*proc{s.a, s.b} {
		p.disk.flipped[keyPosition(keys[i])] = true
		p.crash()
		p.start() // and finds it
	}
	s.wait(10 * time.Second)
	s.drop = heard
	s.wait(time.Minute)
	for _, s.key = range keys {
		s.get(s.a, All, "1")
	}
	if s.err != nil {
		t.Error(s.err)
	}
}

// TestDamageDuringAMove: a disk has damaged one of two copies, or the only one, before the next ones
// are filled. These do not wait for it while it waits for them.
func TestDamageDuringAMove(t *testing.T) {
	for _, copies := range []int{1, 2} {
		const keys = 40
		s := &stage{world: newWorld(1, copies, copies, rules{})}
		s.wait(5 * time.Second)
		bad := s.procs[0]
		for i := range keys {
			s.key = fmt.Sprint("k", i)
			s.put(bad, All, "1")
		}
		s.drop = func(_ *proc, p *ringpb.Packet) bool { return summing(p.Body) }
		s.add()
		s.wait(5 * time.Second)
		for i := 0; i < keys; i += 2 {
			bad.disk.flipped[keyPosition(fmt.Sprint("k", i))] = true
		}
		bad.crash()
		bad.start() // and finds it
		s.drop = nil
		s.within(time.Minute, s.unequal)
		for i := range keys {
			if s.key = fmt.Sprint("k", i); copies > 1 || i%2 == 1 {
				s.get(bad, All, "1")
			}
		}
		if s.err != nil {
			t.Errorf("%d copies: %.200v", copies, s.err)
		}
	}
}
