package downing

import (
	"cmp"
	"time"

	"github.com/pando-go/pando/seedjoin/member"
)

// Leased is a [Strategy] in which an external lease decides. The side whose leader holds it
// survives, even if it is the smaller one.
type Leased interface {
	Strategy
	// Lease returns how long the lease lasts without renewal.
	Lease() time.Duration
}

// LeaseMajority keeps the side that holds an external lease. The majority, as defined by
// [KeepMajority], tries to acquire the lease immediately. The minority tries later, so it survives
// only if the majority is gone. The strategy suits two nodes or two sites with a shared store, and
// clusters that must survive the loss of a majority. While that store is unavailable, no entities
// run anywhere in the cluster.
type LeaseMajority struct {
	// TTL is how long the lease lasts without renewal. The default is 5 s. A longer TTL tolerates
	// longer outages of the store, but delays the takeover from a failed holder.
	TTL time.Duration
}

const defaultLeaseTTL = 5 * time.Second

// Quorum implements [Strategy] with a majority. It determines only which side may try to acquire
// the lease first. The lease holder decides the views.
func (LeaseMajority) Quorum(members []member.Entry, have func(member.Node) bool) bool {
	return countVoters(members, have).majority()
}

var _ Leased = LeaseMajority{}

// Lease implements [Leased].
func (s LeaseMajority) Lease() time.Duration { return cmp.Or(s.TTL, defaultLeaseTTL) }

// String returns "lease-majority", followed by a colon and the TTL if one is set.
func (s LeaseMajority) String() string {
	if s.TTL == 0 {
		return "lease-majority"
	}
	return "lease-majority:" + s.TTL.String()
}
