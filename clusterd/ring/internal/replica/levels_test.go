package replica

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/ring/internal/ringpb"
)

var levels = []struct {
	name  string
	level Level
}{{"One", One}, {"Two", Two}, {"Quorum", Quorum}, {"All", All}}

// TestDocumentedLevelGuarantees plays what docs/building-blocks/ring.md says of each level, with as few copies as each asks for.
func TestDocumentedLevelGuarantees(t *testing.T) {
	page, err := os.ReadFile(filepath.Join("..", "..", "..", "..", "docs", "building-blocks", "ring.md"))
	if err != nil {
		t.Fatal(err)
	}
	for _, row := range []struct {
		name string
		play func(l Level) string
	}{
		{"Replicas that must be reachable", reachable},
		{"Replicas that can be lost without losing an acknowledged write", outlives},
		{"A read sees all earlier writes made at", sees},
	} {
		line := "| " + row.name + " |"
		for _, l := range levels {
			line += " " + row.play(l.level) + " |"
		}
		if !strings.Contains(string(page), line+"\n") {
			t.Errorf("the page does not say what happens:\n%s", line)
		}
	}
}

// reachable returns with how many copies a write and a read succeed.
func reachable(l Level) string {
	for alive := 1; alive <= 3; alive++ {
		s := newStage(3, time.Hour, rules{})
		for _, p := range []*proc{s.c, s.b}[:3-alive] {
			p.crash()
		}
		s.wait(time.Second)
		w := s.call(s.a, &call{key: s.key, value: "1", level: l})
		if r := s.call(s.a, &call{key: s.key, read: true, level: l}); w.err == nil && r.err == nil {
			return fmt.Sprint(alive)
		}
	}
	return "none"
}

// outlives returns how many stores can be lost with a write still being there.
func outlives(l Level) string {
	for lost := 1; lost <= 3; lost++ {
		s := newStage(3, time.Hour, rules{})
		s.among([]*proc{s.a, s.b, s.c}[:need(l)]...)
		s.put(s.a, l, "1")
		left := 0
		for _, p := range []*proc{s.a, s.b, s.c}[lost:] {
			left += p.m.rangeOf(keyPosition(s.key)).n
		}
		if left == 0 {
			return fmt.Sprint(lost - 1)
		}
	}
	return "all"
}

// sees returns the levels of writes that a read sees, in the worst case: the copies that
// answer are others as far as can be, and a clock is wrong.
func sees(read Level) string {
	var list []string
	for _, write := range levels {
		s := newStage(3, time.Hour, rules{})
		s.mute = comparing
		s.a.skew = time.Hour
		s.among(s.a, s.b)
		s.put(s.a, Quorum, "old")
		s.among([]*proc{s.c, s.b, s.a}[:need(write.level)]...)
		s.put(s.c, write.level, "new")
		s.among([]*proc{s.a, s.b, s.c}[:need(read)]...)
		if r := s.call(s.a, &call{key: s.key, read: true, level: read}); r.got == "new" {
			list = append(list, write.name)
		}
	}
	return strings.Join(list, ", ")
}

// every level with how many copies it needs if all three are in one zone, and if each is in
// its own.
var every = []struct {
	name                string
	level               Level
	oneZone, threeZones int
}{
	{"Any", Any, 1, 1}, {"One", One, 1, 1}, {"Two", Two, 2, 2}, {"Three", Three, 3, 3}, {"Quorum", Quorum, 2, 2}, {"All", All, 3, 3},
	{"LocalOne", LocalOne, 1, 1}, {"LocalQuorum", LocalQuorum, 2, 1}, {"EachQuorum", EachQuorum, 2, 3},
}

