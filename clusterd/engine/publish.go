package engine

import (
	"slices"
	"strings"

	"github.com/pando-go/pando/clusterd/engine/internal/roster"
	"github.com/pando-go/pando/clusterd/engine/member"
	"github.com/pando-go/pando/clusterd/engine/rules"
)

// shown is what the caller has been shown, and what is to be shown next. The list
// of members is made when somebody asks for it: events are made of the addresses
// at which something changed.
type shown struct {
	touched  []touch // records that changed since the last events
	events   []Event // to be handed over
	last     Snapshot
	changes  uint64 // how often last was brought up to date
	standing Standing
	told     account
	counted  uint64         // the changes that events have told of
	active   []*member.View // that became active since the last events
	leased   bool           // events have told of a lease
	end      *SelfRemoved   // to be told; nil = not, or told already
}

// account is the state that events have told of, beside the records that have not
// changed since.
type account struct {
	last        Snapshot     // without members
	base        *member.View // of the members; number 0 = nobody was told of
	unreachable []member.Node
}

// Snapshot returns everything that this node knows of its cluster. It is
// immutable, and cheap while nothing changes.
func (e *Engine) Snapshot() Snapshot {
	e.show()
	if !e.id.IsZero() && e.stale.take(staleMembers) {
		e.shown.last.Members = e.members()
	}
	s := e.shown.last
	s.Lease = e.Lease()
	return s
}

// Outline returns a [Snapshot] without its members, which takes no time and
// memory for each of them.
func (e *Engine) Outline() Snapshot {
	e.show()
	s := e.shown.last
	s.Members, s.Lease = nil, e.Lease()
	return s
}

// Changes counts how often what [Engine.Snapshot], [Engine.Outline] or
// [Engine.InspectViews] return may have changed, but for the lease and what is
// promised.
func (e *Engine) Changes() uint64 {
	e.show()
	return e.shown.changes
}

func (e *Engine) show() {
	if e.removed || e.id.IsZero() || !e.stale.take(staleSnapshot) {
		return
	}
	e.shown.changes++
	members := e.shown.last.Members
	e.shown.last = e.outline()
	if !e.stale.has(staleMembers) {
		e.shown.last.Members = members
	}
	e.shown.standing = e.stand()
}

