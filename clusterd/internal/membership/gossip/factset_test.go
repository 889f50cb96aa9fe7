package gossip

import (
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/pando-go/pando/clusterd/internal/membership/memberstate"
	"github.com/pando-go/pando/clusterd/internal/testsupport/race"
)

// TestFactSet checks against a map, which is sorted each time: facts come one by
// one, in runs as a peer sends them, and again as newer ones.
func TestFactSet(t *testing.T) {
	race.SkipPure(t)
	for seed := range uint64(30) {
		r := rand.New(rand.NewPCG(seed, 3))
		var s factSet[record]
		twin := map[string]record{}
		put := func(i int) {
			f := record{&memberstate.Record{Node: node(i)}}
			putFact(&s, f)
			twin[f.address()] = f
		}
		for range 40 {
			switch first := 1 + r.IntN(3000); r.IntN(4) {
			case 0:
				put(first)
			case 1, 2:
				for i, step := first, 1+r.IntN(5); i < first+1000; i += step {
					put(i)
				}
			default:
				address := node(first).Address
				former := removeFact(&s, address)
				if held, ok := twin[address]; ok != (former != 0) || ok && held.Hash() != former {
					t.Fatalf("seed %d: dropped %x of %s, want %v", seed, former, address, held)
				}
				delete(twin, address)
			}
			probe := node(1 + r.IntN(4000)).Address
			if got, want := getFact(s, probe), twin[probe]; got != want {
				t.Fatalf("seed %d: got %v of %s, want %v", seed, got, probe, want)
			}
			if got := len(s); got != len(twin) {
				t.Fatalf("seed %d: got %d facts, want %d", seed, got, len(twin))
			}
		}
		want := slices.SortedFunc(maps.Values(twin), func(a, b record) int { return a.Compare(b.Node) })
		if !slices.Equal(s, want) {
			t.Fatalf("seed %d: got %d facts that are not the %d put there, in their order", seed, len(s), len(want))
		}
	}
}
