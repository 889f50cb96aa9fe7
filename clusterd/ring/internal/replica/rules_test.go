package replica

import (
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/ring/internal/ringpb"
)

// stage is a quiet ring on which a script plays a scenario about one key.
type stage struct {
	*world
	key     string
	a, b, c *proc // its copies, in their order
	d       *proc // another, if there is one
	deaf    map[*proc]bool
	mute    func(body any) bool // messages that get lost
}

// newStage returns a ring whose clocks are right.
func newStage(n int, keep time.Duration, off rules) *stage {
	s := &stage{world: newWorld(1, n, 3, off), key: "k", deaf: map[*proc]bool{}}
	s.world.keep = keep
	for _, p := range s.procs {
		p.start()
		p.skew = 0
	}
	s.drop = func(from *proc, p *ringpb.Packet) bool {
		return s.deaf[from] || s.deaf[s.proc(p.To)] || s.mute != nil && s.mute(p.Body)
	}
	s.run(15 * time.Second) // until the ranges are where they should be
	copies := s.procs[0].m.rangeOf(keyPosition(s.key)).copies()
	s.a, s.b, s.c = s.proc(copies[0]), s.proc(copies[1]), s.proc(copies[2])
	for _, p := range s.procs {
		if !slices.Contains(copies, p.name) {
			s.d = p
		}
	}
	return s
}

// wait lets time pass.
func (s *stage) wait(d time.Duration) { s.run(s.now + d) }

// await lets time pass until something holds.
func (s *stage) await(what string, ok func() bool) {
	for limit := s.now + 2*time.Minute; !ok() && s.err == nil; s.wait(100 * time.Millisecond) {
		if s.now > limit {
			s.fail("not in time: %s", what)
		}
	}
}

func (s *stage) call(p *proc, c *call) *call {
	s.ask(p, c)
	for !c.done && s.err == nil {
		s.wait(10 * time.Millisecond)
	}
	return c
}

// put has a node write, and must succeed.
func (s *stage) put(p *proc, level Level, value string) {
	if c := s.call(p, &call{key: s.key, value: value, level: level}); c.err != nil {
		s.fail("%s writes %q: %v", p.name, value, c.err)
	}
}

// get holds that a node does not read anything else. No answer is a right one.
func (s *stage) get(p *proc, level Level, want string) {
	if c := s.call(p, &call{key: s.key, read: true, level: level}); c.err == nil && c.got != want {
		s.fail("%s reads %q, want %q", p.name, c.got, want)
	}
}

// among has only some nodes hear each other.
func (s *stage) among(some ...*proc) {
	for _, p := range s.procs {
		s.deaf[p] = !slices.Contains(some, p)
	}
}

func (s *stage) all() { s.among(s.procs...) }

// replaced reports whether a has learned that another has the place of c.
func (s *stage) replaced() bool {
	return !slices.Contains(s.a.m.rangeOf(keyPosition(s.key)).copies(), s.c.name)
}

func comparing(body any) bool {
	c, ok := body.(*ringpb.Packet_Compare)
	return ok && c.Compare.Purpose == ringpb.Purpose_REPAIR
}

func summing(body any) bool { _, ok := body.(*ringpb.Packet_Sums); return ok }

// replaceC has a value that only b and c hold, and then d in the place of c.
func (s *stage) replaceC() {
	s.mute = comparing
	s.among(s.b, s.c)
	s.put(s.b, Quorum, "1")
	s.all()
	s.c.crash()
	s.c.away = true
}

// rule is a part of the protocol with a scenario that goes wrong without it.
type rule struct {
	name  string
	off   rules
	nodes int
	keep  time.Duration
	play  func(s *stage)
}

