package engine

import (
	"slices"

	"github.com/pando-go/pando/clusterd/engine/gossip"
	"github.com/pando-go/pando/clusterd/engine/internal/gossiper"
	"github.com/pando-go/pando/clusterd/engine/member"
	"github.com/pando-go/pando/clusterd/engine/message"
	"github.com/pando-go/pando/clusterd/engine/reach"
	"github.com/pando-go/pando/clusterd/engine/rules"
)

func (e *Engine) newGossiper() *gossiper.Gossiper {
	t := &e.cfg.Timing
	return gossiper.New(gossiper.Config{
		Interval: t.Gossip, Rand: e.cfg.Rand, Clock: &e.detector.Clock, Table: &e.table, Views: &e.views, Peers: &e.peers, Send: e.send,
		Strategy: gossip.Config{
			Self: e.self, Strategy: e.cfg.Gossip, Fanout: e.cfg.Fanout,
			Extra: t.Gossip / 3, Hop: t.hop(), MaxBytes: e.cfg.MaxMessage, Doubt: e.doubts,
		},
	})
}

// merge merges a record and reports whether that changed anything.
func (e *Engine) merge(r *member.Record) bool {
	if e.early(r) || !e.admissible(r) {
		return false
	}
	if !r.Live() {
		buried := *r
		buried.Normalize()
		r = &buried
	}
	old, now := e.table.MergeRecord(r)
	if now == old {
		return false
	}
	e.stale.mark(stalePeers | staleLead | staleSnapshot | staleMembers | staleHosting)
	e.shown.touched = append(e.shown.touched, touch{old, now})
	if row := e.table.Row(r.Address); row != nil && (row.Observer != now.Node || !now.Live()) {
		e.table.DropRow(r.Address)
		e.stale.mark(staleReachability)
	}
	return true
}

// early reports whether a record tells of a removal that no view has told of here. That
// view comes soon, with all its tombstones. Until then a view before it may become
// active, which still lists the removed: users would see it go and come back. The record
// of a later incarnation tells as much of the one whose place it takes.
func (e *Engine) early(r *member.Record) bool {
	if r.Live() && r.Address != e.self.Address && r.Accepted > e.views.Decided.Number+1 {
		old := e.table.Record(r.Address)
		return old != nil && old.Live() && old.UID < r.UID
	}
	return !r.Live() && r.Node != e.self && r.Removed > e.views.Decided.Number
}

// admissible refuses what pruning must keep away: a record that is not held and
// is so old that its tombstone may be gone.
func (e *Engine) admissible(r *member.Record) bool {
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

// manyRows is how many rows may suspect somebody before a further one waits for the
// next beat: when a third of a large cluster is cut off hundreds come within a moment,
// and to weigh them goes through all.
const manyRows = 64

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
	if len(e.reachability.rows) < manyRows {
		e.stale.mark(staleReachability)
	} else {
		e.stale.mark(staleRows)
	}
	for _, n := range row.Accused {
		if old == nil || !old.Accuses(n) {
			e.timers.Accused(e.now)
			break
		}
	}
	return true
}

// own returns this node's record; it is a member.
func (e *Engine) own() *member.Record { return e.table.Record(e.self.Address) }

// restate changes what this node says of itself, and tells those who act on it
// at once.
func (e *Engine) restate(change func(*member.Own)) {
	r := *e.own()
	change(&r.Own)
	r.Own.Version++
	e.merge(&r)
	e.announce(factOf(e.own()))
}

// want raises the wish to have n out.
func (e *Engine) want(n member.Node, cause member.Cause) {
	r := member.Record{Node: n, Accepted: e.views.Decided.Number}
	if held := e.roster().Of(n); held != nil {
		r = *held
	}
	if r.Wanted >= cause {
		return
	}
	r.Wanted = cause
	e.merge(&r)
	e.announce(factOf(e.table.Record(n.Address)))
}

// push sends facts to the leader and the monitor nodes at once: gossip would take a
// few rounds to bring them to whoever acts on them.
func (e *Engine) push(f gossip.Facts) {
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
	e.push(f)
	e.gossiper.Announce(f)
}

func factOf(r *member.Record) gossip.Facts { return gossip.Facts{Records: []*member.Record{r}} }
