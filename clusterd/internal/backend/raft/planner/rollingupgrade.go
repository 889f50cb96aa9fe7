package planner

import (
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/slots"
)

// Primaries are not balanced during a rolling upgrade, because most would move several times, often to the
// next node to stop. A primary that has reached a node with the newest version stays there, and one whose
// node leaves moves to such a node. The newest version is that of the host that became Up last.

// maxRollTime is how long versions may differ before that no longer counts as a rolling upgrade.
const maxRollTime = 10 * time.Minute

// newestVersionHosts returns the hosts that run the newest version. It returns nil if all do, or if the
// versions have differed for maxRollTime.
func (p *Planner) newestVersionHosts(now time.Time, s Situation) map[slots.Node]bool {
	var youngest Host
	for _, h := range s.Hosts {
		if !h.Leaving && h.UpNumber >= youngest.UpNumber {
			youngest = h
		}
	}
	newest, mixed := map[slots.Node]bool{}, false
	for _, h := range s.Hosts {
		if h.Version == youngest.Version {
			newest[nodeOf(h.ID)] = true
		} else if !h.Leaving {
			mixed = true
		}
	}
	switch {
	case !mixed:
		p.mixedSince = time.Time{}
		return nil
	case p.mixedSince.IsZero():
		p.mixedSince = now
	case now.Sub(p.mixedSince) >= maxRollTime:
		return nil
	}
	return newest
}

// primaryInRoll chooses a shard's primary during a rolling upgrade, or returns "" if it has no preference.
// The choice does not change while the shard moves.
func primaryInRoll(shard int, current, unit []slots.Node, able, newest map[slots.Node]bool) slots.Node {
	if newest == nil || len(current) == 0 {
		return ""
	}
	if at := current[0]; able[at] && slices.Contains(unit, at) && (newest[at] || !newest[unit[0]]) {
		return at
	}
	fit := slices.DeleteFunc(slices.Clone(unit), func(n slots.Node) bool { return !able[n] || !newest[n] })
	if len(fit) == 0 {
		return ""
	}
	if fit[0] == unit[0] {
		return unit[0]
	}
	slices.Sort(fit)
	return fit[shard%len(fit)]
}
