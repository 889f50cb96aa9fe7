package engine

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/engine/member"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
)

// speaking has the nodes of these names speak version 1 of the protocol only.
func (p *pump) speaking(older ...string) {
	p.config = func(c *Config) {
		if slices.Contains(older, c.Self.Address[:1]) {
			c.Info.Protocol = 1
		}
	}
}

// protocol returns what a node takes from the newest active view.
func (p *pump) protocol(at string) (spoken, finalized uint32) {
	v := p.get(at).views.Active
	return v.Protocol(), v.Finalized()
}

func TestFinalize(t *testing.T) {
	p := newPump(t, 60)
	p.speaking("b")
	p.cluster("a", "b", "c")
	if spoken, finalized := p.protocol("c"); spoken != 1 || finalized != 1 {
		t.Fatalf("got protocol %d, finalized %d beside an older member, want 1 and 1", spoken, finalized)
	}

	var old *OutdatedError
	if err := p.try("c", Finalize{}); !errors.As(err, &old) || !strings.Contains(old.Error(), "b:1") || strings.Contains(old.Error(), "a:1") {
		t.Fatalf("got %v, want it refused with b:1 alone", err)
	}

	p.must("b", Leave{})
	p.must("b", Drained{})
	p.wantUp(10*time.Second, "a", "c")
	if spoken, finalized := p.protocol("a"); spoken != member.Protocol || finalized != 1 {
		t.Fatalf("got protocol %d, finalized %d among new members, want the newest and 1", spoken, finalized)
	}

	// Until it is finalized an older node may come back.
	p.join("b", "a")
	p.wantUp(2*time.Minute, "a", "b", "c")
	p.speaking()
	p.must("b", Leave{})
	p.must("b", Drained{})
	p.wantUp(10*time.Second, "a", "c")

	p.must("c", Finalize{})
	p.until(5*time.Second, "finalized", func() bool { _, f := p.protocol("a"); return f == member.Protocol })

	// It outlives the member that asked for it, and holds for newcomers.
	p.join("d", "a")
	p.wantUp(10*time.Second, "a", "c", "d")
	p.must("c", Leave{})
	p.must("c", Drained{})
	p.wantUp(10*time.Second, "a", "d")
	if _, finalized := p.protocol("d"); finalized != member.Protocol {
		t.Errorf("got version %d finalized at a newcomer, want the newest", finalized)
	}
	if s := p.get("d").Standing(); s.Finalized != member.Protocol || s.Protocol != member.Protocol {
		t.Errorf("got %d to %d for joiners, want only the newest", s.Finalized, s.Protocol)
	}
}

// An older node that was let in while the upgrade was being finalized is removed
// before it becomes Up.
func TestFinalizeOvertakesAnOlderJoiner(t *testing.T) {
	p := newPump(t, 61)
	p.speaking("d")
	p.cluster("a", "b", "c")
	p.must("a", Finalize{})
	p.join("d", "b")
	p.until(10*time.Second, "d is out", func() bool { return p.get("d").removed })
	p.wantUp(10*time.Second, "a", "b", "c")
	if _, finalized := p.protocol("a"); finalized != member.Protocol {
		t.Errorf("got version %d finalized, want the newest", finalized)
	}
}

// A leader that speaks version 3 finalizes version 2 while that is the newest that all members speak.
func TestFinalizeUpgradesToCommonVersion(t *testing.T) {
	p := newPump(t, 63)
	speaks := map[string]uint32{"a": 1, "b": 3, "c": 3, "d": 2}
	p.config = func(c *Config) { c.Info.Protocol, c.FinalizeUpgrades = speaks[c.Self.Address[:1]], true }
	p.cluster("a", "b", "c", "d")
	var old *OutdatedError
	if err := p.try("b", Finalize{}); !errors.As(err, &old) || old.Protocol != 2 || len(old.Members) != 1 {
		t.Errorf("got %v, want version 2 refused because of a:1 alone", err)
	}
	for _, name := range []string{"a", "d"} {
		p.must(name, Leave{})
		p.must(name, Drained{})
		p.run(10 * time.Second)
		if _, got := p.protocol("b"); got != speaks[name]+1 {
			t.Errorf("after %s has left: got version %d finalized, want %d", name, got, speaks[name]+1)
		}
	}
}

// A request that an older joiner has overtaken does not block one for the joiner's version.
func TestFinalizeAfterOvertakenRequest(t *testing.T) {
	p := newPump(t, 64)
	p.config = func(c *Config) {
		if c.Self.Address[:1] == "c" {
			c.Info.Protocol = 2
		}
	}
	p.cluster("a", "b", "c")
	p.get("b").cfg.Info.Finalized = 3 // as if requested before b knew of c
	p.must("b", Finalize{})
	p.until(5*time.Second, "finalized", func() bool { _, f := p.protocol("a"); return f == 2 })
}

// What a node has stored finalizes the version for the cluster that it joins or forms.
func TestFinalizeByStoredData(t *testing.T) {
	for _, who := range []string{"a", "c"} {
		p := newPump(t, 62)
		p.config = func(c *Config) {
			if c.Self.Address[:1] == who {
				c.Info.Finalized = 2
			}
		}
		p.cluster("a", "b", "c")
		if _, finalized := p.protocol("b"); finalized != 2 {
			t.Errorf("%s has stored data of version 2: got version %d finalized", who, finalized)
		}
	}
	if _, err := New(Config{Self: member.Node{Address: "a:1", UID: 1}, Info: member.Info{Finalized: 9}}); err == nil || !strings.Contains(err.Error(), "version 9") {
		t.Errorf("got %v, want a start with data of version 9 refused", err)
	}
}

// TestFinalizeAtRandom lets nodes of all versions come and go while somebody asks
// for it again and again: the pump's check holds what each view says.
func TestFinalizeAtRandom(t *testing.T) {
	names, finalized := []string{"a", "b", "c", "d", "e"}, 0
	for seed := range longtest.Pick[uint64](8, 40) {
		p := newPump(t, 1000+seed)
		speaks := map[string]uint32{}
		p.config = func(c *Config) { c.Info.Protocol = speaks[c.Self.Address[:1]] }
		p.cluster("a", "b", "c")
		p.drop = func(*Message) bool { return p.rng.IntN(20) == 0 }
		for range 30 {
			name := names[p.rng.IntN(len(names))]
			switch b := p.get(name); {
			case b == nil || !b.alive || b.removed:
				speaks[name] = 1 + p.rng.Uint32N(member.Protocol)
				p.enter(name)
			case p.rng.IntN(3) == 0:
				_ = p.try(name, Leave{})
				_ = p.try(name, Drained{})
			default:
				_ = p.try(name, Finalize{})
			}
			p.run(time.Duration(p.rng.IntN(1500)) * time.Millisecond)
		}
		for _, v := range p.decided { // order: each is looked at by itself
			if v.Finalized() == member.Protocol {
				finalized++
				break
			}
		}
	}
	if finalized < 4 {
		t.Errorf("%d clusters finalized the upgrade: the test tells little", finalized)
	}
}
