package membership

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/internal/membership/memberstate"
	"github.com/pando-go/pando/seedjoin/member"
)

// A leader keeps its term for as long as it lives, while any number of members come and go.
func TestLeaderForgetsThePromisesOfTheRemoved(t *testing.T) {
	p := newPump(t, 60)
	p.cluster("a", "b")
	for _, name := range []string{"c", "d", "e"} {
		n := p.join(name, "a").self
		p.wantUp(5*time.Second, "a", "b", name)
		p.leave(name)
		p.wantUp(5*time.Second, "a", "b")
		p.must("b", Describe{Info: member.Info{Zone: name}}) // one more view
		p.run(time.Second)
		if p.get("a").consensus.Inspect().Ballot.HasPromise(n) {
			t.Errorf("the leader keeps the promise of %s, which has left", name)
		}
	}
}

// addTombstones has all nodes learn that so many pods were removed, a hundred in each view.
func (p *pump) addTombstones(count int) {
	v := *p.nodes[0].views.Decided
	for i := range count {
		if i%100 == 0 {
			v.Number++
		}
		n := member.Node{Address: fmt.Sprintf("pod-%05d.pando.default.svc.cluster.local:7001", i), UID: 1}
		v.Removed = append(v.Removed, memberstate.Tombstone{Node: n, View: v.Number, Cause: member.CauseLeft})
	}
	for _, b := range p.nodes {
		b.consensus.Learn(&v)
		b.consensus.Activate(v.Number)
	}
}

// What a view allocates beside its own list of tombstones does not grow with their number.
func TestOldTombstonesAreNotMergedAgain(t *testing.T) {
	p := newPump(t, 61)
	a := p.form("a")
	p.addTombstones(10_000)
	allocs := testing.AllocsPerRun(3, func() {
		v := *a.views.Decided
		v.Number++
		a.consensus.Learn(&v)
	})
	if allocs > 10 {
		t.Errorf("got %v allocations to learn a view that removes nobody, want at most 10", allocs)
	}
}

// A node that a released one welcomes does not know the age of the tombstones that it finds. If
// it leads a day later, all of them are due at once.
func TestPruningFitsIntoMessages(t *testing.T) {
	p := newPump(t, 62)
	const limit = 4 << 10
	p.config = func(c *Config) { c.Timing = engine.Lan(); c.Timing.Tombstones, c.MaxMessage = 5*time.Second, limit }
	p.cluster("a", "b")
	p.addTombstones(1000)
	var sizes []int
	p.drop = func(m *Message) bool {
		if w, ok := m.Body.(*Accept); ok {
			sizes = append(sizes, len(fmt.Sprint(w.Change.Forgotten)))
		}
		return false
	}
	p.until(10*time.Second, "all pruned", func() bool { return p.get("b").table.Len() == 2 })
	if got := slices.Max(sizes); got > 4*limit {
		t.Errorf("got a proposal that names %d bytes of pruned addresses, want at most %d", got, 4*limit)
	}
}

// Each member is replaced long before a tombstone is due, so no leader has known one for so long.
func TestYoungLeadersPrune(t *testing.T) {
	const keep = 30 * time.Second
	for name, limit := range map[string]int{"in a welcome": 0, "in pages": 1 << 10} {
		t.Run(name, func(t *testing.T) {
			p := newPump(t, 63)
			p.config = func(c *Config) { c.Timing = engine.Lan(); c.Timing.Tombstones, c.MaxMessage = keep, limit }
			last := "a"
			p.form(last)
			p.addTombstones(100)
			removedAt, number := p.now, p.get(last).views.Decided.Number
			for p.get(last).views.Decided.Floor < number {
				if p.now.Sub(removedAt) > keep+10*time.Second {
					t.Fatalf("got nothing pruned after %v, want it after %v", p.now.Sub(removedAt), keep)
				}
				p.run(3 * time.Second)
				next := string(last[0] + 1)
				p.join(next, last)
				p.wantUp(5*time.Second, last, next)
				p.leave(last)
				p.wantUp(5*time.Second, next)
				last = next
			}
			if got := p.now.Sub(removedAt); got < keep {
				t.Errorf("got tombstones pruned after %v, want at least %v", got, keep)
			}
		})
	}
}
