package replica

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/ring/internal/ringpb"
)

// scenarios cover the features of a store like Cassandra. Each fails without the rule that provides its
// feature. withoutOne has more.
var scenarios = []rule{
	{"consistency levels: a request that too few copies can answer is refused at once", rules{count: true}, 3, time.Hour, func(s *stage) {
		s.b.crash()
		s.c.crash()
		s.wait(time.Second)
		began := s.now
		if c := s.call(s.a, &call{key: s.key, value: "1", level: Quorum}); !errors.Is(c.err, ErrTooFew) || s.now-began > 100*time.Millisecond {
			s.fail("got %v after %v", c.err, s.now-began)
		}
		s.b.start()
		s.c.start()
		s.wait(10 * time.Second)
		s.get(s.b, All, "")
	}},
	{"hinted hand-off: a write that reaches no copy is delivered later, also by who leaves", rules{hint: true}, 4, time.Hour, func(s *stage) {
		s.d.side = 1
		s.wait(time.Second)
		s.put(s.d, Any, "1")
		s.d.side = 0
		s.d.leaving = true
		s.await("d has handed it over", func() bool { return s.d.m.MayStop(true) })
		s.d.crash()
		s.d.away = true
		s.get(s.a, Quorum, "1")
	}},
	{"anti-entropy: copies exchange only what differs", rules{exact: true}, 3, time.Hour, func(s *stage) {
		for i := range 50 {
			s.key = fmt.Sprint("other", i)
			s.put(s.a, All, "1")
		}
		s.among(s.a, s.b)
		s.put(s.a, Quorum, "2")
		s.all()
		asked := 0
		s.mute = func(body any) bool {
			if f, ok := body.(*ringpb.Packet_Fetch); ok {
				asked += len(f.Fetch.Leaves)
			}
			return false
		}
		s.wait(10 * time.Second)
		s.get(s.c, One, "2")
		if asked > 3 {
			s.fail("one key differs, and %d parts were asked for", asked)
		}
	}},
	{"restart: a copy that was interrupted while it was filled goes on, and answers only then", rules{fill: true}, 4, time.Hour, func(s *stage) {
		s.replaceC()
		s.mute = func(body any) bool { return comparing(body) || summing(body) }
		s.await("d takes the place of c", s.replaced)
		s.wait(time.Second)
		s.d.crash()
		s.d.start()
		s.wait(3 * time.Second)
		s.deaf[s.b] = true
		s.get(s.a, Quorum, "1")
		s.deaf[s.b] = false
		s.mute = comparing
		s.await("d is filled", func() bool { return s.d.m.serves(s.d.m.rangeOf(keyPosition(s.key))) })
		s.get(s.d, One, "1")
	}},
	{"restart: an emptied store does not count as the one that it was", rules{name: true}, 3, time.Hour, func(s *stage) {
		s.mute = comparing
		s.among(s.b, s.c)
		s.put(s.b, Quorum, "1")
		s.c.crash()
		s.wait(6 * time.Second)
		if s.off.name {
			s.c.disk = newDisk()
			s.c.start()
		} else {
			s.c.away = true
			s.c = s.add()
		}
		s.all()
		s.wait(5 * time.Second)
		s.deaf[s.b] = true
		s.get(s.a, Quorum, "1")
	}},
	{"decommission: who leaves hands off what only it has", rules{leftover: true}, 4, time.Hour, func(s *stage) {
		s.mute = comparing
		s.among(s.c)
		s.put(s.c, One, "1")
		s.all()
		s.hold(func(p *ringpb.Packet) bool { // the new replica is filled from a and b
			return p.To == s.c.name && p.GetCompare().GetPurpose() == ringpb.Purpose_FILL
		})
		s.c.leaving = true
		s.await("c is free to go", func() bool { return s.replaced() && s.c.m.MayStop(true) })
		s.c.crash()
		s.c.away = true
		s.get(s.a, All, "1")
	}},
	{"replacement: others take the place of a store that stays away", rules{replace: true}, 4, time.Hour, func(s *stage) {
		s.replaceC()
		s.await("d takes the place of c", s.replaced)
		s.await("all copies are there again", func() bool {
			return s.call(s.a, &call{key: s.key, read: true, level: All}).got == "1"
		})
	}},
	{"ring identity: no second ring is formed while stores of the first are silent", rules{identity: true}, 3, time.Hour, func(s *stage) {
		s.put(s.a, All, "1")
		old := s.procs
		for _, p := range old {
			p.crash()
		}
		s.members = nil // all nodes of the cluster have ended
		for range 3 {
			s.add()
		}
		s.procs = slices.Concat(s.procs[3:], old)
		for _, p := range old {
			p.start()
			s.deaf[p] = true
		}
		s.wait(5 * time.Second)
		s.all()
		s.wait(10 * time.Second)
		s.await("what the first ring had is there", func() bool {
			return s.call(s.procs[0], &call{key: s.key, read: true, level: Quorum}).got == "1"
		})
	}},
	{"zones: each key has copies in as many zones as there are", rules{zones: true}, 6, time.Hour, func(s *stage) {
		for i, p := range s.procs {
			p.zone = fmt.Sprint(i / 2)
		}
		s.view++
		s.wait(time.Minute)
		for i := range s.a.m.ranges {
			zones := map[string]bool{}
			for _, c := range s.a.m.ranges[i].copies() {
				zones[s.proc(c).zone] = true
			}
			if len(zones) != 3 {
				s.fail("range %d has copies on %v, in %d zones", i, s.a.m.ranges[i].copies(), len(zones))
			}
		}
	}},
	{"conditional writes: of two conditional writes that read the same only one is done", rules{promise: true}, 3, time.Hour, func(s *stage) {
		one := s.call(s.a, &call{key: s.key, read: true, prepare: true, level: Quorum})
		two := s.call(s.b, &call{key: s.key, read: true, prepare: true, level: Quorum})
		first := s.call(s.a, &call{key: s.key, value: "1", level: Quorum, ballot: one.ballot})
		second := s.call(s.b, &call{key: s.key, value: "2", level: Quorum, ballot: two.ballot})
		if first.err == nil && second.err == nil {
			s.fail("both were done: one has overwritten what it never saw")
		}
		if second.err != nil {
			s.fail("the later one: %v", second.err)
		}
	}},
	{"conditional writes: what a copy got from another one after it had promised more is written again", rules{late: true}, 3, time.Hour, func(s *stage) {
		two := s.overtaken()
		s.among(s.a, s.b)
		s.get(s.a, Quorum, "1")
		s.confirm(s.a)
		s.all()
		s.change(s.c, "2", two)
		s.among(s.b, s.c)
		s.confirm(s.b)
	}},
	{"conditional writes: a promise counts when the range has other copies, too", rules{late: true}, 4, time.Hour, func(s *stage) {
		two := s.overtaken()
		s.all()
		s.deaf[s.c], s.c.leaving = true, true
		lost := s.drop // but for its progress, which the leader of the next view waits for
		s.drop = func(from *proc, p *ringpb.Packet) bool {
			return (from != s.c || p.GetProgress() == nil) && lost(from, p)
		}
		s.await("d takes the place of c", s.replaced)
		s.wait(2 * time.Second)
		s.confirm(s.a)
		s.change(s.c, "2", two)
		s.all()
		s.wait(5 * time.Second)
		s.confirm(s.a)
	}},
}