// TestLevels: for each pair of levels and each number of copies that can be reached, a
// request succeeds when there are enough, and fails at once when not. Reads see the last
// write whenever the two levels meet in a copy.
func TestLevels(t *testing.T) {
	for _, zones := range []int{1, 3} {
		for alive := 1; alive <= 3; alive++ {
			t.Run(fmt.Sprintf("%d zones, %d alive", zones, alive), func(t *testing.T) {
				s := newStage(3, time.Hour, rules{})
				for i, p := range s.procs {
					p.zone = fmt.Sprint(i % zones)
				}
				s.view++
				s.wait(time.Second)
				for _, write := range every {
					for _, read := range every[1:] {
						s.key = write.name + " " + read.name
						s.put(s.a, All, "old")
					}
				}
				for _, p := range []*proc{s.c, s.b}[:3-alive] {
					p.crash()
				}
				s.wait(time.Second)
				for _, write := range every {
					for _, read := range every[1:] {
						s.key = write.name + " " + read.name
						w, r := write.oneZone, read.oneZone
						if zones == 3 {
							w, r = write.threeZones, read.threeZones
						}
						s.pair(t, write.level, read.level, w, r, alive)
					}
				}
				if s.err != nil {
					t.Error(s.err)
				}
			})
		}
	}
}

// pair writes and reads a key at two levels that need some of the copies that are alive.
func (s *stage) pair(t *testing.T, write, read Level, needWrite, needRead, alive int) {
	began := s.now
	w := s.call(s.a, &call{key: s.key, value: "new", level: write})
	r := s.call(s.a, &call{key: s.key, read: true, level: read})
	for _, c := range []struct {
		*call
		need int
	}{{w, needWrite}, {r, needRead}} {
		if got, want := c.err == nil, c.need <= alive; got != want || !got && (!errors.Is(c.err, ErrTooFew) || c.short.Need != c.need || c.short.Have > alive) {
			t.Errorf("%s, read %t: got %v, want success %t", s.key, c.read, c.err, want)
		}
	}
	if took := s.now - began; took > 500*time.Millisecond {
		t.Errorf("%s: answered after %v", s.key, took)
	}
	if want := map[bool]string{true: "new", false: "old"}[w.err == nil]; r.err == nil && needWrite+needRead > 3 && r.got != want {
		t.Errorf("%s: read %q, want %q", s.key, r.got, want)
	}
}

// need returns how many of three copies in one zone a level asks for.
func need(l Level) int {
	m := New(Config{Self: "a", Copies: 3, Rand: rand.New(rand.NewPCG(1, 1))})
	r := m.ranges[0]
	r.state = &ringpb.State{Copies: &ringpb.Copies{Phase: 1, Stores: []string{"a", "b", "c"}}}
	n, _ := m.tally(l, &r.rangeInfo, func(string) bool { return true })
	return n
}

// TestHintDuringHandOff: what a coordinator keeps at Any while copies take over what it has kept
// before reaches them, too.
func TestHintDuringHandOff(t *testing.T) {
	s := newStage(4, time.Hour, rules{})
	r, other := s.a.m.rangeOf(keyPosition(s.key)), "other"
	for i := 0; s.a.m.rangeOf(keyPosition(other)) != r; i++ {
		other = fmt.Sprint("other", i)
	}
	sums := 0
	s.mute = func(body any) bool {
		if _, write := body.(*ringpb.Packet_Write); write {
			return true
		}
		if summing(body) {
			if sums++; sums == 3 { // to all copies; now who calls at d gives up
				for id := range s.calls {
					s.after(0, func() { s.d.step(func(now time.Time) { s.d.m.Expire(now, id) }) })
				}
			}
		}
		return comparing(body)
	}
	s.put(s.d, Any, "1")
	c := &call{key: other, value: "2", level: Any}
	if s.call(s.d, c); c.err != nil || sums < 3 {
		t.Fatalf("got %v after %d sums", c.err, sums)
	}
	s.wait(10 * time.Second)
	for key, want := range map[string]string{s.key: "1", other: "2"} {
		if got := s.call(s.a, &call{key: key, read: true, level: Quorum}); got.got != want {
			t.Errorf("%s: got %q, %v, want %q", key, got.got, got.err, want)
		}
	}
}
