package durable

import (
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/sharding/internal/multiraft"
)

// leave is how far this node is on its way out.
type leave struct {
	requested bool
	reported  bool
	view      uint64 // the first one in which this node leaves

	awaitHomesUntil time.Time // see awaitsHomes
	handedOverAt    time.Time
	lastMessageAt   time.Time // for an entity, from another node or back from a home
}

// A node that has handed over its shards forwards the messages that were on their way to it. It
// stays until none has come for lingerQuiet, and for maxLinger at most.
const (
	lingerQuiet = 150 * time.Millisecond
	maxLinger   = 5 * time.Second
)

// lingers is called once all shards are handed over.
func (l *leave) lingers(now time.Time) bool {
	if l.handedOverAt.IsZero() {
		l.handedOverAt = now
	}
	return now.Sub(l.lastMessageAt) < lingerQuiet && now.Sub(l.handedOverAt) < maxLinger
}

// reportDrained tells the node once all shards are handed over. That needs a plan that knows of the
// leave. This node must be no primary, and each group with a replica here must be as planned. Such
// a group has a majority without this node; before that it may not, since another member may have
// just come. A node whose disk has stalled waits only if a group needs it for a majority.
func (sh *shell) reportDrained(now time.Time) {
	l := &sh.leaving
	if sh.svc.groups.TakeArrived() {
		l.lastMessageAt = now
	}
	if !l.requested || l.reported || sh.svc.groups.Backlogged() {
		return
	}
	if sh.machine != nil && (!sh.diskStalled() || sh.neededForQuorum()) {
		if _, others := sh.membership.coordinator(); others && (sh.planner.seenView < l.view || !sh.handedOver() || sh.awaitsHomes(now) || l.lingers(now)) {
			return
		}
	}
	l.reported = true
	sh.svc.node.Drained(serviceName)
}

// awaitsHomes reports whether the leave should wait for a slow behavior, whose message is forwarded
// when it returns. The last fifth of the leave timeout is kept for leaving in order without it.
func (sh *shell) awaitsHomes(now time.Time) bool {
	if !now.Before(sh.leaving.awaitHomesUntil) {
		return false
	}
	for i := range sh.locals {
		if h := sh.locals[i].home; h != nil && h.hasUnfinished() {
			return true
		}
	}
	return false
}

// neededForQuorum tells whether a group with a replica here has no majority among the hosts that stay.
func (sh *shell) neededForQuorum() bool {
	sh.mu.Lock()
	defer sh.mu.Unlock()
	for i, row := range sh.rows {
		stay := 0
		for _, h := range sh.membership.hosts {
			if !h.leaving && h.id != sh.self && slices.Contains(row.Replicas, h.id) {
				stay++
			}
		}
		if sh.locals[i].role.Role != multiraft.None && stay <= len(row.Replicas)/2 {
			return true
		}
	}
	return false
}

func (sh *shell) handedOver() bool {
	if len(sh.lead) > 0 {
		return false
	}
	sh.mu.Lock()
	defer sh.mu.Unlock()
	for i := range sh.locals {
		l, row := &sh.locals[i], sh.rows[i]
		if l.role.Role == multiraft.None {
			continue
		}
		if !slices.Contains(l.planned, sh.self) || row.Epoch < l.role.Term || !slices.Equal(row.Replicas, l.planned) {
			return false
		}
	}
	return true
}
