package membership

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/clusterd/internal/testsupport/race"
)

// randomFaults drives a small cluster through random joins, crashes, restarts,
// leaves, cuts and stalls over a network that loses, repeats and reorders. The
// pump checks the invariants after each event. In the end, when a quorum is
// left in peace, all that live agree.
func randomFaults(t *testing.T, seed uint64) *pump {
	t.Helper()
	p := newPump(t, seed)
	p.config = func(c *Config) { c.Timing = engine.Fast() }
	loss := p.rng.IntN(4) * 5 // percent
	var cutBy func(*Message) bool
	noise := func(m *Message) bool { return cutBy != nil && cutBy(m) || p.rng.IntN(100) < loss }
	p.delay = func(*Message) time.Duration {
		d := time.Duration(1+p.rng.IntN(20)) * time.Millisecond
		if p.rng.IntN(20) == 0 {
			d *= 20
		}
		return d
	}
	p.twice = func(*Message) bool { return p.rng.IntN(10) == 0 }
	names := []string{"c", "a", "b", "d", "e", "f", "g"}
	p.cluster(names[:5]...)
	p.drop = noise
	for range 25 {
		name := names[p.rng.IntN(len(names))]
		switch b := p.get(name); p.rng.IntN(7) {
		case 0, 1:
			p.enter(name)
		case 2:
			if b != nil && p.rng.IntN(2) == 0 {
				b.alive = false
			}
		case 3:
			if b != nil && b.alive {
				_ = p.try(name, Leave{})
				_ = p.try(name, Drained{})
			}
		case 4:
			group := names[p.rng.IntN(3):]
			group = group[:1+p.rng.IntN(len(group))]
			oneWay := p.rng.IntN(3) == 0
			cutBy = func(m *Message) bool {
				from := slices.Contains(group, m.From.Address[:1])
				into := slices.Contains(group, m.To.Address[:1])
				return from != into && (from || !oneWay)
			}
		case 5:
			cutBy = nil
		case 6:
			if b != nil && b.alive {
				_ = p.try(name, Down{Address: names[p.rng.IntN(len(names))] + ":1"})
			}
		}
		p.run(time.Duration(p.rng.IntN(2500)) * time.Millisecond)
	}
	p.heal()
	p.run(30 * time.Second)
	return p
}

// enter starts a node anew, if it is not running, and lets all who may admit
// it, as its join machine would.
func (p *pump) enter(name string) {
	if b := p.get(name); b != nil && b.alive && !b.removed {
		return
	}
	b := p.start(name)
	for _, by := range p.nodes {
		if by == b || !by.alive || by.removed {
			continue
		}
		for m := range by.Standing().Members.All() {
			if m.Address == b.self.Address && m.UID != b.self.UID {
				_ = p.try(by.name, Replace{Old: m})
			}
		}
		_ = p.try(name, Expect{From: by.self})
		_ = p.try(by.name, Admit{Node: b.self})
	}
}

func TestRandomFaults(t *testing.T) {
	seeds := longtest.Pick[uint64](6, 24)
	if testing.Short() {
		seeds = 10
	}
	// Seeds that have found a fault once.
	list := []uint64{310, 1526} // lease counted on whom a view removes; prepare round never repeated
	for seed := range seeds {
		list = append(list, seed)
	}
	ended, agreed := 0, 0
	for _, seed := range list {
		p := randomFaults(t, seed)
		var members []string
		quorum := false
		for _, b := range p.nodes {
			if b.alive && !b.removed && b.Standing().Lease {
				quorum = true
			}
		}
		if !quorum {
			ended++ // a majority is gone: the rest waits, as it must
			continue
		}
		for _, b := range p.nodes {
			if b.alive && !b.removed && !b.id.IsZero() && !p.stranded(b) {
				members = append(members, b.name)
			}
		}
		if !p.agree(members) {
			t.Fatalf("seed %d: %v do not agree after 30 s of peace:\n%s", seed, members, p.state())
		}
		agreed++
	}
	t.Logf("%d clusters agreed, %d had lost their majority", agreed, ended)
	if agreed < int(seeds)/3 {
		t.Errorf("only %d of %d clusters lived: the test tells little", agreed, seeds)
	}
}

// stranded reports whether a node was cut off for so long that none of the
// members that it knows is one now. Its join machine finds the others; an
// engine alone cannot.
func (p *pump) stranded(b *box) bool {
	if b.Standing().Lease {
		return false
	}
	for _, other := range p.nodes {
		if other.alive && other.Standing().Lease && slices.Contains(b.peers.PresentNodes(), other.self) {
			return false
		}
	}
	return true
}

// agree reports whether these nodes show the same members, all of them.
func (p *pump) agree(names []string) bool {
	var first string
	for _, n := range names {
		s := p.get(n).Snapshot()
		if !s.Converged {
			return false
		}
		got := s.Leader
		for _, m := range s.Members {
			got += fmt.Sprint(" ", m.Node, m.Status, m.UpNumber, m.Reachable)
		}
		if first == "" {
			first = got
		}
		if got != first || len(s.Members) != len(names) {
			return false
		}
	}
	return true
}

// TestDeterminism: the same seed gives the same events and messages to the
// byte.
func TestDeterminism(t *testing.T) {
	race.SkipPure(t)
	digest := func() string {
		p := randomFaults(t, 4)
		s := fmt.Sprint(p.seq, p.count)
		for _, b := range p.nodes {
			s += fmt.Sprint(b.name, b.events, b.Snapshot())
			for _, r := range b.Inspect().Records {
				s += fmt.Sprintf("%+v", *r)
			}
		}
		return s
	}
	if first, second := digest(), digest(); first != second {
		t.Error("two runs of one seed differ")
	}
}
