package replica

import (
	"errors"
	"fmt"

	"github.com/pando-go/pando/clusterd/internal/node/sentinel"
)

// Level says how many replicas have to answer.
type Level int

// The levels. The local ones count the replicas in the coordinator's own zone.
const (
	One Level = iota + 1
	Two
	Quorum // more than half
	All
	Any // one replica, or else a hint on the coordinator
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
	// ErrUnknownOutcome: some replicas may have the write.
	ErrUnknownOutcome = sentinel.Match(sentinel.ErrUnknownOutcome, errors.New("ring: it is not known whether the write holds"))
	// ErrDiskFull: too few replicas have room. Nothing was written.
	ErrDiskFull = sentinel.Match(sentinel.ErrDiskFull, errors.New("ring: too few copies have room on their disks"))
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

// tally returns how many replicas a level needs, and how many of those that it counts satisfy holds.
func (t *topology) tally(l Level, r *rangeInfo, holds func(store string) bool) (need, have int) {
	if l == LocalOne || l == LocalQuorum || l == EachQuorum {
		return t.tallyZones(l, r, holds)
	}
	for _, c := range r.copies() {
		if holds(c) {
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
	}
	return 1, have
}

// tallyZones is tally for the levels that count by zone.
func (t *topology) tallyZones(l Level, r *rangeInfo, holds func(store string) bool) (need, have int) {
	replicas, holding := map[string]int{}, map[string]int{}
	for _, c := range r.copies() {
		zone := t.zoneOf(r, c)
		replicas[zone]++
		if holds(c) {
			holding[zone]++
		}
	}
	switch l {
	case LocalOne:
		return 1, holding[t.zone]
	case LocalQuorum:
		return majority(replicas[t.zone]), holding[t.zone]
	}
	for zone, n := range replicas { // order: a sum is the same in any
		need += majority(n)
		have += min(majority(n), holding[zone])
	}
	return max(need, 1), have
}
