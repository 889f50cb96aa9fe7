package membership

import (
	"slices"

	"github.com/pando-go/pando/clusterd/internal/membership/gossip"
	"github.com/pando-go/pando/clusterd/internal/membership/internal/gossiper"
	"github.com/pando-go/pando/clusterd/internal/membership/memberstate"
	"github.com/pando-go/pando/clusterd/internal/membership/message"
	"github.com/pando-go/pando/clusterd/internal/membership/reach"
	"github.com/pando-go/pando/clusterd/internal/membership/rules"
	"github.com/pando-go/pando/seedjoin/member"
)

func (e *Engine) newGossiper() *gossiper.Gossiper {
	t := &e.cfg.Timing
	return gossiper.New(gossiper.Config{
		Interval: t.Gossip, Rand: e.cfg.Rand, Clock: &e.detector.Clock, Table: &e.table, Views: &e.views, Peers: &e.peers, Send: e.send,
		Strategy: gossip.Config{
			Self: e.self, Strategy: e.cfg.Gossip, Fanout: e.cfg.Fanout,
			Extra: t.Gossip / 3, Hop: hopTimeout(t), MaxBytes: e.cfg.MaxMessage, Doubt: e.isUnreliable,
		},
	})
}

// mergeRecord merges a record and reports whether that changed anything.
func (e *Engine) mergeRecord(r *memberstate.Record) bool {
	if e.isAheadOfView(r) || !e.admissible(r) {
		return false
	}
	if !r.Live() {
		tombstone := *r
		tombstone.Normalize()
		r = &tombstone
	}
	old, now := e.table.MergeRecord(r)
	if now == old {
		return false
	}
	e.stale.mark(stalePeers | staleLeaderActions | staleSnapshot | staleMembers | staleHosting)
	e.published.recordChanges = append(e.published.recordChanges, recordChange{old, now})
	if row := e.table.Row(r.Address); row != nil && (row.Observer != now.Node || !now.Live()) {
		e.table.DropRow(r.Address)
		e.stale.mark(staleReachability)
	}
	return true
}

// isAheadOfView reports whether a record implies a removal by a view that this node has not learned
// yet. That view comes soon, with all its tombstones. Until then an earlier view, which still lists
// the member, may become active: users would see the member go and come back. The record of a later
// incarnation implies the removal of the one that it replaces.
func (e *Engine) isAheadOfView(r *memberstate.Record) bool {
	if r.Live() && r.Address != e.self.Address && r.Accepted > e.views.Decided.Number+1 {
		old := e.table.Record(r.Address)
		return old != nil && old.Live() && old.UID < r.UID
	}
	return !r.Live() && r.Node != e.self && r.Removed > e.views.Decided.Number
}

// admissible reports whether a record may enter the table. An unknown address is refused if the
// table is full, or if the record is so old that its tombstone may have been pruned.
func (e *Engine) admissible(r *memberstate.Record) bool {
	if r.Node == e.self || e.table.Record(r.Address) != nil {
		return true
	}
	if e.table.Len() >= message.MaxRecords {
		return false
	}
	d := e.views.Decided
	if d == nil || d.Floor == 0 || e.without(rules.Floor) || d.Find(r.Node) != nil || e.views.Acked.Find(r.Node) != nil {
		return true
	}
	return max(r.Accepted, r.Removed) > d.Floor
}

// rowBatchThreshold is the number of non-empty rows from which a new row waits for the next
// heartbeat tick. When a third of a large cluster is cut off, hundreds arrive at once, and each
// evaluation reads all of them.
const rowBatchThreshold = 64

// mergeRow merges a row of a live member and reports whether that changed
// anything.
func (e *Engine) mergeRow(row *reach.Row) bool {
	r := e.table.Record(row.Observer.Address)
	if r == nil || r.Node != row.Observer || !r.Live() {
		return false
	}
	old, now := e.table.MergeRow(row)
	if now == old {
		return false
	}
	if len(e.reachability.rows) < rowBatchThreshold {
		e.stale.mark(staleReachability)
	} else {
		e.stale.mark(staleRows)
	}
	for _, n := range row.Accused {
		if old == nil || !old.Suspects(n) {
			e.downingTimers.RecordSuspicion(e.now)
			break
		}
	}
	return true
}

// ownRecord returns this node's record. The node must be a member.
func (e *Engine) ownRecord() *memberstate.Record { return e.table.Record(e.self.Address) }

// updateOwnRecord changes the part of the record that this node owns, and announces it.
func (e *Engine) updateOwnRecord(change func(*memberstate.Own)) {
	r := *e.ownRecord()
	change(&r.Own)
	r.Own.Version++
	e.mergeRecord(&r)
	e.announce(factOf(e.ownRecord()))
}

// requestRemoval marks n for removal in its record, and announces that.
func (e *Engine) requestRemoval(n member.Node, cause member.Cause) {
	r := memberstate.Record{Node: n, Accepted: e.views.Decided.Number}
	if held := e.roster().Record(n); held != nil {
		r = *held
	}
	if r.Wanted >= cause {
		return
	}
	r.Wanted = cause
	e.mergeRecord(&r)
	e.announce(factOf(e.table.Record(n.Address)))
}

// pushToLeaderAndMonitors sends facts directly to the nodes that act on them. Gossip would take a
// few rounds.
func (e *Engine) pushToLeaderAndMonitors(f gossip.Facts) {
	to := append([]member.Node{e.reachability.leader}, e.reachability.monitors...)
	slices.SortFunc(to, member.Node.Compare)
	d := e.gossiper.Delta(f)
	for _, n := range slices.Compact(to) {
		if !n.IsZero() {
			e.send(n, d)
		}
	}
}

// announce pushes facts of which this node is the first to know, and has
// gossip bring them to everybody.
func (e *Engine) announce(f gossip.Facts) {
	e.pushToLeaderAndMonitors(f)
	e.gossiper.Announce(f)
}

func factOf(r *memberstate.Record) gossip.Facts {
	return gossip.Facts{Records: []*memberstate.Record{r}}
}
