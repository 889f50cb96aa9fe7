package membership

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/seedjoin/member"
)

// speaking has the nodes of these names speak version 4 of the protocol, and all others version 5. All require version 4.
func (p *pump) speaking(older ...string) {
	p.config = func(c *Config) {
		c.Info.Protocol, c.Info.Finalized = 5, 4
		if slices.Contains(older, c.Self.Address[:1]) {
			c.Info.Protocol = 4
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
	p.must("c", Finalize{})
	p.run(5 * time.Second)
	if spoken, finalized := p.protocol("c"); spoken != 4 || finalized != 4 {
		t.Fatalf("got protocol %d, finalized %d beside an older member, want 4 and 4", spoken, finalized)
	}

	p.must("b", Leave{})
	p.must("b", Drained{})
	p.wantUp(10*time.Second, "a", "c")
	if spoken, finalized := p.protocol("a"); spoken != 5 || finalized != 4 {
		t.Fatalf("got protocol %d, finalized %d among new members, want the newest and 4", spoken, finalized)
	}

	// Until it is finalized an older node may come back.
	p.join("b", "a")
	p.wantUp(2*time.Minute, "a", "b", "c")
	p.speaking()
	p.must("b", Leave{})
	p.must("b", Drained{})
	p.wantUp(10*time.Second, "a", "c")

	p.must("c", Finalize{})
	p.until(5*time.Second, "finalized", func() bool { _, f := p.protocol("a"); return f == 5 })

	// It outlives the member that asked for it, and holds for newcomers.
	p.join("d", "a")
	p.wantUp(10*time.Second, "a", "c", "d")
	p.must("c", Leave{})
	p.must("c", Drained{})
	p.wantUp(10*time.Second, "a", "d")
	if _, finalized := p.protocol("d"); finalized != 5 {
		t.Errorf("got version %d finalized at a newcomer, want the newest", finalized)
	}
	if s := p.get("d").Standing(); s.Finalized != 5 || s.Protocol != 5 {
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
	if _, finalized := p.protocol("a"); finalized != 5 {
		t.Errorf("got version %d finalized, want the newest", finalized)
	}
}

// A leader that speaks version 6 finalizes version 5 while that is the newest that all members speak.
func TestFinalizeUpgradesToCommonVersion(t *testing.T) {
	p := newPump(t, 63)
	speaks := map[string]uint32{"a": 4, "b": 6, "c": 6, "d": 5}
	p.config = func(c *Config) { c.Info.Protocol, c.FinalizeUpgrades = speaks[c.Self.Address[:1]], true }
	p.cluster("a", "b", "c", "d")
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
		c.Info.Protocol, c.Info.Finalized = 6, 4
		if c.Self.Address[:1] == "c" {
			c.Info.Protocol = 5
		}
	}
	p.cluster("a", "b", "c")
	p.get("b").cfg.Info.Finalized = 6 // as if requested before b knew of c
	p.must("b", Finalize{})
	p.until(5*time.Second, "finalized", func() bool { _, f := p.protocol("a"); return f == 5 })
}

// What a node has stored finalizes the version for the cluster that it joins or forms.
func TestFinalizeByStoredData(t *testing.T) {
	for _, who := range []string{"a", "c"} {
		p := newPump(t, 62)
		p.config = func(c *Config) {
			c.Info.Protocol, c.Info.Finalized = 5, 4
			if c.Self.Address[:1] == who {
				c.Info.Finalized = 5
			}
		}
		p.cluster("a", "b", "c")
		if _, finalized := p.protocol("b"); finalized != 5 {
			t.Errorf("%s has stored data of version 5: got version %d finalized", who, finalized)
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
		speaks := map[string]uint32{"a": 6, "b": 6, "c": 6}
		p.config = func(c *Config) { // in every second cluster, the first nodes require no version
			c.Info.Protocol = speaks[c.Self.Address[:1]]
			if seed%2 == 0 || c.Info.Protocol < 6 {
				c.Info.Finalized = 4
			}
		}
		p.cluster("a", "b", "c")
		p.drop = func(*Message) bool { return p.rng.IntN(20) == 0 }
		for range 30 {
			name := names[p.rng.IntN(len(names))]
			switch b := p.get(name); {
			case b == nil || !b.alive || b.removed:
				speaks[name] = 4 + p.rng.Uint32N(3)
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
			if v.Required() > 4 {
				finalized++
				break
			}
		}
	}
	if finalized < 4 {
		t.Errorf("%d clusters finalized the upgrade: the test tells little", finalized)
	}
}
