package membership

import (
	"slices"
	"strings"

	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/internal/membership/internal/roster"
	"github.com/pando-go/pando/clusterd/internal/membership/memberstate"
	"github.com/pando-go/pando/clusterd/internal/membership/rules"
	"github.com/pando-go/pando/seedjoin/member"
)

// published holds the state that the caller sees, and the events that wait for it. The member list
// is built on demand; events are computed from the changed addresses alone.
type published struct {
	recordChanges  []recordChange // records that changed since the last events
	events         []engine.Event // to be handed over
	snapshot       engine.Snapshot
	changes        uint64 // how often snapshot was brought up to date
	standing       Standing
	previous       eventState
	changesEmitted uint64              // the value of changes at the last events
	activatedViews []*memberstate.View // that became active since the last events
	leaseHeld      bool                // the last lease event was LeaseBack
	selfRemoved    *engine.SelfRemoved // waits to be emitted; nil = not removed, or already emitted
}

// eventState is the state that events are computed from, apart from the records.
type eventState struct {
	outline     engine.Snapshot   // without members
	view        *memberstate.View // the source of the members; number 0 = no events yet
	unreachable []member.Node
}

// Snapshot returns everything that this node knows of its cluster. It is
// immutable, and cheap while nothing changes.
func (e *Engine) Snapshot() engine.Snapshot {
	e.refreshSnapshot()
	if !e.id.IsZero() && e.stale.testAndClear(staleMembers) {
		e.published.snapshot.Members = e.members()
	}
	s := e.published.snapshot
	s.Lease = e.Lease()
	return s
}

// Outline returns a [engine.Snapshot] without Members, which saves building that list.
func (e *Engine) Outline() engine.Snapshot {
	e.refreshSnapshot()
	s := e.published.snapshot
	s.Members, s.Lease = nil, e.Lease()
	return s
}

// Changes returns a counter that grows whenever [Engine.Snapshot], [Engine.Outline] or
// [Engine.InspectViews] may have changed. It ignores the lease and the promised term.
func (e *Engine) Changes() uint64 {
	e.refreshSnapshot()
	return e.published.changes
}

func (e *Engine) refreshSnapshot() {
	if e.removed || e.id.IsZero() || !e.stale.testAndClear(staleSnapshot) {
		return
	}
	e.published.changes++
	members := e.published.snapshot.Members
	e.published.snapshot = e.outline()
	if !e.stale.has(staleMembers) {
		e.published.snapshot.Members = members
	}
	e.published.standing = e.computeStanding()
}

func (e *Engine) outline() engine.Snapshot {
	s := engine.Snapshot{
		Identity:    e.id,
		Self:        e.self,
		Leader:      e.reachability.leader.Address,
		Converged:   e.views.Converged(),
		BrokenLinks: e.reachability.brokenLinks.Pairs(),
		RoleLeaders: e.candidates().OfRoles(),
	}
	if v := e.views.Active; v != nil {
		s.View, s.Open, s.Shutdown, s.Finalized = v.Number, v.Open, v.Shutdown, v.Finalized()
	}
	return s
}

// visibleView is the view whose members users are shown.
func (e *Engine) visibleView() *memberstate.View {
	if e.views.Active == nil || e.without(rules.V5Active) {
		return e.views.Decided
	}
	return e.views.Active
}

// members lists the members of the newest active view, whose statuses they
// have, and beside it those that are on their way into one.
func (e *Engine) members() []engine.Member {
	is := eventState{view: e.visibleView(), unreachable: e.reachability.unreachable}
	list := make([]engine.Member, 0, len(is.view.Members))
	for m, r := range (roster.Roster{View: is.view, Facts: &e.table}).ByAddress() {
		if row, listed := is.member(m, r); listed {
			list = append(list, row)
		}
	}
	return list
}

// member returns the Member for an address with this entry and this record, and whether there is
// one. Either may be nil.
func (a *eventState) member(m *member.Entry, r *memberstate.Record) (engine.Member, bool) {
	switch {
	case m != nil:
		row := memberOf(m, a.unreachable)
		if r != nil && r.Node == m.Node && r.Live() {
			row.Info = r.Own.Info
		}
		return row, true
	case a.view.Number != 0 && r != nil && r.Live() && !a.view.WasRemovedGiven(nil, r.Node):
		row := engine.Member{Node: r.Node, Status: member.Joining, Reachable: !member.Contains(a.unreachable, r.Node), Info: r.Own.Info}
		if r.Weakly {
			row.Status = member.WeaklyUp
		}
		return row, true
	}
	return engine.Member{}, false
}

