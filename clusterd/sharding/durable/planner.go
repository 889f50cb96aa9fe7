package durable

import (
	"cmp"
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/sharding/durable/internal/durablepb"
	"github.com/pando-go/pando/clusterd/sharding/internal/multiraft"
	"github.com/pando-go/pando/clusterd/slots"
)

// One host, the coordinator of the view, plans where replicas and primaries should be:
// evenly, in different zones, and with the least movement from where they are. The plan
// is only a proposal. Each group follows it by changes of its own configuration, which
// its own quorum accepts. So a plan that is old or wrong costs work and no data.
//
// A host that is gone keeps its place for a while, since most come back, but not with an
// empty disk. One that crashed keeps it until another host can take it: a group is never
// made smaller for a crash. Before a host leaves in order its groups are made so small that
// a majority of each stays, down to one replica: after it they could not be changed any
// more. New copies that take long to fill are waited for during a third of the time that
// the host has; then those who have everything go on without them.

// planner is the coordinator's memory. Another coordinator begins without one, except that every
// host records when others disappear.
type planner struct {
	nextRowBroadcast time.Time            // when rows are told again
	number           uint64               // of the newest plan
	view             uint64               // in which it was made
	order            uint64               // stands for that view where plans are compared
	rows             []multiraft.PlanRow  // of the newest plan
	sentAt           time.Time            // when it was sent last
	goneSince        map[uint64]time.Time // since when hosts are missing
	leavingSince     time.Time            // since when a host is on its way out; zero: none is
	pins             map[int]uint64       // primaries that an operator chose
	mixedSince       time.Time            // since when hosts differ in version; zero = they do not

	// departed are the stores that other hosts have seen leave or be replaced, which may have
	// been before this node started.
	departed map[uint64]bool

	noPrimarySince time.Time // since when shards have no primary; zero = all have one

	// units is what was planned for these members, with all rows known. It stands
	// as long as they do: to plan again from half-made moves would send replicas
	// elsewhere that are on their way.
	units [][]slots.Node
	input planInput

	// sets are shards that are even by themselves: see numberedShards.
	sets [][]int

	seenView         uint64 // the view of the newest plan that this node has been told
	seenOrder        uint64 // its order
	maxReportedOrder uint64 // the highest order that hosts have answered with
}

// planResendInterval is how often a plan is sent again, for those who missed it.
const planResendInterval = 10 * time.Second

// rebalanceGrace is how long shards of which nothing is known, as after a full restart, put off
// rebalancing. It would go by a guess of where they are, and copy data for nothing.
const rebalanceGrace = time.Minute

// planRows is how many rows one packet has at most.
const planRows = 512

func (p *planner) pin(shard int, to uint64) {
	if p.pins == nil {
		p.pins = map[int]uint64{}
	}
	p.pins[shard] = to
}

// noteHosts records which hosts have disappeared between two views. Every host does so, or
// Config.Rebuild would start over with each new coordinator.
func (p *planner) noteHosts(now time.Time, before, after []host) {
	for _, h := range before {
		p.missingSince(now, h.id)
	}
	for _, h := range after {
		if !h.leaving {
			delete(p.goneSince, h.id)
		}
	}
}

// missingSince returns when a host was first missed, which may be now.
func (p *planner) missingSince(now time.Time, id uint64) time.Time {
	if p.goneSince == nil {
		p.goneSince = map[uint64]time.Time{}
	}
	if _, ok := p.goneSince[id]; !ok {
		p.goneSince[id] = now
	}
	return p.goneSince[id]
}

// replan makes a plan if this node is the coordinator. It runs periodically.
func (sh *shell) replan(now time.Time) {
	coordinator, ok := sh.membership.coordinator()
	p := &sh.planner
	other := !ok || coordinator.id != sh.self
	if other { // this node does not see the end of what has begun
		p.leavingSince, p.mixedSince, p.noPrimarySince = time.Time{}, time.Time{}, time.Time{}
	}
	if sh.machine == nil || !sh.svc.node.MayAct() { // it may miss the return of a host
		p.goneSince, p.units = nil, nil
		return
	}
	if other {
		p.units = nil
		return
	}
	if !sh.bootstrap.settled { // as at the start of each view, which must not put off Config.Rebuild
		return
	}
	sh.warnNoPrimary(now)
	rows := sh.plan(now)
	same := slices.EqualFunc(rows, p.rows, func(a, b multiraft.PlanRow) bool {
		return a.Shard == b.Shard && a.Primary == b.Primary && slices.Equal(a.Members, b.Members)
	})
	if same && p.view == sh.membership.view && now.Sub(p.sentAt) < planResendInterval {
		return
	}
	if p.view != sh.membership.view {
		// A host may have followed a plan of a younger cluster, which was dissolved. Its views
		// have higher numbers than this one's ever will.
		p.view, p.order, p.number = sh.membership.view, max(sh.membership.view, p.maxReportedOrder+1, p.seenOrder+1), 0
	}
	if !same {
		p.number++
	}
	p.rows, p.sentAt = rows, now
	sh.broadcastPlan(now)
}

