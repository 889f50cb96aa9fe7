package identity

import (
	"math/rand/v2"
	"slices"
	"testing"
)

func newRound() *Round[int, Identity] {
	return NewRound[int](func(id Identity) Identity { return id })
}

func TestRoundChoosesNextStep(t *testing.T) {
	none, older, newer := Identity{}, Identity{ID: 9, View: 1}, Identity{ID: 5, View: 2}
	committed, foreign := Identity{9, 1, true}, Identity{3, 7, true}
	for _, tt := range []struct {
		name    string
		answers []Identity
		expect  int
		want    Step[int, Identity]
	}{
		{"a host is silent", []Identity{none, older}, 3, Step[int, Identity]{Ask, none, []int{2}}},
		{"too few hosts", []Identity{none, none, none}, 4, Step[int, Identity]{Wait, none, nil}},
		{"all are empty", []Identity{none, none, none}, 3, Step[int, Identity]{Draw, none, []int{0, 1, 2}}},
		{"the later view wins", []Identity{older, newer, none}, 4, Step[int, Identity]{Offer, newer, []int{0, 2}}},
		{"all hold the same", []Identity{older, older, older}, 3, Step[int, Identity]{Commit, older, nil}},
		{"committed wins immediately", []Identity{newer, committed}, 3, Step[int, Identity]{Offer, committed, []int{0, 2}}},
		{"the majority wins a conflict", []Identity{foreign, committed, committed}, 3, Step[int, Identity]{Offer, committed, []int{0}}},
		{"the lowest ID breaks a tie", []Identity{foreign, committed}, 3, Step[int, Identity]{Offer, foreign, []int{1, 2}}},
		{"all have committed", []Identity{committed, committed, committed}, 3, Step[int, Identity]{Done, committed, nil}},
	} {
		r := newRound()
		for host, id := range tt.answers {
			r.Record(host, id)
		}
		got := r.Next([]int{0, 1, 2}, tt.expect)
		if got.Action != tt.want.Action || got.Record != tt.want.Record || !slices.Equal(got.To, tt.want.To) {
			t.Errorf("%s: got %+v, want %+v", tt.name, got, tt.want)
		}
	}
}

// Coordinators of overlapping views are interrupted at random, and lose messages.
func TestInterruptedRoundsCommitOneIdentity(t *testing.T) {
	for seed := range uint64(2000) {
		rnd := rand.New(rand.NewPCG(seed, 0))
		var held [3]Identity
		play := func(view uint64, hosts []int, steps int, loss float64) (last Action) {
			r := newRound()
			for range steps {
				step := r.Next(hosts, 2)
				switch last = step.Action; last {
				case Draw:
					step.Record = Identity{ID: rnd.Uint64() | 1, View: view}
					held[hosts[0]] = step.Record // the coordinator's own write is not lost
					r.Record(hosts[0], step.Record)
				case Commit:
					step.Record.Committed, step.To = true, hosts[:1]
				}
				for _, h := range step.To {
					if held[h].ConflictsWith(step.Record) {
						t.Fatalf("seed %d: both %+v and %+v are committed", seed, held[h], step.Record)
					}
					if rnd.Float64() >= loss && held[h].Accepts(step.Record) {
						held[h] = step.Record
					}
					if rnd.Float64() >= loss {
						r.Record(h, held[h])
					}
				}
			}
			return last
		}
		for view := range uint64(8) {
			play(view+1, rnd.Perm(3)[:2+rnd.IntN(2)], rnd.IntN(7), 0.3)
		}
		if got := play(9, []int{0, 1, 2}, 6, 0); got != Done {
			t.Fatalf("seed %d: got action %d after a round without faults, want Done", seed, got)
		}
	}
}
