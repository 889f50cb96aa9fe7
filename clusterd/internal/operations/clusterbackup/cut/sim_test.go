package cut

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
)

var (
	firstSeed = flag.Uint64("seed", 1, "first seed of TestRandom")
	seeds     = flag.Uint64("seeds", longtest.Pick[uint64](50, 200), "number of seeds of TestRandom")
)

const (
	simShards = 4
	simLimit  = 40 // steps of a millisecond
)

var simHosts = []string{"a", "b", "c"}

// state holds the number of writes in each shard.
type state [simShards]int

// sim runs overlapping attempts against shards that accept writes and change their primaries.
type sim struct {
	rand   *rand.Rand
	faulty bool
	step   int
	events map[int][]func()

	hosts     map[string]*Participant
	primaries [simShards]string
	positions [simShards]Position
	applied   state
	lastIdle  map[state]int // the last step at which the shards had this state and no pending write

	attempts  []*attempt
	succeeded int
}

type attempt struct {
	*Coordinator
	began   int
	frozen  state
	checked bool
}

func (s *sim) now() time.Time { return time.UnixMilli(int64(s.step)) }

func (s *sim) fault(oneIn int) bool { return s.faulty && s.rand.IntN(oneIn) == 0 }

// send delays a message, and may drop or duplicate it.
func (s *sim) send(deliver func()) {
	at := s.step + 1 + s.rand.IntN(5)
	if s.fault(15) {
		at += s.rand.IntN(2 * simLimit)
	}
	if !s.fault(60) {
		s.events[at] = append(s.events[at], deliver)
	}
	if s.fault(10) {
		s.send(deliver)
	}
}

func (s *sim) serving(host string) (list []Position) {
	for shard, primary := range s.primaries {
		if primary == host {
			list = append(list, s.positions[shard])
		}
	}
	return list
}

func (s *sim) elect(shard int) {
	p := &s.positions[shard]
	s.applied[shard] += s.rand.IntN(int(p.Accepted-p.Applied) + 1) // the others are lost
	if s.fault(2) {
		s.applied[shard]++ // by a short-lived primary on a host that takes no part
	}
	s.primaries[shard], *p = simHosts[s.rand.IntN(len(simHosts))], Position{Shard: shard, Run: p.Run + 1}
}

func (s *sim) runShards() {
	for shard := range simShards {
		switch p := &s.positions[shard]; {
		case p.Run == 0 || s.fault(150):
			s.elect(shard)
		case s.rand.IntN(4) == 0 && !s.hosts[s.primaries[shard]].Paused():
			p.Accepted++
		case p.Applied < p.Accepted && !s.fault(2):
			p.Applied++
			s.applied[shard]++
		}
	}
	if !slices.ContainsFunc(s.positions[:], func(p Position) bool { return p.Applied < p.Accepted }) {
		s.lastIdle[s.applied] = s.step
	}
}

func (s *sim) runHosts() error {
	for _, host := range simHosts {
		if s.hosts[host] == nil || s.fault(500) { // a restart forgets the pause
			s.hosts[host] = &Participant{Limit: simLimit * time.Millisecond}
		}
		p := s.hosts[host]
		if reply, ready := p.Tick(s.now(), s.serving(host)); ready {
			s.reply(host, reply)
		}
		if left := p.Wake().Sub(s.now()); p.Paused() && (left <= 0 || left > p.Limit) {
			return fmt.Errorf("%s is paused beyond the limit", host)
		}
	}
	return nil
}

func (s *sim) deliver(req Request) {
	reply, ready := s.hosts[req.To].Step(s.now(), req, s.serving(req.To))
	if req.Round == Freeze && reply.Refusal == "" {
		for _, p := range req.Positions {
			s.attempts[req.Attempt-1].frozen[p.Shard] = s.applied[p.Shard]
		}
	}
	if ready {
		s.reply(req.To, reply)
	}
}

func (s *sim) reply(from string, r Reply) {
	s.send(func() { s.attempts[r.Attempt-1].Step(s.now(), from, r) })
}

func (s *sim) runAttempt(a *attempt) error {
	a.Tick(s.now())
	rd := a.Ready()
	for _, req := range rd.Requests {
		s.send(func() { s.deliver(req) })
	}
	switch a.checked = rd.Done; {
	case s.step > a.began+7*simLimit:
		return fmt.Errorf("the attempt of step %d has not ended", a.began)
	case !rd.Done || rd.Err != nil && s.faulty:
	case rd.Err != nil:
		return rd.Err
	case s.lastIdle[a.frozen] < a.began:
		return fmt.Errorf("the shards did not rest at %v during the attempt of step %d", a.frozen, a.began)
	default:
		s.succeeded++
	}
	return nil
}

func (s *sim) run() error {
	for s.step = 1; s.step < 1000; s.step++ {
		if err := s.runHosts(); err != nil {
			return err
		}
		s.runShards()
		for _, deliver := range s.events[s.step] {
			deliver()
		}
		if s.step%100 == 0 || s.fault(150) {
			cfg := Config{Attempt: uint64(len(s.attempts) + 1), Hosts: simHosts, Shards: simShards, Limit: simLimit * time.Millisecond}
			s.attempts = append(s.attempts, &attempt{Coordinator: NewCoordinator(s.now(), cfg), began: s.step})
		}
		for _, a := range s.attempts {
			if a.checked {
				continue
			}
			if err := s.runAttempt(a); err != nil {
				return err
			}
		}
	}
	return nil
}

// TestRandom checks that every cut existed during its attempt, that pauses and attempts end, and that
// all attempts succeed in the runs without faults.
func TestRandom(t *testing.T) {
	attempts, succeeded := 0, 0
	for seed := *firstSeed; seed < *firstSeed+*seeds; seed++ {
		s := &sim{
			rand: rand.New(rand.NewPCG(seed, 0)), faulty: seed%10 != 0,
			events: map[int][]func(){}, hosts: map[string]*Participant{}, lastIdle: map[state]int{},
		}
		if err := s.run(); err != nil {
			t.Fatalf("-seed %d, step %d: %v", seed, s.step, err)
		}
		attempts, succeeded = attempts+len(s.attempts), succeeded+s.succeeded
	}
	t.Logf("%d of %d attempts succeeded", succeeded, attempts)
	const sample = 500 // the faults of a few seeds can defeat all of their attempts
	if attempts >= sample && succeeded < attempts/10 {
		t.Error("want at least a tenth")
	}
}

func TestMissingPrimaryPausesNothing(t *testing.T) {
	now := time.Unix(1, 0)
	c := NewCoordinator(now, Config{Attempt: 1, Hosts: []string{"a"}, Shards: 2, Limit: time.Second})
	c.Ready()
	c.Step(now, "a", Reply{Attempt: 1, Round: Survey, Positions: []Position{{Shard: 0}}})
	if rd := c.Ready(); rd.Err == nil || len(rd.Requests) > 0 {
		t.Errorf("got %+v, want an error and no requests", rd)
	}
}

func TestAbortOvertakesPause(t *testing.T) {
	p := Participant{Limit: time.Second}
	for _, round := range []Round{Abort, Pause} {
		p.Step(time.Unix(1, 0), Request{Attempt: 1, Round: round}, nil)
	}
	if p.Paused() {
		t.Error("the host is paused for an abandoned attempt")
	}
}
