package clusterd

import (
	"cmp"
	"math"
	"time"

	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/engine/downing"
	"github.com/pando-go/pando/clusterd/engine/member"
)

// Timing and Downing change by two rolls. Nodes of the first one know what the second
// brings, by NextTiming and NextDowning, and get on with both: they hold leases for the
// shorter time and wait for the longer one, and need a quorum by either strategy. So at no
// time two nodes meet of which one relies on what the other does not do.

// timing is what the node keeps to.
func (c *Config) timing() engine.Timing {
	if c.NextTiming == (engine.Timing{}) {
		return c.Timing
	}
	return between(c.Timing, c.NextTiming)
}

func between(a, b engine.Timing) engine.Timing {
	never := func(a, b time.Duration) time.Duration { // where 0 is for ever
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

// downing is what decides for the node.
func (c *Config) downing() downing.Strategy {
	if c.NextDowning == nil {
		return c.Downing
	}
	return bothStrategies{c.Downing, c.NextDowning}
}

func isLeased(s downing.Strategy) bool {
	_, ok := s.(downing.Leased)
	return ok
}

// bothStrategies has the quorums that two strategies have in common. Each has a voter in
// common with any quorum of either.
type bothStrategies struct{ now, next downing.Strategy }

// Quorum implements downing.Strategy.
func (s bothStrategies) Quorum(v *member.View, have func(member.Node) bool) bool {
	return s.now.Quorum(v, have) && s.next.Quorum(v, have)
}

// Either reports whether there is a quorum by one of the two, which is all that a node of
// the other roll asks for.
func (s bothStrategies) Either(v *member.View, have func(member.Node) bool) bool {
	return s.now.Quorum(v, have) || s.next.Quorum(v, have)
}

// Limit implements downing.Limiter.
func (s bothStrategies) Limit() int {
	limit := math.MaxInt
	for _, one := range []downing.Strategy{s.now, s.next} {
		if l, ok := one.(downing.Limiter); ok {
			limit = min(limit, l.Limit())
		}
	}
	return limit
}

// String names both.
func (s bothStrategies) String() string { return s.now.String() + ", next " + s.next.String() }