func memberOf(m *member.Entry, unreachable []member.Node) engine.Member {
	return engine.Member{
		Node:      m.Node,
		Status:    m.Status,
		Reachable: !member.Contains(unreachable, m.Node),
		UpNumber:  m.UpNumber,
		Info:      m.Info,
	}
}

// listMembers returns the members of a view.
func (e *Engine) listMembers(v *memberstate.View) []engine.Member {
	list := make([]engine.Member, len(v.Members))
	for i := range v.Members {
		list[i] = memberOf(&v.Members[i], e.reachability.unreachable)
	}
	return list
}

// publish turns the changes since the last call into events. The order is: members by address with
// their Info, reachability, the leader, role leaders, the shutdown, the lease, active views,
// SelfRemoved. Applying the events to one snapshot gives the next.
func (e *Engine) publish() {
	if e.id.IsZero() {
		return
	}
	e.refreshSnapshot()
	if !e.removed && e.published.changesEmitted != e.published.changes {
		e.published.changesEmitted = e.published.changes
		e.publishChanges()
	}
	e.publishLease()
	for _, v := range e.published.activatedViews {
		e.published.events = append(e.published.events, engine.ViewActive{
			Number: v.Number, Leader: v.Term.Leader.Address, Shutdown: v.Shutdown, Members: e.listMembers(v),
			Protocol: v.Protocol(), Finalized: v.Finalized(),
		})
	}
	e.published.activatedViews = nil
	if e.published.selfRemoved != nil {
		e.published.events = append(e.published.events, *e.published.selfRemoved)
		e.published.selfRemoved = nil
	}
}

// publishChanges emits the differences between the previous state and the current one.
func (e *Engine) publishChanges() {
	was := &e.published.previous
	is := eventState{outline: e.published.snapshot, view: e.visibleView(), unreachable: e.reachability.unreachable}
	is.outline.Members = nil
	if was.view != is.view || len(e.published.recordChanges) > 0 || !slices.Equal(was.unreachable, is.unreachable) {
		e.publishMembers(was, &is)
	}
	if was.outline.Leader != is.outline.Leader {
		e.published.events = append(e.published.events, engine.LeaderChanged{Leader: is.outline.Leader})
	}
	e.diffRoles(was.outline.RoleLeaders, is.outline.RoleLeaders)
	if is.outline.Shutdown && !was.outline.Shutdown {
		e.published.events = append(e.published.events, engine.ClusterShutdown{})
	}
	*was = is
}

// publishMembers goes through all addresses at which something may have changed,
// in their order.
func (e *Engine) publishMembers(was, is *eventState) {
	if e.rosterCache.changesApplied < len(e.published.recordChanges) {
		e.rosterCache.view = nil // refreshPeers has missed some changes and must rebuild
	}
	former := e.oldestRecordChanges()
	e.rosterCache.changesApplied, e.published.recordChanges = 0, e.published.recordChanges[:0]
	if cap(e.published.recordChanges) > 64 {
		e.published.recordChanges = nil // free the large buffer from the join
	}
	var later []engine.Event
	for _, address := range e.changedAddresses(was, is, former) {
		r := e.table.Record(address)
		old := r
		if len(former) > 0 && former[0].current.Address == address { // its record has changed
			old, former = former[0].old, former[1:]
		}
		entry := is.view.At(address)
		m, listed := is.member(entry, r)
		if was.view != is.view {
			entry = was.view.At(address)
		}
		o, known := was.member(entry, old)
		if e.diffMember(o, known, m, listed) {
			later = append(later, engine.ReachabilityChanged{Member: m})
		}
	}
	e.published.events = append(e.published.events, later...)
}

// oldestRecordChanges returns the oldest change of each address, sorted. The changes are often
// sorted already, when thousands of facts arrive at once.
func (e *Engine) oldestRecordChanges() []recordChange {
	former := slices.Clone(e.published.recordChanges)
	byAddress := func(a, b recordChange) int { return member.CompareAddress(a.current.Address, b.current.Address) }
	if !slices.IsSortedFunc(former, byAddress) {
		slices.SortStableFunc(former, byAddress)
	}
	return slices.CompactFunc(former, func(a, b recordChange) bool { return a.current.Address == b.current.Address })
}

