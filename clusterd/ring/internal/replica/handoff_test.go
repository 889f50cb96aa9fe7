package replica

import (
	"fmt"
	"testing"
	"time"
)

// halfCleared returns a ring in which d has taken the place of c, which has deleted some of its rows of the range.
func halfCleared(t *testing.T) (s *stage, keys []string) {
	s = play(t, 4, 5*time.Second)
	s.page, s.c.inMemory = 1, false
	s.reboot(s.c)
	for i := 0; len(keys) < 20; i++ {
		if key := fmt.Sprint("k", i); s.a.m.rangeOf(keyPosition(key)) == s.at(s.a) {
			keys, s.key = append(keys, key), key
			s.put(s.a, Quorum, "1")
		}
	}
	s.key = s.neighbour()
	s.put(s.a, Quorum, "")
	s.await("c has dropped a tombstone", func() bool { return s.at(s.c).state.LowWatermark > 0 && s.at(s.c).n == len(keys) })
	s.c.leaving = true
	for end := s.now + time.Minute; s.at(s.c).n == len(keys) && s.now < end; {
		s.wait(time.Millisecond)
	}
	if n := s.at(s.c).n; n < len(keys)/2 || n == len(keys) {
		t.Fatalf("%d of %d rows are left after a step, want most", n, len(keys))
	}
	return s, keys
}

// TestHandedOffRangeIsDeletedInPages: requests wait while a store deletes, so it deletes page by page.
// It finishes whatever comes between two pages, and hands off a hint stored meanwhile.
func TestHandedOffRangeIsDeletedInPages(t *testing.T) {
	for name, between := range map[string]func(s *stage){
		"nothing":   func(*stage) {},
		"a restart": func(s *stage) { s.reboot(s.c) },
		"damage": func(s *stage) {
			positions := s.c.disk.positions(s.at(s.c).leafStart(0), s.at(s.c).leafStart(leaves))
			s.c.disk.flipped[positions[len(positions)-1]] = true
		},
		"a write at Any": func(s *stage) {
			s.deaf[s.c] = true
			s.ask(s.c, &call{key: s.key, value: "kept", level: Any})
			s.c.step(func(now time.Time) { s.c.m.Expire(now, hashOf(s.c.name)+s.c.asked) })
			s.all()
			s.wait(5 * time.Second)
			s.get(s.a, All, "kept")
		},
	} {
		t.Run(name, func(t *testing.T) {
			s, _ := halfCleared(t)
			between(s)
			s.wait(5 * time.Second)
			if left := s.c.disk.positions("", LastPosition); len(left) > 0 || s.c.m.Status().Leaving > 0 || s.at(s.c).state.Damaged {
				t.Errorf("%d rows are left, status %+v, state %v", len(left), s.c.m.Status(), s.at(s.c).state)
			}
		})
	}
}

// TestHalfClearedRangeIsRefilled: a store that gets a range again takes in the rows that it has deleted, however old.
func TestHalfClearedRangeIsRefilled(t *testing.T) {
	s, keys := halfCleared(t)
	s.c.unread(1, 5*time.Second)
	s.c.leaving, s.d.leaving = false, true
	s.await("c serves the range again", func() bool { return s.c.m.serves(s.at(s.c)) })
	if s.wait(time.Second); s.at(s.c).n != len(keys) {
		t.Errorf("c has %d rows, want %d", s.at(s.c).n, len(keys))
	}
}
