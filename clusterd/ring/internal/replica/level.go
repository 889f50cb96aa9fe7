package replica

import (
	"errors"
	"fmt"
	"slices"
)

// Level says how many copies have to answer.
type Level int

// The levels. The local ones count the copies in the coordinator's own zone.
const (
	One Level = iota + 1
	Two
	Quorum // more than half
	All
	Any // one copy, or else a hint on the coordinator
	Three
	LocalOne
	LocalQuorum
	EachQuorum // more than half in each zone
)

func majority(copies int) int { return copies/2 + 1 }

// The errors of a request.
var (
	// ErrTooFew: nothing was written.
	ErrTooFew = errors.New("ring: too few copies can be reached")
	// ErrUnknownOutcome: some copies may have the write.
	ErrUnknownOutcome = errors.New("ring: it is not known whether the write holds")
	// ErrDiskFull: too few copies have room. Nothing was written.
	ErrDiskFull = errors.New("ring: too few copies have room on their disks")
	// ErrTooLarge: a write exceeds a size limit.
	ErrTooLarge = errors.New("ring: key or value of a wrong size")
	// ErrMutationTooLarge: the rows of a mutation are too large together. It matches ErrTooLarge.
	ErrMutationTooLarge = fmt.Errorf("%w: mutation too large", ErrTooLarge)
	// ErrDropped: a replica has a drop marker for the table.
	ErrDropped = errors.New("ring: the table was dropped")
	// ErrConflict: the key or its replica set changed meanwhile, so the caller must read again. The
	// write may still take effect.
	ErrConflict = errors.New("the key has changed")
)

// tally counts the copies for which something holds, as far as a level counts them.
func (m *Machine) tally(l Level, r *keyRange, holds func(store string) bool) (need, have int) {
	copies, zones := map[string]int{}, map[string]int{}
	for _, c := range r.copies() {
		zone := m.zoneOf(r, c)
		copies[zone]++
		if holds(c) {
			zones[zone]++
			have++
		}
	}
	switch l {
	case Two:
		return 2, have
	case Three:
		return 3, have
	case Quorum:
		return majority(len(r.copies())), have
	case All:
		return max(len(r.copies()), 1), have
	case LocalOne:
		return 1, zones[m.zone]
	case LocalQuorum:
		return majority(copies[m.zone]), zones[m.zone]
	case EachQuorum:
		have = 0
		for zone, n := range copies { // order: a sum is the same in any
			need += majority(n)
			have += min(majority(n), zones[zone])
		}
		return max(need, 1), have
	}
	return 1, have
}

// zoneOf returns the zone of a store, also while a copy of the range is away.
func (m *Machine) zoneOf(r *keyRange, store string) string {
	n, member := m.members[store]
	if i := slices.Index(r.copies(), store); !member && i >= 0 && i < len(r.state.Copies.Zones) {
		return r.state.Copies.Zones[i]
	}
	return n.Zone
}
