package main

import (
	"fmt"
	"slices"
)

// budget is Pando's target for a workload. The zero budget means that no peer may be ahead in more
// than three of four rounds.
type budget struct {
	ratio    float64 // times as good as the best peer, at least
	noAllocs bool    // and no allocation for each operation
	most     float64 // or an absolute upper limit
}

func (b budget) String() string {
	switch {
	case b.most > 0:
		return "≤ " + number(b.most) + " bytes"
	case b.noAllocs:
		return fmt.Sprintf("≥ %v ×, 0 allocations", b.ratio)
	case b.ratio > 0:
		return fmt.Sprintf("≥ %v ×", b.ratio)
	}
	return "not behind"
}

// allocNoise is the allocations per operation that count as none: the Go runtime and the measurement cause
// them.
const allocNoise = 0.05

// verdict says whether the budget is met, given Pando's measurements and its ratios to each peer.
func (b budget) verdict(own series, ratios [][]float64) string {
	best := bestPeer(ratios)
	if own.values().n == 0 || b.most == 0 && best < 0 {
		return "–"
	}
	met := !slices.ContainsFunc(ratios, behind)
	switch {
	case b.most > 0:
		met = own.values().median <= b.most
	case b.ratio > 0:
		met = spreadOf(ratios[best]).median >= b.ratio && !(b.noAllocs && own.allocs().median >= allocNoise)
	}
	if met {
		return "met"
	}
	return "**not met**"
}

// bestPeer is the index of the best peer: the one with the lowest median ratio, -1
// if there is none.
func bestPeer(ratios [][]float64) int {
	best := -1
	for i, r := range ratios {
		if len(r) > 0 && (best < 0 || spreadOf(r).median < spreadOf(ratios[best]).median) {
			best = i
		}
	}
	return best
}