// broadcastPlan sends the plan to all hosts.
func (sh *shell) broadcastPlan(now time.Time) {
	p := &sh.planner
	for chunk := range slices.Chunk(p.rows, planRows) {
		out := &durablepb.Plan{Number: p.number, Order: p.order}
		for _, r := range chunk {
			out.Rows = append(out.Rows, &durablepb.PlanRow{Shard: r.Shard, Members: r.Members, Primary: r.Primary})
		}
		for _, h := range sh.membership.hosts {
			if h.id == sh.self {
				sh.handlePlan(now, p.view, out)
			} else {
				sh.sendControl(h.node, &durablepb.Packet{Body: &durablepb.Packet_Plan{Plan: out}})
			}
		}
	}
}

// handlePlan passes a plan to the groups and publishes its primaries.
func (sh *shell) handlePlan(now time.Time, view uint64, in *durablepb.Plan) {
	out := multiraft.Plan{View: max(view, in.GetOrder()), Number: in.GetNumber()}
	for id := range sh.membership.byID { // order: a set
		if sh.membership.replaced(id) {
			out.Lost = append(out.Lost, id)
		}
	}
	for _, r := range in.GetRows() {
		out.Rows = append(out.Rows, multiraft.PlanRow{Shard: r.GetShard(), Members: r.GetMembers(), Primary: r.GetPrimary()})
	}
	sh.input(now, out)
	if out.View < sh.planner.seenOrder {
		return
	}
	if out.View != sh.planner.seenOrder { // it has no row for a shard of which the coordinator knows nothing yet
		for i := range sh.locals {
			sh.locals[i].planned = nil
		}
	}
	sh.planner.seenView, sh.planner.seenOrder = view, out.View
	sh.mu.Lock()
	for _, r := range out.Rows {
		if int(r.Shard) < len(sh.plannedPrimaries) {
			sh.plannedPrimaries[r.Shard] = r.Primary
		}
	}
	sh.mu.Unlock()
	for _, r := range out.Rows {
		if int(r.Shard) < len(sh.locals) {
			sh.locals[r.Shard].planned = r.Members
		}
	}
}

// plan computes the plan from where the shards are, for those whose row is known.
func (sh *shell) plan(now time.Time) []multiraft.PlanRow {
	current, whole, known := sh.currentPlacement()
	among, able := sh.candidates(now, current)
	among.complete, among.leaveOverdue = whole, sh.planner.leaveOverdue(now, among.leaving, sh.svc.timing.Leave)
	units := sh.planner.assign(sh.svc.cfg.Replicas, current, known, among)
	if sh.planner.units == nil && now.Sub(sh.planner.noPrimarySince) < rebalanceGrace {
		among.keepInPlace(units, current)
	}
	units = among.ensurePrimaryCandidate(among.avoidUnfitHosts(units), sh.svc.cfg.Replicas, able)
	newest, leads := sh.newestVersionHosts(now), map[slots.Node]int{}
	for _, u := range units {
		if len(u) > 0 {
			leads[u[0]]++
		}
	}
	var rows []multiraft.PlanRow
	for shard, u := range units {
		if !known[shard] || len(u) == 0 {
			continue
		}
		row := multiraft.PlanRow{Shard: uint32(shard)}
		if n := primaryInRoll(shard, current[shard], u, able, newest); n != "" && sh.planner.pins[shard] == 0 {
			row.Primary = idOfNode(n)
		} else {
			row.Primary = sh.primaryOf(shard, u, able, leads)
		}
		for _, n := range u {
			row.Members = append(row.Members, idOfNode(n))
		}
		slices.Sort(row.Members)
		rows = append(rows, row)
	}
	return rows
}