// withoutOne lists the rules of the protocol, each with a scenario that goes wrong when only
// that rule is taken out.
var withoutOne = []rule{
	{"disks: a reply waits until its changes are durable", rules{sync: true}, 3, time.Hour, func(s *stage) {
		for _, p := range s.procs {
			p.syncTime = 200 * time.Millisecond
		}
		s.put(s.a, Quorum, "1")
		s.cutPower()
		s.wait(5 * time.Second)
		s.get(s.b, Quorum, "1")
	}},
	{"disks: the coordinator's own replica also waits for its disk", rules{sync: true}, 3, time.Hour, func(s *stage) {
		s.a.syncTime = 200 * time.Millisecond
		s.among(s.a, s.b)
		s.put(s.a, Quorum, "1")
		s.among(s.a, s.c)
		s.reboot(s.a)
		s.wait(3 * time.Second)
		s.get(s.c, Quorum, "1")
	}},
	{"disks: a hint is acknowledged once it is durable", rules{sync: true}, 4, time.Hour, func(s *stage) {
		s.d.syncTime, s.deaf[s.d] = 200*time.Millisecond, true
		s.put(s.d, Any, "1")
		s.reboot(s.d)
		s.all()
		s.wait(5 * time.Second)
		s.get(s.a, Quorum, "1")
	}},
	{"disks: a read that a write overtakes is corrected", rules{overlay: true}, 3, time.Hour, func(s *stage) {
		s.a.inMemory = false
		s.reboot(s.a)
		s.wait(3 * time.Second)
		s.among(s.a)
		s.a.syncTime = 100 * time.Millisecond
		s.ask(s.a, mutate(One, 1, 0, "a", "", ""))
		s.a.readTime = 200 * time.Millisecond
		if read := readPartition(); s.call(s.a, &call{level: One, request: read.request}).entries == nil {
			s.fail("the row is neither in the result of the disk read nor in memory")
		}
	}},
	{"clock skew: a write that is older than what copies know is stamped again", rules{restamp: true}, 3, time.Hour, func(s *stage) {
		s.a.skew = time.Hour
		s.among(s.a, s.b)
		s.put(s.a, Quorum, "1")
		s.all()
		s.put(s.c, Quorum, "2")
		s.get(s.b, Quorum, "2")
	}},
	{"full disks: a copy that had no room for an entry is not filled", rules{overflow: true}, 4, time.Hour, func(s *stage) {
		s.replaceC()
		s.mute = summing
		s.await("c is replaced", s.replaced)
		for _, p := range []*proc{s.a, s.d} {
			p.step(func(now time.Time) { p.m.SetSpace(now, 1000, 0) })
		}
		s.mute = comparing
		s.wait(5 * time.Second)
		s.among(s.a, s.d)
		s.get(s.a, Quorum, "1")
	}},
	{"full disks: the entries that have filled a copy are not undone", rules{undo: true}, 4, time.Hour, func(s *stage) {
		s.replaceC()
		s.mute = summing
		s.await("c is replaced", s.replaced)
		s.mute = comparing
		s.among(s.a, s.d)
		s.wait(2 * time.Second) // a and d pull from a, so that b is their last source
		s.all()
		s.smallDisks, s.a.refuses, s.d.refuses = true, true, true
		s.wait(3 * time.Second)
		s.among(s.a, s.d)
		s.get(s.a, Quorum, "1")
	}},
	{"read repair: what was read is seen by the next read", rules{readRepair: true}, 3, time.Hour, func(s *stage) {
		s.mute = comparing
		s.among(s.a)
		s.call(s.a, &call{key: s.key, value: "1", level: Quorum})
		s.among(s.a, s.b)
		s.get(s.a, Quorum, "1")
		s.among(s.b, s.c)
		s.get(s.c, Quorum, "1")
	}},
	{"anti-entropy: copies compare what they have", rules{repair: true}, 3, time.Hour, func(s *stage) {
		s.among(s.a, s.b)
		s.put(s.a, Quorum, "1")
		s.all()
		s.wait(5 * time.Second)
		s.get(s.c, One, "1")
	}},
	{"range movement: a copy is filled from most of those before", rules{majority: true}, 4, time.Hour, func(s *stage) {
		s.replaceC()
		s.await("d takes the place of c", func() bool { s.deaf[s.b] = s.replaced(); return s.deaf[s.b] })
		s.wait(3 * time.Second)
		s.get(s.a, Quorum, "1")
	}},
	{"bootstrap: a copy answers once it is filled", rules{fill: true}, 4, time.Hour, func(s *stage) {
		s.replaceC()
		s.mute = func(body any) bool { return comparing(body) || summing(body) }
		s.await("d takes the place of c", s.replaced)
		s.wait(3 * time.Second)
		s.deaf[s.b] = true
		s.get(s.a, Quorum, "1")
	}},
	{"only filled copies decide who the next ones are", rules{accept: true}, 4, time.Hour, func(s *stage) {
		s.replaceC()
		s.mute = func(body any) bool { return comparing(body) || summing(body) }
		s.await("d takes the place of c", s.replaced)
		s.wait(time.Second)
		r := s.a.m.rangeOf(keyPosition(s.key))
		s.a.step(func(now time.Time) { s.a.m.propose(r, []string{s.a.name, s.d.name}); s.a.m.deliverLocal() })
		s.wait(time.Second)
		s.mute = comparing
		s.deaf[s.b] = true
		s.wait(3 * time.Second)
		s.get(s.a, Quorum, "1")
	}},
	{"a copy whose disk has changed something is filled anew", rules{damage: true}, 3, time.Hour, func(s *stage) {
		s.mute = comparing
		s.among(s.a, s.b)
		s.put(s.a, Quorum, "1")
		s.a.crash()
		s.a.flip()
		s.a.inMemory = false
		s.a.start()
		s.among(s.a, s.c)
		s.wait(3 * time.Second)
		s.get(s.c, Quorum, "1")
	}},
	{"range movement: copies answer requests of their own epoch", rules{epoch: true}, 4, time.Hour, func(s *stage) {
		s.put(s.a, All, "1")
		s.c.side = 1
		s.await("d takes the place of c", s.replaced)
		s.wait(2 * time.Second)
		s.mute = comparing
		s.among(s.a, s.d)
		s.put(s.a, Quorum, "2")
		s.c.side = 0
		s.mute = func(body any) bool {
			switch body.(type) {
			case *ringpb.Packet_Copies, *ringpb.Packet_Progress, *ringpb.Packet_Compare:
				return true
			}
			return false
		}
		s.among(s.b, s.c)
		s.wait(time.Second)
		s.get(s.c, Quorum, "2")
	}},
	{"tombstones: what is as old as dropped tombstones and not held was deleted", rules{floor: true}, 4, 10 * time.Second, func(s *stage) {
		s.put(s.a, All, "1")
		s.c.side = 1
		s.await("d takes the place of c", s.replaced)
		s.wait(2 * time.Second)
		s.put(s.a, All, "")
		s.await("the tombstone goes", func() bool { return s.a.m.rangeOf(keyPosition(s.key)).n == 0 })
		s.wait(2 * time.Second)
		s.c.side, s.c.leaving = 0, true // so that it is given nothing
		s.wait(5 * time.Second)
		s.get(s.b, Quorum, "")
	}},
	{"a copy takes no new write up to a time that it has answered for", rules{closed: true}, 4, 10 * time.Second, func(s *stage) {
		s.d.skew = -time.Hour
		s.put(s.a, All, "1")
		s.put(s.a, All, "")
		isPurge := func(body any) bool { _, ok := body.(*ringpb.Packet_Purge); return ok }
		s.mute = func(body any) bool { return isPurge(body) || comparing(body) }
		r := s.a.m.rangeOf(keyPosition(s.key))
		s.await("the tombstone goes at a", func() bool { return r.n == 0 })
		for i := 0; s.key == "k" || s.a.m.rangeOf(keyPosition(s.key)) != r; i++ {
			s.key = "other" + strconv.Itoa(i)
		}
		s.deaf[s.a] = true
		s.put(s.d, Quorum, "2")
		s.mute = isPurge
		s.all()
		s.wait(5 * time.Second)
		s.get(s.b, Quorum, "2")
	}},
	{"tombstones: tombstones wait until all copies have them", rules{allAlike: true}, 3, 10 * time.Second, func(s *stage) {
		s.deaf[s.c] = true
		s.put(s.c, One, "only c has it")
		key := s.key
		r := s.a.m.rangeOf(keyPosition(s.key))
		for i := 0; s.key == key || s.a.m.rangeOf(keyPosition(s.key)) != r; i++ {
			s.key = "other" + strconv.Itoa(i)
		}
		s.put(s.a, Quorum, "")
		s.wait(30 * time.Second)
		s.all()
		s.wait(5 * time.Second)
		s.key = key
		s.get(s.b, Quorum, "only c has it")
	}},
	{"and for a while, for those who come back", rules{keep: true}, 4, time.Hour, func(s *stage) {
		s.c.side = 1
		s.wait(time.Second)
		s.put(s.c, One, "only c has it")
		s.await("d takes the place of c", s.replaced)
		s.wait(2 * time.Second)
		key := s.key
		r := s.a.m.rangeOf(keyPosition(s.key))
		for i := 0; s.key == key || s.a.m.rangeOf(keyPosition(s.key)) != r; i++ {
			s.key = "other" + strconv.Itoa(i)
		}
		s.put(s.a, All, "")
		s.wait(5 * time.Second)
		s.c.side = 0
		s.wait(10 * time.Second)
		s.key = key
		s.get(s.b, Quorum, "only c has it")
	}},
}

// TestRules shows what each rule of the protocol is there for.
func TestRules(t *testing.T) {
	for _, c := range slices.Concat(withoutOne, scenarios) {
		t.Run(c.name, func(t *testing.T) {
			s := newStage(c.nodes, c.keep, rules{})
			if c.play(s); s.err != nil {
				t.Fatalf("with all rules: %v", s.err)
			}
			s = newStage(c.nodes, c.keep, c.off)
			if c.play(s); s.err == nil {
				t.Error("without the rule nothing goes wrong")
			} else {
				t.Log(s.err)
			}
		})
	}
}
