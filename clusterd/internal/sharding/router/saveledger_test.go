package router

import (
	"math/rand/v2"
	"slices"
	"testing"
)

// copyModel applies writes as package saved does.
type copyModel struct {
	Fence
	state, timers byte
}

func (c *copyModel) apply(w Write) (accepted bool) {
	switch {
	case c.Token == w.Token && c.Seq >= w.Seq:
		return true
	case c.Token != w.Token && !slices.Contains(w.Replaces, c.Token):
		return false
	case w.State != nil:
		c.state = w.State[0]
	}
	c.Fence, c.timers = w.Fence, w.Timers[0]
	return true
}

// An entity changes and moves, while its writes are delayed, reordered, repeated and lost. The current run is never
// refused, and the copy has the content whenever the ledger says so.
func TestLedgerKnowsTheCopy(t *testing.T) {
	type sent struct {
		Write
		of sums
	}
	for seed := range uint64(500) {
		rng := rand.New(rand.NewPCG(seed, 0))
		var state, timers byte
		current := func() sums { return sums{sumOf([]byte{state}), sumOf([]byte{timers})} }
		l := newLedger(nil, false)
		l.sums = current()
		stored, inFlight := copyModel{Fence: l.Fence}, []sent(nil)
		for step := range 200 {
			write := func() {
				inFlight = append(inFlight, sent{l.begin(Content{State: []byte{state}, Timers: []byte{timers}}, current()), current()})
			}
			switch action := rng.IntN(8); {
			case action == 0:
				state = byte(rng.IntN(3))
			case action == 1:
				timers = byte(rng.IntN(3))
			case action == 2:
				write()
			case action == 3:
				unchanged := l.sums == current()
				if !unchanged {
					write()
				}
				if l = newLedger(l.tokens(), l.stored); unchanged {
					l.sums = current()
				}
			case len(inFlight) > 0:
				w := inFlight[max(0, len(inFlight)-1-rng.IntN(5))]
				if accepted := stored.apply(w.Write); !accepted && w.Token == l.Token {
					t.Fatalf("seed %d, step %d: a write of the current run was refused", seed, step)
				} else if w.Fence == l.Fence && rng.IntN(2) == 0 {
					l.confirm(w.of)
				}
			}
			if l.sums == current() && (stored.state != state || stored.timers != timers) {
				t.Fatalf("seed %d, step %d: the copy has %d and %d, want %d and %d", seed, step, stored.state, stored.timers, state, timers)
			}
		}
	}
}