func (e *Engine) outline() Snapshot {
	s := Snapshot{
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

// base is the view whose members users are shown.
func (e *Engine) base() *member.View {
	if e.views.Active == nil || e.without(rules.V5Active) {
		return e.views.Decided
	}
	return e.views.Active
}

// members lists the members of the newest active view, whose statuses they
// have, and beside it those that are on their way into one.
func (e *Engine) members() []Member {
	is := account{base: e.base(), unreachable: e.reachability.unreachable}
	list := make([]Member, 0, len(is.base.Members))
	for m, r := range (roster.Roster{View: is.base, Facts: &e.table}).Places() {
		if row, listed := is.member(m, r); listed {
			list = append(list, row)
		}
	}
	return list
}

// member is one row of members: that of an address with this entry and this
// record, each of which may be nil.
func (a *account) member(m *member.Entry, r *member.Record) (Member, bool) {
	switch {
	case m != nil:
		row := memberOf(m, a.unreachable)
		if r != nil && r.Node == m.Node && r.Live() {
			row.Info = r.Own.Info
		}
		return row, true
	case a.base.Number != 0 && r != nil && r.Live() && !a.base.BuriesBeside(nil, r.Node):
		row := Member{Node: r.Node, Status: member.Joining, Reachable: !member.Among(a.unreachable, r.Node), Info: r.Own.Info}
		if r.Weakly {
			row.Status = member.WeaklyUp
		}
		return row, true
	}
	return Member{}, false
}

func memberOf(m *member.Entry, unreachable []member.Node) Member {
	return Member{
		Node:      m.Node,
		Status:    m.Status,
		Reachable: !member.Among(unreachable, m.Node),
		UpNumber:  m.UpNumber,
		Info:      m.Info,
	}
}

// listMembers returns the members of a view.
func (e *Engine) listMembers(v *member.View) []Member {
	list := make([]Member, len(v.Members))
	for i := range v.Members {
		list[i] = memberOf(&v.Members[i], e.reachability.unreachable)
	}
	return list
}

// publish turns what has changed since the last call into events: members in
// the order of their addresses, then what they tell of themselves,
// reachability, the leader, role leaders, the shutdown, the lease, active views,
// and the end. So whoever follows the events of a snapshot holds the next snapshot.
func (e *Engine) publish() {
	if e.id.IsZero() {
		return
	}
	e.show()
	if !e.removed && e.shown.counted != e.shown.changes {
		e.shown.counted = e.shown.changes
		e.publishChanges()
	}
	e.publishLease()
	for _, v := range e.shown.active {
		e.shown.events = append(e.shown.events, ViewActive{
			Number: v.Number, Leader: v.Term.Leader.Address, Shutdown: v.Shutdown, Members: e.listMembers(v),
			Protocol: v.Protocol(), Finalized: v.Finalized(),
		})
	}
	e.shown.active = nil
	if e.shown.end != nil {
		e.shown.events = append(e.shown.events, *e.shown.end)
		e.shown.end = nil
	}
}

// publishChanges tells what differs between the state that was told and the one
// that is.
func (e *Engine) publishChanges() {
	was := &e.shown.told
	is := account{last: e.shown.last, base: e.base(), unreachable: e.reachability.unreachable}
	is.last.Members = nil
	if was.base != is.base || len(e.shown.touched) > 0 || !slices.Equal(was.unreachable, is.unreachable) {
		e.publishMembers(was, &is)
	}
	if was.last.Leader != is.last.Leader {
		e.shown.events = append(e.shown.events, LeaderChanged{Leader: is.last.Leader})
	}
	e.diffRoles(was.last.RoleLeaders, is.last.RoleLeaders)
	if is.last.Shutdown && !was.last.Shutdown {
		e.shown.events = append(e.shown.events, ClusterShutdown{})
	}
	*was = is
}

// publishMembers goes through all addresses at which something may have changed,
// in their order.
func (e *Engine) publishMembers(was, is *account) {
	if e.seen.touches < len(e.shown.touched) {
		e.seen.view = nil // it has not seen all of them and must look at everything
	}
	former := e.formerly()
	if e.seen.touches, e.shown.touched = 0, e.shown.touched[:0]; cap(e.shown.touched) > 64 {
		e.shown.touched = nil // a joiner was told of everybody at once: that is over
	}
	var later []Event
	for _, address := range e.changedAddresses(was, is, former) {
		r := e.table.Record(address)
		old := r
		if len(former) > 0 && former[0].now.Address == address { // it is among the suspects
			old, former = former[0].old, former[1:]
		}
		entry := is.base.At(address)
		m, listed := is.member(entry, r)
		if was.base != is.base {
			entry = was.base.At(address)
		}
		o, known := was.member(entry, old)
		if e.diffMember(o, known, m, listed) {
			later = append(later, ReachabilityChanged{Member: m})
		}
	}
	e.shown.events = append(e.shown.events, later...)
}

// formerly returns the oldest touch of each address, sorted. Thousands of facts
// come at once, and sorted.
func (e *Engine) formerly() []touch {
	former := slices.Clone(e.shown.touched)
	byAddress := func(a, b touch) int { return member.CompareAddress(a.now.Address, b.now.Address) }
	if !slices.IsSortedFunc(former, byAddress) {
		slices.SortStableFunc(former, byAddress)
	}
	return slices.CompactFunc(former, func(a, b touch) bool { return a.now.Address == b.now.Address })
}

// changedAddresses returns the addresses where a member may have changed: whose record
// was touched, whose entries differ, and who became unreachable or reachable.
func (e *Engine) changedAddresses(was, is *account, former []touch) []string {
	list := make([]string, 0, len(former))
	for _, t := range former {
		list = append(list, t.now.Address)
	}
	if was.base == is.base && len(was.unreachable)+len(is.unreachable) == 0 {
		return list
	}
	if was.base != is.base {
		list = e.differing(list, was.base, is.base)
	}
	for _, n := range was.unreachable {
		if !member.Among(is.unreachable, n) {
			list = append(list, n.Address)
		}
	}
	for _, n := range is.unreachable {
		if !member.Among(was.unreachable, n) {
			list = append(list, n.Address)
		}
	}
	slices.SortFunc(list, member.CompareAddress)
	return slices.Compact(list)
}

// differing appends the addresses whose entries differ between two views; where
// there was no view, all addresses.
func (e *Engine) differing(list []string, was, is *member.View) []string {
	if was.Number == 0 {
		for r := range e.table.Records() {
			list = append(list, r.Address)
		}
	}
	for o, m := range member.Beside(was, is) {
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
func (e *Engine) diffMember(was Member, known bool, is Member, listed bool) (reachability bool) {
	if known && (!listed || was.Node != is.Node) {
		e.lostMember(was)
		known = false
	}
	switch {
	case !listed:
		return false
	case !known:
		e.shown.events = append(e.shown.events, MemberChanged{Member: is})
		return false
	}
	if was.Status != is.Status {
		e.shown.events = append(e.shown.events, MemberChanged{Member: is, Previous: was.Status})
	}
	if !sameInfo(&was.Info, &is.Info) {
		e.shown.events = append(e.shown.events, InfoChanged{Member: is})
	}
	return was.Reachable != is.Reachable
}

// publishLease tells when the lease is lost and when it is back.
func (e *Engine) publishLease() {
	held := e.hosting.lease.View != 0
	switch {
	case held && !e.shown.leased:
		e.shown.events = append(e.shown.events, LeaseBack{Lease: e.hosting.lease})
	case !held && e.shown.leased:
		e.shown.events = append(e.shown.events, LeaseLost{})
	}
	e.shown.leased = held
}

// diffRoles compares two lists of role leaders, sorted by role.
func (e *Engine) diffRoles(was, is []RoleLeader) {
	byRole := func(a, b *RoleLeader) int { return strings.Compare(a.Role, b.Role) }
	for old, l := range member.Pairs(was, member.Each(is), byRole) {
		switch {
		case l == nil:
			e.shown.events = append(e.shown.events, RoleLeaderChanged{Role: old.Role})
		case old == nil || *old != *l:
			e.shown.events = append(e.shown.events, RoleLeaderChanged{Role: l.Role, Leader: l.Leader})
		}
	}
}

func (e *Engine) lostMember(m Member) {
	lost := MemberChanged{Member: m, Previous: m.Status}
	lost.Member.Status = member.Removed
	if t := e.views.Decided.Tombstone(m.Address); t != nil && t.Node == m.Node {
		lost.Cause = t.Cause.String()
	}
	e.shown.events = append(e.shown.events, lost)
}

// Inspect returns what the invariants of a simulator look at.
func (e *Engine) Inspect() Inspection {
	i := e.InspectViews()
	i.Rows = e.table.Rows()
	i.Records = slices.AppendSeq(make([]*member.Record, 0, e.table.Len()), e.table.Records())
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
