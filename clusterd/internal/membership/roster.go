package membership

import (
	"slices"

	"github.com/pando-go/pando/clusterd/internal/membership/internal/detector"
	"github.com/pando-go/pando/clusterd/internal/membership/internal/roster"
	"github.com/pando-go/pando/clusterd/internal/membership/memberstate"
)

// roster returns the members and joiners that this node knows.
func (e *Engine) roster() roster.Roster { return roster.Roster{View: e.views.Decided, Facts: &e.table} }

// rosterCache is what was last derived from the roster.
type rosterCache struct {
	view           *memberstate.View // the decided view that the peer table was built from; nil = it must be rebuilt
	changesApplied int               // how many of published.recordChanges the peer table has applied
	changesPending bool              // see Engine.changesPending
}

// changesPending reports whether a node is joining or leaving, or a view has something else to
// record. It is computed on demand, since few nodes need it.
func (e *Engine) changesPending() bool {
	if e.stale.testAndClear(staleChangesPending) {
		e.rosterCache.changesPending = e.roster().ChangesPending()
	}
	return e.rosterCache.changesPending
}

// recordChange is a change of a record since the last events.
type recordChange struct {
	old     *memberstate.Record // nil = there was none
	current *memberstate.Record
}

// refreshPeers brings the peer table up to date after each change of the view or the facts. A new
// view rebuilds the table; otherwise only the changed records are applied.
func (e *Engine) refreshPeers() {
	e.stale.testAndClear(stalePeers)
	e.stale.mark(staleReachability | staleSnapshot | staleChangesPending)
	before := e.peers.Changes()
	if e.rosterCache.view != e.views.Decided {
		e.peers.Rebuild(e.isLeaderOrMonitor(), 2*e.lease.FencingDelay())
	} else {
		for _, t := range e.published.recordChanges[e.rosterCache.changesApplied:] {
			e.peers.Update(t.old, t.current)
		}
	}
	e.rosterCache.view, e.rosterCache.changesApplied = e.views.Decided, len(e.published.recordChanges)
	e.chooseTargets()
	if e.peers.Changes() != before {
		e.gossiper.PeersChanged()
	}
}

func (e *Engine) isLeaderOrMonitor() bool {
	return e.reachability.leader == e.self || slices.Contains(e.reachability.monitors, e.self)
}

// chooseTargets has the detector choose anew whom this node watches, after members, monitor
// nodes or suspicions have changed.
func (e *Engine) chooseTargets() {
	if e.isLeaderOrMonitor() {
		e.peers.TrackAll()
	}
	e.detector.ChooseTargets(e.peers.NumPresent(), detector.Monitors{
		Nodes:          e.reachability.monitors,
		Suspects:       e.reachability.unconfirmed,
		MemberInterval: monitorInterval(&e.cfg.Timing, len(e.views.Decided.Members)),
		JoinerInterval: monitorInterval(&e.cfg.Timing, e.peers.NumPresent()+1),
	})
}