func (s *stage) prepare(p *proc) *call {
	return s.call(p, &call{key: s.key, read: true, prepare: true, level: Quorum})
}

func (s *stage) change(p *proc, value string, b Ballot) {
	s.call(p, &call{key: s.key, value: value, level: Quorum, ballot: b})
}

// overtaken has a conditional write of "1" reach a alone, after which b and c promise a higher
// ballot to somebody who has not read it.
func (s *stage) overtaken() Ballot {
	s.mute = comparing
	s.change(s.a, "0", s.prepare(s.a).ballot)
	one := s.prepare(s.a)
	s.among(s.a)
	s.change(s.a, "1", one.ballot)
	s.among(s.b, s.c)
	return s.prepare(s.c).ballot
}

// confirm holds that "1" is there, and has it stay: from then on it is acknowledged.
func (s *stage) confirm(p *proc) {
	now := s.prepare(p)
	if now.got != "1" {
		s.fail("%s finds %q (%v), want the acknowledged %q", p.name, now.got, now.err, "1")
	}
	if !now.alike {
		s.change(p, now.got, now.ballot)
	}
}

// TestSiblingLimit: a copy keeps so many values for merging and no more, until somebody who has read
// them writes one in their place, or deletes the key.
func TestSiblingLimit(t *testing.T) {
	s := newStage(3, time.Hour, rules{})
	s.key = mergedKey
	write := func(includes []uint64) error {
		c := &call{key: s.key, value: fmt.Sprint(s.order), level: All, includes: includes}
		return s.call(s.a, c).err
	}
	for i := range maxVersions {
		if err := write(nil); err != nil {
			t.Fatalf("value %d: %v", i, err)
		}
	}
	if err := write(nil); !errors.Is(err, ErrConflict) {
		t.Errorf("one too many: got %v", err)
	}
	var all []uint64
	for _, v := range s.a.entry(s.key).Siblings.Versions {
		all = append(all, v.Id)
	}
	if err := write(all); err != nil {
		t.Errorf("one for all: %v", err)
	}
	if n := len(s.b.entry(s.key).Siblings.Versions); n != 1 {
		t.Errorf("%d values are left, want 1", n)
	}
}

