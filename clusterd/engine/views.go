package engine

import (
	"cmp"

	"github.com/pando-go/pando/clusterd/engine/internal/consensus"
	"github.com/pando-go/pando/clusterd/engine/internal/proposal"
	"github.com/pando-go/pando/clusterd/engine/member"
	"github.com/pando-go/pando/clusterd/engine/rules"
)

// What follows here from the views that package consensus decides.

func (e *Engine) newConsensus() *consensus.Consensus {
	t := &e.cfg.Timing
	return consensus.New(consensus.Config{
		Self: e.self, Downing: e.cfg.Downing, Retry: t.Retry, Hop: t.hop(), Tombstones: t.Tombstones,
		Fanout: e.cfg.Fanout, MaxMessage: e.cfg.MaxMessage, Rand: e.cfg.Rand, Without: e.cfg.Without,
		Views: &e.views, Clock: &e.detector.Clock, Peers: &e.peers, Lease: e.lease, External: e.external,
	}, consensusNode{e})
}

// consensusNode is the engine as a [consensus.Node].
type consensusNode struct{ e *Engine }

func (n consensusNode) Identity() member.Identity                { return n.e.id }
func (n consensusNode) Leader() member.Node                      { return n.e.reachability.leader }
func (n consensusNode) Reachable(m member.Node) bool             { return n.e.reachability.reachable(m) }
func (n consensusNode) Doubts(m member.Node) bool                { return n.e.doubts(m) }
func (n consensusNode) Removed() bool                            { return n.e.removed }
func (n consensusNode) NextView(d *proposal.Drafts) *member.View { return n.e.nextView(d) }
func (n consensusNode) Send(to member.Node, b Body)              { n.e.send(to, b) }
func (n consensusNode) Answer(to member.Node)                    { n.e.answer(to) }
func (n consensusNode) Behind(m member.Node)                     { n.e.gossiper.CompareWith(m) }
func (n consensusNode) Acknowledged()                            { n.e.changedViews() }
func (n consensusNode) End(cause member.Cause)                   { n.e.end(cause) }

func (n consensusNode) Decided(v *member.View) {
	n.e.applyTombstones(v)
	n.e.changedViews()
	n.e.findSelf(v)
}

func (n consensusNode) Activated(v *member.View) {
	n.e.changedViews()
	if v.Open {
		n.e.shown.active = append(n.e.shown.active, v)
	}
}

func (n consensusNode) Led() {
	if n.e.cfg.FinalizeUpgrades {
		_ = n.e.finalize() // older members: once they have gone
	}
}

func (e *Engine) changedViews() {
	e.lease.Changed()
	e.stale.mark(stalePeers | staleReachability | staleLead | staleHosting | staleSnapshot | staleMembers)
}

// applyTombstones makes the tombstones of a decided view facts, and forgets those that
// its low watermark has pruned.
func (e *Engine) applyTombstones(v *member.View) {
	for _, t := range v.Removed {
		if t.View > e.applied {
			e.merge(&member.Record{Node: t.Node, Wanted: t.Cause, Removed: t.View})
		}
	}
	e.applied = v.Number
	floor := v.Floor
	if e.without(rules.Floor) {
		floor = v.Number - 1
	}
	if floor == 0 {
		return
	}
	var pruned []string
	for r := range e.table.Records() {
		if !r.Live() && r.Removed <= floor {
			pruned = append(pruned, r.Address)
		}
	}
	for _, address := range pruned {
		e.table.DropRecord(address)
	}
}

// findSelf ends this incarnation when a decided view has removed it.
func (e *Engine) findSelf(v *member.View) {
	if v.Find(e.self) != nil {
		e.wasMember = true
		return
	}
	if e.wasMember || v.Buries(e.self) {
		e.end(e.causeOfEnd(v))
	}
}

func (e *Engine) causeOfEnd(v *member.View) member.Cause {
	if t := v.Tombstone(e.self.Address); t != nil && t.UID == e.self.UID {
		return t.Cause
	}
	return cmp.Or(e.roster().Wanted(e.self), member.CauseUnreachable)
}

// compareViews sends the newest view to a peer that does not know it, and
// reports whether this node is the one that is behind.
func (e *Engine) compareViews(from member.Node, view, active uint64) (behind bool) {
	behind, again := e.consensus.CompareViews(from, view, active)
	e.stale.markIf(again, staleLead)
	return behind
}
