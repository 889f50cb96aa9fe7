package engine

import "github.com/pando-go/pando/clusterd/engine/member"

// weaken marks joiners who are fit but have waited long because no view could
// be decided: an unreachable member keeps the last one from becoming active, or
// this side of a cut has no quorum. WeaklyUp is a fact and no decision: it says
// "you are heard, be patient" and gives neither a vote nor a slot. So whoever
// takes itself for the leader may say it, lease or not, on both sides of a cut.
func (e *Engine) weaken() {
	patience := e.cfg.Timing.WeaklyUp
	if patience <= 0 || e.reachability.leader != e.self || !e.busy() || e.views.Decided.Shutdown ||
		e.now.Sub(e.consensus.Changed()) < patience {
		return
	}
	var waiting []*member.Record
	for r := range e.table.Records() {
		if e.roster().Joining(r) && r.Wanted == 0 && !r.Own.Leaving && e.fit(r) && e.now.Sub(e.peers.Find(r.Node).Since) >= patience {
			waiting = append(waiting, r)
		}
	}
	if !e.views.Decided.Open && !e.cfg.minimums.Met(e.views.Decided.Members, waiting) {
		return
	}
	for _, r := range waiting {
		if !r.Weakly {
			weak := *r
			weak.Weakly = true
			e.merge(&weak)
		}
	}
}
