package downing

import (
	"cmp"
	"time"

	"github.com/pando-go/pando/clusterd/engine/member"
)

// Leased is a [Strategy] in which an external lease decides. The side whose leader holds it
// survives, even if it is the smaller one.
type Leased interface {
	Strategy
	// Lease returns for how long the lease is held without being renewed.
	Lease() time.Duration
}

// LeaseMajority keeps the side that holds an external lease. The majority, as in [KeepMajority],
// tries to acquire it at once. The minority tries later, so it survives only if the majority is
// gone. It suits two nodes or two sites with a shared store, and clusters that should survive the
// loss of a majority. Without that store no hosted work runs anywhere in the cluster.
type LeaseMajority struct {
	// TTL is for how long the lease is held without being renewed; 0 = 5 s. A
	// longer one bridges longer failures of the store and delays the takeover
	// from a holder that is gone.
	TTL time.Duration
}

const defaultLeaseTTL = 5 * time.Second

// Quorum implements [Strategy]: a majority. It only says which side may try for the lease first.
// The holder decides the views.
func (LeaseMajority) Quorum(v *member.View, have func(member.Node) bool) bool {
	return countVoters(v, have).majority()
}

// Lease implements [Leased].
func (s LeaseMajority) Lease() time.Duration { return cmp.Or(s.TTL, defaultLeaseTTL) }

// String returns "lease-majority", and after a colon the TTL if there is one.
func (s LeaseMajority) String() string {
	if s.TTL == 0 {
		return "lease-majority"
	}
	return "lease-majority:" + s.TTL.String()
}
