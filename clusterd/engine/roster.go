package engine

import (
	"slices"

	"github.com/pando-go/pando/clusterd/engine/internal/detector"
	"github.com/pando-go/pando/clusterd/engine/internal/roster"
	"github.com/pando-go/pando/clusterd/engine/member"
)

// roster is who is there, as this node knows.
func (e *Engine) roster() roster.Roster { return roster.Roster{View: e.views.Decided, Facts: &e.table} }

// seen is what was last derived from the roster.
type seen struct {
	view    *member.View // the decided view that the peers are of; nil = they are out of date
	touches int          // how many of those since the last events the peers have taken in
	busy    bool         // see Engine.busy
}

// busy reports whether somebody is on the way in or out, as far as views and
// facts tell. Only those ask who would have something to do then.
func (e *Engine) busy() bool {
	if e.stale.take(staleBusy) {
		e.seen.busy = e.roster().Busy()
	}
	return e.seen.busy
}

// touch is a change of a record since the last events.
type touch struct {
	old *member.Record // nil = there was none
	now *member.Record
}

// refresh brings the peers up to date with the newest view and the facts. Every
// change of either comes through here. A new view is gone through as a whole, as
// is the first one; otherwise only the addresses that facts have touched are.
func (e *Engine) refresh() {
	e.stale.take(stalePeers)
	e.stale.mark(staleReachability | staleSnapshot | staleBusy)
	before := e.peers.Changes()
	if e.seen.view != e.views.Decided {
		e.peers.Survey(e.oversees(), 2*e.lease.Fence())
	} else {
		for _, t := range e.shown.touched[e.seen.touches:] {
			e.peers.Recheck(t.old, t.now)
		}
	}
	e.seen.view, e.seen.touches = e.views.Decided, len(e.shown.touched)
	e.chooseTargets()
	if e.peers.Changes() != before {
		e.gossiper.PeersChanged()
	}
}

// oversees reports whether this node is the leader or a monitor node, as far as it
// knows.
func (e *Engine) oversees() bool {
	return e.reachability.leader == e.self || slices.Contains(e.reachability.monitors, e.self)
}

// chooseTargets has the detector choose anew whom this node watches, after members, monitor
// nodes or suspicions have changed.
func (e *Engine) chooseTargets() {
	if e.oversees() {
		e.peers.Fill()
	}
	e.detector.Choose(e.peers.Present(), detector.Monitors{
		Nodes:   e.reachability.monitors,
		Members: e.cfg.Timing.monitorEvery(len(e.views.Decided.Members)),
		Joiners: e.cfg.Timing.monitorEvery(e.peers.Present() + 1),
	})
}
