package membership

import (
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/internal/membership/rules"
	"github.com/pando-go/pando/clusterd/internal/testsupport/race"
)

// TestRecoveryIsSymmetrical: two sides of a cut that heals before anybody is removed
// take each other back at the same pace, and tell so.
func TestRecoveryIsSymmetrical(t *testing.T) {
	p := newPump(t, 20)
	p.cluster("a", "b", "c", "d")
	sides := map[string]string{"a": "cd", "b": "cd", "c": "ab", "d": "ab"}
	unreachable := func(from, to string) bool { return !p.get(from).reachability.reachable(p.get(to).self) }
	p.cut("ab", "cd")
	p.until(5*time.Second, "each side sees the other gone", func() bool {
		return unreachable("a", "c") && unreachable("a", "d") && unreachable("c", "a") && unreachable("c", "b")
	})
	p.heal()
	took := map[string]time.Duration{}
	healed := p.now
	p.until(3*time.Second, "each side has the other back", func() bool {
		for one, others := range sides { // order: each is looked at by itself
			back := true
			for _, other := range others {
				back = back && !unreachable(one, string(other))
			}
			if back && took[one] == 0 {
				took[one] = p.now.Sub(healed)
			}
		}
		return len(took) == len(sides)
	})
	for one, d := range took { // order: each is looked at by itself
		if d > 4*engine.Lan().Heartbeat {
			t.Errorf("%s took the others back after %v, want at most four heartbeats", one, d)
		}
		last := map[string]bool{}
		for _, e := range told[engine.ReachabilityChanged](p.get(one)) {
			last[e.Member.Address[:1]] = e.Member.Reachable
		}
		for _, other := range sides[one] {
			if back, known := last[string(other)]; !back || !known {
				t.Errorf("%s told last of %c: reachable %t, want that it is", one, other, back)
			}
		}
	}
}

// TestChurnDoesNotPostponeDowning: while new suspicions come all the time, of members
// that are back soon, a crashed one is removed after twice the stable time.
func TestChurnDoesNotPostponeDowning(t *testing.T) {
	p := newPump(t, 21)
	p.cluster("a", "b", "c", "d", "e", "f", "g")
	p.crash("g")
	gone := p.get("g").self
	p.until(5*time.Second, "g is unreachable", func() bool { return !p.get("a").reachability.reachable(gone) })
	took := time.Duration(0)
	for took = 0; p.get("a").views.Decided.Find(gone) != nil && took < 10*time.Second; took += 100 * time.Millisecond {
		for _, b := range p.nodes {
			b.downingTimers.RecordSuspicion(p.now) // somebody suspected somebody else just now
		}
		p.run(100 * time.Millisecond)
	}
	if most := 2*engine.Lan().StableAfter + time.Second; took > most {
		t.Errorf("removed after %v of churn, want at most %v", took, most)
	}
}

// TestUnresolvedSuspicionStopsNobody: two of five suspect a third, which is one too
// few, for five minutes: nobody is removed, nobody stops, and all keep their leases.
func TestUnresolvedSuspicionStopsNobody(t *testing.T) {
	race.SkipPure(t)
	p := newPump(t, 22)
	p.config = func(c *Config) { c.Without = rules.Of(rules.Probes) } // else there is no suspicion
	p.cluster("a", "b", "c", "d", "e")
	p.cut("ab", "d")
	p.run(5 * time.Second)
	if suspected, _ := p.row("a"); len(suspected) != 1 {
		t.Fatalf("a suspects %v, want d", suspected)
	}
	for end := p.now.Add(5 * time.Minute); p.now.Before(end); p.run(time.Second) {
		for _, b := range p.nodes {
			if !b.Lease().Valid(p.now) {
				t.Fatalf("%s has no lease", b.name)
			}
		}
	}
	if !p.up("a", "b", "c", "d", "e") {
		t.Errorf("somebody went:\n%s", p.state())
	}
}
