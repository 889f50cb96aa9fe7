package clusterd

import (
	"cmp"
	"math"
	"time"

	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/engine/downing"
	"github.com/pando-go/pando/seedjoin/member"
)

// Timing and Downing change in two rolling restarts. After the first, nodes know the new values
// from NextTiming and NextDowning and are compatible with old and new. They hold leases for the
// shorter time, wait for the longer one, and need a quorum under both strategies. So no node ever
// relies on a guarantee that a peer does not give.

// timing returns the timing in effect.
func (c *Config) timing() engine.Timing {
	if c.NextTiming == (engine.Timing{}) {
		return c.Timing
	}
	return jointTiming(c.Timing, c.NextTiming)
}

func jointTiming(a, b engine.Timing) engine.Timing {
	never := func(a, b time.Duration) time.Duration { // 0 means for ever
		if a == 0 || b == 0 {
			return 0
		}
		return max(a, b)
	}
	return engine.Timing{
		Gossip: min(a.Gossip, b.Gossip), Heartbeat: min(a.Heartbeat, b.Heartbeat), Retry: min(a.Retry, b.Retry),
		LeaseFor: min(a.LeaseFor, b.LeaseFor), LeaseOfOthers: max(a.LeaseFor, b.LeaseFor, a.LeaseOfOthers, b.LeaseOfOthers),
		Drift:  max(cmp.Or(a.Drift, 0.05), cmp.Or(b.Drift, 0.05)),
		Accuse: max(a.Accuse, b.Accuse), Probe: max(a.Probe, b.Probe),
		Phi: max(a.Phi, b.Phi), Deviation: max(a.Deviation, b.Deviation), Pause: max(a.Pause, b.Pause),
		StableAfter: max(a.StableAfter, b.StableAfter), Mend: never(a.Mend, b.Mend),
		Found: max(a.Found, b.Found), GiveUp: max(a.GiveUp, b.GiveUp), WeaklyUp: never(a.WeaklyUp, b.WeaklyUp),
		Leave: max(a.Leave, b.Leave), Tombstones: max(a.Tombstones, b.Tombstones),
	}
}

// downing returns the strategy in effect.
func (c *Config) downing() downing.Strategy {
	if c.NextDowning == nil {
		return c.Downing
	}
	return jointStrategy{c.Downing, c.NextDowning}
}

func isLeased(s downing.Strategy) bool {
	_, ok := s.(downing.Leased)
	return ok
}

// jointStrategy accepts only sets that are quorums under both strategies, as in Raft's joint
// consensus. Such a set intersects every quorum of either strategy.
type jointStrategy struct{ current, next downing.Strategy }

// Quorum implements downing.Strategy.
func (s jointStrategy) Quorum(members []member.Entry, have func(member.Node) bool) bool {
	return s.current.Quorum(members, have) && s.next.Quorum(members, have)
}

// Package downing finds this method by type assertion.
var _ interface {
	Either([]member.Entry, func(member.Node) bool) bool
} = jointStrategy{}

// Either reports whether one of the two strategies has a quorum. That is all that a node with only
// that strategy requires.
func (s jointStrategy) Either(members []member.Entry, have func(member.Node) bool) bool {
	return s.current.Quorum(members, have) || s.next.Quorum(members, have)
}

var _ downing.Limiter = jointStrategy{}

// Limit implements downing.Limiter.
func (s jointStrategy) Limit() int {
	limit := math.MaxInt
	for _, one := range []downing.Strategy{s.current, s.next} {
		if l, ok := one.(downing.Limiter); ok {
			limit = min(limit, l.Limit())
		}
	}
	return limit
}

// String names both.
func (s jointStrategy) String() string { return s.current.String() + ", next " + s.next.String() }
