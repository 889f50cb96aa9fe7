package engine

import (
	"time"

	"github.com/pando-go/pando/clusterd/engine/internal/quorumlease"
	"github.com/pando-go/pando/clusterd/engine/rules"
)

// Lease permits work that must run at most once in the cluster. Examples are a hosted actor's
// message or timer, and the acknowledgement of a write. Check it against the real clock before each
// (rule L5), because the process may have been paused. The zero Lease is never valid. Package
// quorumlease computes it.
type Lease struct {
	View  uint64    // number of the newest decided view known to its holder; 0 = no lease
	Until time.Time // when it ends, on the clock that the engine's inputs are stamped with
}

// Valid reports whether the lease still holds at now.
func (l Lease) Valid(now time.Time) bool { return l.View != 0 && now.Before(l.Until) }

// hosting is what the node's lease means for what is hosted here.
type hosting struct {
	lease      Lease // after the last input that was not refused
	disallowed bool  // the node may not host, even with a lease: it is not Up or Leaving, or has drained
}

// Lease returns the lease for hosted work as of the last accepted input; it may have expired since.
// A node that has drained has none.
func (e *Engine) Lease() Lease {
	if e.removed {
		return Lease{}
	}
	return e.hosting.lease
}

func (e *Engine) newLease() *quorumlease.Lease {
	t := &e.cfg.Timing
	return quorumlease.New(quorumlease.Config{
		Self: e.self, Downing: e.cfg.Downing, Heartbeat: t.Heartbeat, Drift: t.drift(), Without: e.cfg.Without,
		Length: t.leaseFor, LengthOfOthers: t.LeaseOfOthers,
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
	h.lease = Lease{}
	if e.stale.testAndClear(staleHosting) {
		h.disallowed = !v.Acked.Hosts(e.self) || v.Removes(e.self) || e.ownRecord().Own.Drained && !e.without(rules.L4Drained)
	}
	if e.lease.Holds() && !h.disallowed {
		h.lease = Lease{View: v.Decided.Number, Until: e.lease.Until()}
	}
}
