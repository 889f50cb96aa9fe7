// Package swarm picks the traits of a simulated run, such as slow disks or late packets, so that
// every combination of them occurs (Groce et al., "Swarm Testing").
package swarm

import "math/rand/v2"

// FirstSeed is the first seed whose traits are independent of each other. Below it they are
// remainders of the seed itself, so a few consecutive seeds have each trait.
const FirstSeed = 1_000_000_000

// Traits returns a function that gives a number for each trait of a run.
func Traits(seed uint64) func() uint64 {
	if seed < FirstSeed {
		return func() uint64 { return seed }
	}
	return rand.New(rand.NewPCG(seed, FirstSeed)).Uint64
}
