package raft

import (
	"time"

	"github.com/pando-go/pando/clusterd/internal/backend/raft/routes"
)

// warnNoPrimary warns of shards that nobody leads: most of their copies are with nodes that
// are not here. After a stop of all nodes, one by one, that is the last one alone.
func (dr *Driver) warnNoPrimary(now time.Time) {
	left, since := dr.routes.CountWithoutPrimary(now, dr.membership.IDs()), &dr.noPrimarySince
	switch {
	case left == 0:
		*since = time.Time{}
	case since.IsZero():
		*since = now
	case now.Sub(*since) >= routes.NoPrimaryGrace:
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
		dr.startupDeadline = now.Add(max(routes.NoPrimaryGrace, 5*dr.cfg.Timing.LeaseFor)) // time for two elections
	}
	dr.startupDone.Store(dr.routes.CountWithoutPrimary(now, dr.membership.IDs()) == 0 || now.After(dr.startupDeadline))
}
