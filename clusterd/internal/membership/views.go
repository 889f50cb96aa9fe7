package membership

import (
	"cmp"

	"github.com/pando-go/pando/clusterd/internal/membership/internal/consensus"
	"github.com/pando-go/pando/clusterd/internal/membership/internal/proposal"
	"github.com/pando-go/pando/clusterd/internal/membership/memberstate"
	"github.com/pando-go/pando/clusterd/internal/membership/rules"
	"github.com/pando-go/pando/seedjoin/member"
)

// This file applies the views that package consensus decides.

func (e *Engine) newConsensus() *consensus.Consensus {
	t := &e.cfg.Timing
	return consensus.New(consensus.Config{
		Self: e.self, Downing: e.cfg.Downing, Retry: t.Retry, Hop: hopTimeout(t), Tombstones: t.Tombstones,
		Fanout: e.cfg.Fanout, MaxMessage: e.cfg.MaxMessage, Rand: e.cfg.Rand, Without: e.cfg.Without,
		Views: &e.views, Clock: &e.detector.Clock, Peers: &e.peers, Lease: e.lease, External: e.external,
	}, consensusNode{e})
}

// consensusNode is the engine as a [consensus.Node].
type consensusNode struct{ e *Engine }

func (n consensusNode) Identity() member.Identity                      { return n.e.id }
func (n consensusNode) Leader() member.Node                            { return n.e.reachability.leader }
func (n consensusNode) Reachable(m member.Node) bool                   { return n.e.reachability.reachable(m) }
func (n consensusNode) Unreliable(m member.Node) bool                  { return n.e.isUnreliable(m) }
func (n consensusNode) Removed() bool                                  { return n.e.removed }
func (n consensusNode) NextView(d *proposal.Builder) *memberstate.View { return n.e.nextView(d) }
func (n consensusNode) Send(to member.Node, b Body)                    { n.e.send(to, b) }
func (n consensusNode) SendHeartbeatReply(to member.Node)              { n.e.sendHeartbeatReply(to) }
func (n consensusNode) CatchUpFrom(m member.Node)                      { n.e.gossiper.CompareWith(m) }
func (n consensusNode) Acknowledged()                                  { n.e.viewsChanged() }
func (n consensusNode) Terminate(cause member.Cause)                   { n.e.terminate(cause) }

func (n consensusNode) Decided(v *memberstate.View) {
	n.e.applyTombstones(v)
	n.e.viewsChanged()
	n.e.terminateIfRemoved(v)
}

func (n consensusNode) Activated(v *memberstate.View) {
	n.e.viewsChanged()
	if v.Open {
		n.e.published.activatedViews = append(n.e.published.activatedViews, v)
	}
}

func (n consensusNode) ActivatedAsLeader() {
	if n.e.cfg.FinalizeUpgrades {
		n.e.finalize(0)
	}
}

func (e *Engine) viewsChanged() {
	e.lease.Invalidate()
	e.stale.mark(stalePeers | staleReachability | staleLeaderActions | staleHosting | staleSnapshot | staleMembers)
}

// applyTombstones makes the tombstones of a decided view facts, and forgets those that
// its low watermark has pruned.
func (e *Engine) applyTombstones(v *memberstate.View) {
	for _, t := range v.Removed {
		if t.View > e.tombstonesApplied {
			e.mergeRecord(&memberstate.Record{Node: t.Node, Wanted: t.Cause, Removed: t.View})
		}
	}
	e.tombstonesApplied = v.Number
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

// terminateIfRemoved ends this incarnation when a decided view has removed it.
func (e *Engine) terminateIfRemoved(v *memberstate.View) {
	if v.Find(e.self) != nil {
		e.wasMember = true
		return
	}
	if e.wasMember || v.WasRemoved(e.self) {
		e.terminate(e.removalCause(v))
	}
}

func (e *Engine) removalCause(v *memberstate.View) member.Cause {
	if t := v.Tombstone(e.self.Address); t != nil && t.UID == e.self.UID {
		return t.Cause
	}
	return cmp.Or(e.roster().RemovalCause(e.self), member.CauseUnreachable)
}

// compareViews sends the newest view to a peer that does not know it, and
// reports whether this node is the one that is behind.
func (e *Engine) compareViews(from member.Node, view, active uint64) (behind bool) {
	behind, again := e.consensus.CompareViews(from, view, active)
	e.stale.markIf(again, staleLeaderActions)
	return behind
}
