package membership

import "github.com/pando-go/pando/clusterd/internal/membership/memberstate"

// markWeaklyUp marks joiners that could become Up but have waited long for a view. Either an
// unreachable member keeps the last view from becoming active, or this side of a partition has no
// quorum. WeaklyUp is a fact, not a decision, and gives neither a vote nor a slot. So any node that
// considers itself the leader may set it, with or without a lease.
func (e *Engine) markWeaklyUp() {
	delay := e.cfg.Timing.WeaklyUp
	if delay <= 0 || e.reachability.leader != e.self || !e.changesPending() || e.views.Decided.Shutdown ||
		e.now.Sub(e.consensus.ChangedAt()) < delay {
		return
	}
	var waiting []*memberstate.Record
	for r := range e.table.Records() {
		if e.roster().Joining(r) && r.Wanted == 0 && !r.Own.Leaving && e.canBecomeUp(r) && e.now.Sub(e.peers.Find(r.Node).Since) >= delay {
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
			e.mergeRecord(&weak)
		}
	}
}
