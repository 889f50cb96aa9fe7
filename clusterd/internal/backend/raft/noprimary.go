package raft

import (
	"slices"
	"time"
)

// noPrimaryGrace is how long shards may be without a primary before the log says so: an
// election or a move takes less.
const noPrimaryGrace = 10 * time.Second

// warnNoPrimary warns of shards that nobody leads: most of their copies are with nodes that
// are not here. After a stop of all nodes, one by one, that is the last one alone.
func (dr *Driver) warnNoPrimary(now time.Time) {
	left, since := dr.countWithoutPrimary(), &dr.noPrimarySince
	switch {
	case left == 0:
		*since = time.Time{}
	case since.IsZero():
		*since = now
	case now.Sub(*since) >= noPrimaryGrace:
		dr.log.Warn("shards have no primary: start the nodes that hold their replicas, including the one that was stopped last", "shards", left)
	}
}

// awaitPrimaries ends this node's start once all shards have primaries, or after more time than
// that takes. The missing copies may be lost, or on a node that is started when this one is healthy.
func (dr *Driver) awaitPrimaries(now time.Time) {
	if dr.startupDone.Load() {
		return
	}
	if dr.startupDeadline.IsZero() || dr.bootstrap.tooFewHosts {
		dr.startupDeadline = now.Add(max(noPrimaryGrace, 5*dr.cfg.Timing.LeaseFor)) // time for two elections
	}
	dr.startupDone.Store(dr.countWithoutPrimary() == 0 || now.After(dr.startupDeadline))
}

// countWithoutPrimary counts the shards of which this node knows no primary among the hosts.
func (dr *Driver) countWithoutPrimary() (n int) {
	hosts := dr.membership.IDs()
	dr.mu.Lock()
	defer dr.mu.Unlock()
	for shard, r := range dr.rows {
		if !slices.Contains(hosts, r.Primary) || dr.lostPrimary(shard) {
			n++
		}
	}
	return n
}