// currentPlacement is where the shards are, and which of these copies are whole; those of which
// nothing is known yet count as where they were created.
func (sh *shell) currentPlacement() (units, whole [][]slots.Node, known []bool) {
	sh.mu.Lock()
	defer sh.mu.Unlock()
	units, whole, known = make([][]slots.Node, len(sh.rows)), make([][]slots.Node, len(sh.rows)), make([]bool, len(sh.rows))
	for i, r := range sh.rows {
		ids := firstMembers(sh.bootstrap.identity, i)
		if known[i] = r.Index > 0; known[i] {
			ids = slices.DeleteFunc(slices.Clone(r.Replicas), func(id uint64) bool { return id == r.Primary })
			if r.Primary != 0 {
				ids = slices.Insert(ids, 0, r.Primary)
			}
			ids = append(ids, r.Learners...)
		}
		for _, id := range ids {
			units[i] = append(units[i], nodeOf(id))
		}
		whole[i] = units[i][:len(ids)-len(r.Learners)]
	}
	return units, whole, known
}

// nodeOf names a store in a plan: in the order of ids.
func nodeOf(id uint64) slots.Node { return slots.Node(formatID(id)) }

func idOfNode(n slots.Node) uint64 { return parseID(string(n)) }

// candidates are the hosts that a plan may use, and which of them are there and may
// be primaries.
func (sh *shell) candidates(now time.Time, current [][]slots.Node) (among planInput, able map[slots.Node]bool) {
	present, able := map[slots.Node]bool{}, map[slots.Node]bool{}
	avoided := sh.health.avoided(now, sh.membership.ids())
	among.unhealthy, among.standby = map[slots.Node]bool{}, map[slots.Node]bool{}
	for id, h := range sh.membership.byID { // order: a set
		if h.standby {
			among.standby[nodeOf(id)] = true
		}
	}
	for _, h := range sh.membership.hosts {
		if h.leaving {
			among.leaving = true
			continue
		}
		n := nodeOf(h.id)
		delete(sh.planner.goneSince, h.id)
		present[n], able[n] = true, !h.standby && !avoided[h.id]
		if avoided[h.id] {
			among.unhealthy[n] = true
		} else {
			among.healthy = append(among.healthy, n)
		}
		among.members = append(among.members, slots.Member{Node: n, Zone: h.zone})
	}
	if sh.planner.units != nil {
		current = sh.planner.units // whom the plan has left out already is not missed
	}
	for n := range holders(current) { // order: sorted below
		if present[n] {
			continue
		}
		id := idOfNode(n)
		since := sh.planner.missingSince(now, id)
		long, left := now.Sub(since) >= sh.svc.cfg.Rebuild, sh.membership.byID[id].leaving || sh.planner.departed[id]
		switch {
		case long && left, sh.membership.replaced(id): // it is not expected back
		case long || left || among.leaving: // a host that leaves cannot wait for others to come back
			among.absent = append(among.absent, n)
		default:
			h, seen := sh.membership.byID[id]
			among.members = append(among.members, slots.Member{Node: n, Zone: h.zone})
			among.missing = append(among.missing, n)
			among.unseen = among.unseen || !seen
		}
	}
	slices.Sort(among.absent)
	slices.SortFunc(among.members, func(a, b slots.Member) int { return cmp.Compare(a.Node, b.Node) })
	return among, able
}

// departed lists the stores with replicas that this node has seen leave or be replaced.
func (sh *shell) departed() (ids []uint64) {
	current, _, _ := sh.currentPlacement()
	for n := range holders(current) { // order: a set
		if id := idOfNode(n); sh.membership.byID[id].leaving || sh.membership.replaced(id) {
			ids = append(ids, id)
		}
	}
	return ids
}

// leaveOverdue tells whether a host has been on its way out for a third of the time it has.
func (p *planner) leaveOverdue(now time.Time, leaving bool, limit time.Duration) bool {
	if !leaving {
		p.leavingSince = time.Time{}
		return false
	}
	if p.leavingSince.IsZero() {
		p.leavingSince = now
	}
	return now.Sub(p.leavingSince) >= limit/3
}

func holders(units [][]slots.Node) map[slots.Node]bool {
	set := map[slots.Node]bool{}
	for _, u := range units {
		for _, n := range u {
			set[n] = true
		}
	}
	return set
}

// primaryOf is a planned unit's primary: the operator's choice, or the planner's if
// that one is able, or the one with the fewest of those that are.
func (sh *shell) primaryOf(shard int, unit []slots.Node, able map[slots.Node]bool, leads map[slots.Node]int) uint64 {
	if pin, ok := sh.planner.pins[shard]; ok {
		if n := nodeOf(pin); slices.Contains(unit, n) && able[n] {
			return pin
		}
		delete(sh.planner.pins, shard)
	}
	if able[unit[0]] {
		return idOfNode(unit[0])
	}
	var best slots.Node
	for _, n := range unit {
		if able[n] && (best == "" || leads[n] < leads[best]) {
			best = n
		}
	}
	if best == "" {
		return 0
	}
	leads[best]++
	return idOfNode(best)
}