// changedAddresses returns the addresses where a member may have changed: its record, its entry in
// the view or its reachability differs.
func (e *Engine) changedAddresses(was, is *eventState, former []recordChange) []string {
	list := make([]string, 0, len(former))
	for _, t := range former {
		list = append(list, t.current.Address)
	}
	if was.view == is.view && len(was.unreachable)+len(is.unreachable) == 0 {
		return list
	}
	if was.view != is.view {
		list = e.appendChangedEntries(list, was.view, is.view)
	}
	for _, n := range was.unreachable {
		if !member.Contains(is.unreachable, n) {
			list = append(list, n.Address)
		}
	}
	for _, n := range is.unreachable {
		if !member.Contains(was.unreachable, n) {
			list = append(list, n.Address)
		}
	}
	slices.SortFunc(list, member.CompareAddress)
	return slices.Compact(list)
}

// appendChangedEntries appends the addresses whose entries differ between two views; where there
// was no view, all addresses.
func (e *Engine) appendChangedEntries(list []string, was, is *memberstate.View) []string {
	if was.Number == 0 {
		for r := range e.table.Records() {
			list = append(list, r.Address)
		}
	}
	for o, m := range memberstate.Beside(was, is) {
		switch {
		case m == nil:
			list = append(list, o.Address)
		case o == nil || o.Node != m.Node || o.Status != m.Status || !sameInfo(&o.Info, &m.Info):
			list = append(list, m.Address)
		}
	}
	return list
}

// diffMember tells what has changed at one address, and reports whether the
// member's reachability has.
func (e *Engine) diffMember(was engine.Member, known bool, is engine.Member, listed bool) (reachability bool) {
	if known && (!listed || was.Node != is.Node) {
		e.publishRemoval(was)
		known = false
	}
	switch {
	case !listed:
		return false
	case !known:
		e.published.events = append(e.published.events, engine.MemberChanged{Member: is})
		return false
	}
	if was.Status != is.Status {
		e.published.events = append(e.published.events, engine.MemberChanged{Member: is, Previous: was.Status})
	}
	if !sameInfo(&was.Info, &is.Info) {
		e.published.events = append(e.published.events, engine.InfoChanged{Member: is})
	}
	return was.Reachable != is.Reachable
}

// publishLease tells when the lease is lost and when it is back.
func (e *Engine) publishLease() {
	held := e.hosting.lease.View != 0
	switch {
	case held && !e.published.leaseHeld:
		e.published.events = append(e.published.events, engine.LeaseBack{Lease: e.hosting.lease})
	case !held && e.published.leaseHeld:
		e.published.events = append(e.published.events, engine.LeaseLost{})
	}
	e.published.leaseHeld = held
}

// diffRoles compares two lists of role leaders, sorted by role.
func (e *Engine) diffRoles(was, is []engine.RoleLeader) {
	byRole := func(a, b *engine.RoleLeader) int { return strings.Compare(a.Role, b.Role) }
	for old, l := range member.Pairs(was, member.Each(is), byRole) {
		switch {
		case l == nil:
			e.published.events = append(e.published.events, engine.RoleLeaderChanged{Role: old.Role})
		case old == nil || *old != *l:
			e.published.events = append(e.published.events, engine.RoleLeaderChanged{Role: l.Role, Leader: l.Leader})
		}
	}
}

func (e *Engine) publishRemoval(m engine.Member) {
	lost := engine.MemberChanged{Member: m, Previous: m.Status}
	lost.Member.Status = member.Removed
	if t := e.views.Decided.Tombstone(m.Address); t != nil && t.Node == m.Node {
		lost.Cause = t.Cause.String()
	}
	e.published.events = append(e.published.events, lost)
}

// Inspect returns what the invariants of a simulator look at.
func (e *Engine) Inspect() Inspection {
	i := e.InspectViews()
	i.Rows = e.table.Rows()
	i.Records = slices.AppendSeq(make([]*memberstate.Record, 0, e.table.Len()), e.table.Records())
	return i
}

// InspectViews is [Engine.Inspect] without Records and Rows, cheap enough to be
// called after every input.
func (e *Engine) InspectViews() Inspection {
	return Inspection{
		Identity: e.id,
		Promised: e.views.Promised,
		Ballot:   e.views.Ballot,
		Acked:    e.views.Acked,
		Decided:  e.views.Decided,
		Active:   e.views.Active,
		Removed:  e.removed,

		Facts:       e.table.Digest(),
		Unreachable: len(e.reachability.unreachable),
	}
}
