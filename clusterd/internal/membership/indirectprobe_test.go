package membership

import (
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/internal/membership/rules"
	"github.com/pando-go/pando/seedjoin/member"
)

// row returns whom a node suspects, and whom it reaches only by way of others.
func (p *pump) row(name string) (suspected, reachedIndirectly []member.Node) {
	b := p.get(name)
	if r := b.table.Row(b.self.Address); r != nil {
		return r.Accused, r.Around
	}
	return nil, nil
}

// TestHelpersKeepABadLinkFromSuspecting: two nodes lose their link, in one
// direction or both, and neither suspects the other, since helpers reach it.
// Without the rule both do.
func TestHelpersKeepABadLinkFromSuspecting(t *testing.T) {
	for _, c := range []struct {
		name              string
		cut               func(p *pump)
		without           rules.Set
		suspected         int
		reachedIndirectly int
	}{
		{"both ways", func(p *pump) { p.cut("b", "d") }, rules.Set{}, 0, 1},
		{"one way", func(p *pump) { p.cutOneWay("b", "d") }, rules.Set{}, 0, 1},
		{"without the rule", func(p *pump) { p.cut("b", "d") }, rules.Of(rules.Probes), 1, 0},
	} {
		p := newPump(t, 3)
		p.config = func(cfg *Config) { cfg.Without = c.without }
		p.cluster("a", "b", "c", "d", "e")
		c.cut(p)
		for end := p.now.Add(15 * time.Second); p.now.Before(end); p.run(250 * time.Millisecond) {
			for _, name := range []string{"b", "d"} {
				if suspected, _ := p.row(name); len(suspected) > c.suspected {
					t.Fatalf("%s: %s suspects %v", c.name, name, suspected)
				}
			}
		}
		for _, name := range []string{"b", "d"} {
			if suspected, reachedIndirectly := p.row(name); len(suspected) != c.suspected || len(reachedIndirectly) != c.reachedIndirectly {
				t.Errorf("%s: %s suspects %v and reaches %v by way of others, want %d and %d", c.name, name, suspected, reachedIndirectly, c.suspected, c.reachedIndirectly)
			}
		}
		p.heal()
		p.run(2 * time.Second)
		if suspected, reachedIndirectly := p.row("b"); len(suspected)+len(reachedIndirectly) != 0 {
			t.Errorf("%s: after the heal b suspects %v and reaches %v by way of others", c.name, suspected, reachedIndirectly)
		}
	}
}

// TestShortLinkOutageIsNotGossiped: a link that is silent for too short a time to
// suspect anybody is looked around, and no row tells of it: in a large cluster each
// row goes to all.
func TestShortLinkOutageIsNotGossiped(t *testing.T) {
	p := newPump(t, 8)
	p.cluster("a", "b", "c", "d", "e")
	b, d := p.get("b"), p.get("d")
	p.cut("b", "d")
	p.until(engine.Lan().Accuse, "b reaches d by way of others", func() bool { return b.detector.IndirectOnly(b.peers.Link(d.self)) })
	p.heal()
	for end := p.now.Add(5 * time.Second); p.now.Before(end); p.run(50 * time.Millisecond) {
		for _, name := range []string{"b", "d"} {
			if _, reachedIndirectly := p.row(name); len(reachedIndirectly) > 0 {
				t.Fatalf("%s tells that it reaches %v by way of others", name, reachedIndirectly)
			}
		}
	}
}

// TestIndirectProbeCost counts what indirect probes cost: nothing at rest, three questions in
// each of two tries before a suspicion.
func TestIndirectProbeCost(t *testing.T) {
	p := newPump(t, 4)
	p.cluster("a", "b", "c", "d", "e")
	asked := 0
	p.twice = func(m *Message) bool {
		if s, ok := m.Body.(*PingRequest); ok && m.From == p.get("b").self && s.Asker == m.From {
			asked++
		}
		return false
	}
	p.run(10 * time.Second)
	if asked != 0 {
		t.Errorf("got %d questions at rest, want none", asked)
	}
	p.crash("d")
	p.until(4*time.Second, "b suspects d", func() bool {
		suspected, _ := p.row("b")
		return len(suspected) == 1
	})
	if asked != 2*3 {
		t.Errorf("got %d questions before the suspicion, want two tries of three", asked)
	}
}

// TestCrashIsNotFoundLater: that nobody reaches a crashed node costs no time.
func TestCrashIsNotFoundLater(t *testing.T) {
	took := map[bool]time.Duration{}
	for _, probes := range []bool{true, false} {
		p := newPump(t, 5)
		p.config = func(c *Config) {
			if !probes {
				c.Without = rules.Of(rules.Probes)
			}
		}
		p.cluster("a", "b", "c", "d", "e")
		gone := p.get("d").self
		p.crash("d")
		took[probes] = p.until(6*time.Second, "d is unreachable", func() bool { return !p.get("a").reachability.reachable(gone) })
	}
	if took[true] > took[false] {
		t.Errorf("unreachable after %v with indirect probes, %v without", took[true], took[false])
	}
}

// A member whose loop stands still is suspected
// also by those who reach it only through helpers, though it answers these.
func TestWedgedBehindABrokenLink(t *testing.T) {
	p := newPump(t, 6)
	p.cluster("a", "b", "c", "d", "e")
	p.cut("b", "d")
	p.run(5 * time.Second)
	p.twice = func(m *Message) bool {
		if s, ok := m.Body.(*PingAck); ok {
			s.Counter = 1
		}
		return false
	}
	p.until(3*engine.Lan().Accuse, "b suspects d", func() bool {
		suspected, _ := p.row("b")
		return len(suspected) == 1
	})
}

// TestUnsolicitedPingAcksAreIgnored: what nobody asked for, or asked for long ago,
// changes nothing, and a helper hands on nothing for strangers.
func TestUnsolicitedPingAcksAreIgnored(t *testing.T) {
	p := newPump(t, 7)
	p.cluster("a", "b", "c")
	a, b, c := p.get("a"), p.get("b"), p.get("c")
	stranger := member.Node{Address: "x:1", UID: 1}
	for _, m := range []*Message{
		{From: b.self, Body: &PingAck{Subject: c.self, Asker: a.self, Stamp: a.detector.Stamp()}}, // c is not probed
		{From: b.self, Body: &PingAck{Subject: c.self, Asker: stranger}},
		{From: b.self, Body: &PingAck{Subject: b.self, Asker: stranger}},
		{From: b.self, Body: &PingRequest{Subject: stranger, Asker: b.self}},
		{From: b.self, Body: &PingRequest{Subject: c.self, Asker: stranger}}, // in the name of another
		{From: stranger, Body: &PingRequest{Subject: c.self, Asker: stranger}},
		{From: stranger, Body: &PingAck{Subject: stranger, Asker: b.self}},
	} {
		m.To, m.Identity = a.self, a.id
		_ = a.Step(p.now, m)
		if rd := a.Ready(); len(rd.Messages) != 0 {
			t.Errorf("%T %+v: got %d messages, want none", m.Body, m.Body, len(rd.Messages))
		}
	}
}
