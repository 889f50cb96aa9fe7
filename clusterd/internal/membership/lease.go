package membership

import (
	"time"

	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/internal/membership/internal/quorumlease"
	"github.com/pando-go/pando/clusterd/internal/membership/rules"
)

// hosting is what the node's lease means for what is hosted here.
type hosting struct {
	lease      engine.Lease // after the last input that was not refused
	disallowed bool         // the node may not host, even with a lease: it is not Up or Leaving, or has drained
}

// Lease returns the lease for hosted work as of the last accepted input; it may have expired since.
// A node that has drained has none.
func (e *Engine) Lease() engine.Lease {
	if e.removed {
		return engine.Lease{}
	}
	return e.hosting.lease
}

func (e *Engine) newLease() *quorumlease.Lease {
	t := &e.cfg.Timing
	return quorumlease.New(quorumlease.Config{
		Self: e.self, Downing: e.cfg.Downing, Heartbeat: t.Heartbeat, Drift: drift(t), Without: e.cfg.Without,
		Length: func(n int) time.Duration { return leaseFor(t, n) }, LengthOfOthers: t.LeaseOfOthers,
		Clock: &e.detector.Clock, Views: &e.views, External: e.external,
		Supporters: e.peers.Supporters, SupportOf: e.peers.SupportOf,
	})
}

func (e *Engine) renewLease() {
	if e.lease.Renew() {
		e.stale.mark(staleLeaderActions | staleSnapshot)
	}
}

// updateHosting works out the lease of what is hosted here, after views, facts or the
// end of the node's lease have changed.
func (e *Engine) updateHosting() {
	h, v := &e.hosting, &e.views
	if !e.stale.has(staleHosting) && h.lease.Until.Equal(e.lease.Until()) {
		return
	}
	h.lease = engine.Lease{}
	if e.stale.testAndClear(staleHosting) {
		h.disallowed = !v.Acked.Hosts(e.self) || v.Removes(e.self) || e.ownRecord().Own.Drained && !e.without(rules.L4Drained)
	}
	if e.lease.Holds() && !h.disallowed {
		h.lease = engine.Lease{View: v.Decided.Number, Until: e.lease.Until()}
	}
}
