package replica

import (
	"math/rand/v2"
	"testing"

	"github.com/pando-go/pando/clusterd/ring/internal/ringpb"
)

// TestHistory compares an entry's history with all that happened. The answer is never wrong. It is
// always known if the coordinators are few and the asking one has made no other change meanwhile.
func TestHistory(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 1))
	for range 2000 {
		nodes, takesTurns := 1+rng.Uint64N(2*maxHistory), rng.IntN(2) == 0
		e, applied := new(ringpb.Entry), false
		var tried []Ballot
		for now := range int64(100) {
			b := Ballot{Stamp: &ringpb.Stamp{Time: now, Node: rng.Uint64N(nodes)}}
			own, holds := b.Stamp.Node == 0 && now >= 30 && (takesTurns || rng.IntN(2) == 0), rng.IntN(2) == 0
			if own && applied {
				continue
			} else if own {
				tried, applied = append(tried, b), holds
			}
			if holds {
				e.History = NextHistory(e, b)
			}
			yes, known := HistoryContains(e, tried)
			if known && yes != applied || !known && takesTurns && nodes <= maxHistory || len(e.History) > maxHistory {
				t.Fatalf("%v in %v: got %v, known %v, want %v", tried, e.History, yes, known, applied)
			}
		}
	}
}