// TestScenarios: each feature has a scenario.
func TestScenarios(t *testing.T) {
	for _, feature := range []string{
		"consistency levels", "clock skew", "read repair", "hinted hand-off", "anti-entropy",
		"bootstrap", "restart", "range movement", "decommission", "replacement",
		"tombstones", "ring identity", "zones", "conditional writes",
	} {
		if !slices.ContainsFunc(slices.Concat(withoutOne, scenarios), func(r rule) bool {
			return strings.HasPrefix(r.name, feature+": ")
		}) {
			t.Errorf("%s has no scenario", feature)
		}
	}
}

// TestBallotsAfterRestart: who proposes copies for a range, ends, and proposes others when it is back
// makes no two decisions about one epoch, also if its clock gives the same times again.
func TestBallotsAfterRestart(t *testing.T) {
	s := newStage(5, time.Hour, rules{})
	r := s.a.m.rangeOf(keyPosition(s.key)).id
	propose := func(p *proc, stores ...*proc) *ringpb.Copies {
		var names []string
		for _, p := range stores {
			names = append(names, p.name)
		}
		p.m.observe(began.Add(2 * time.Hour).UnixNano()) // as by an entry from a clock that is ahead
		p.step(func(time.Time) { p.m.propose(p.m.ranges[r], names); p.m.deliverLocal() })
		s.wait(200 * time.Millisecond)
		return p.m.ranges[r].state.Copies
	}
	restart := func() {
		s.d.crash()
		s.d.start()
		s.wait(time.Second)
	}
	restart()
	s.mute = func(body any) bool { // one copy alone hears what is proposed
		_, accept := body.(*ringpb.Packet_Accept)
		return accept
	}
	drop := s.drop
	s.drop = func(from *proc, p *ringpb.Packet) bool { return drop(from, p) && p.To != s.c.name }
	propose(s.d, s.b, s.c, s.d)
	s.drop = drop
	restart()
	s.mute = func(body any) bool { // nobody hears what is decided
		_, copies := body.(*ringpb.Packet_Copies)
		return copies
	}
	s.among(s.a, s.b, s.d)
	first := propose(s.d, s.a, s.b, s.d)
	s.among(s.b, s.c)
	second := propose(s.c, s.b, s.c)
	if second.Phase < first.Phase {
		second = propose(s.c, s.b, s.c) // with a higher ballot
	}
	if first.Phase != second.Phase || !slices.Equal(first.Stores, second.Stores) {
		t.Errorf("decided were epoch %d with %v and epoch %d with %v", first.Phase, first.Stores, second.Phase, second.Stores)
	}
}
