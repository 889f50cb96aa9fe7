package durable

import (
	"slices"
	"time"
)

// noPrimaryGrace is how long shards may be without a primary before the log says so: an
// election or a move takes less.
const noPrimaryGrace = 10 * time.Second

// warnNoPrimary warns of shards that nobody leads: most of their copies are with nodes that
// are not here. After a stop of all nodes, one by one, that is the last one alone.
func (sh *shell) warnNoPrimary(now time.Time) {
	left, since := sh.countWithoutPrimary(), &sh.planner.noPrimarySince
	switch {
	case left == 0:
		*since = time.Time{}
	case since.IsZero():
		*since = now
	case now.Sub(*since) >= noPrimaryGrace:
		sh.svc.log.Warn("shards have no primary: start the nodes that have their copies, the one that was stopped last among them", "shards", left)
	}
}

// awaitPrimaries ends this node's start once all shards have primaries, or after more time than
// that takes. The missing copies may be lost, or on a node that is started when this one is healthy.
func (sh *shell) awaitPrimaries(now time.Time) {
	if sh.startupDone.Load() {
		return
	}
	if sh.startupDeadline.IsZero() || sh.bootstrap.tooFewHosts {
		sh.startupDeadline = now.Add(max(noPrimaryGrace, 5*sh.svc.timing.LeaseFor)) // time for two elections
	}
	sh.startupDone.Store(sh.countWithoutPrimary() == 0 || now.After(sh.startupDeadline))
}

// countWithoutPrimary counts the shards of which this node knows no primary among the hosts.
func (sh *shell) countWithoutPrimary() (n int) {
	hosts := sh.membership.ids()
	sh.mu.Lock()
	defer sh.mu.Unlock()
	for shard, r := range sh.rows {
		if !slices.Contains(hosts, r.Primary) || sh.lostPrimary(shard) {
			n++
		}
	}
	return n
}
