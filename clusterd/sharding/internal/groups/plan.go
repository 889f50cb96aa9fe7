package groups

import (
	"slices"
	"time"

	"go.etcd.io/raft/v3/raftpb"
)

// plan is the newest wish for every shard. Packets carry the version of the
// newest plan that a node has heard of: one that has an older plan takes no step,
// or two primaries with different plans would hand a shard to and fro.
type plan struct {
	mine, newest version
	since        time.Time  // when mine came
	rows         []*PlanRow // by shard
	lost         []uint64   // see Plan.Lost
}

// version orders plans.
type version struct{ view, number uint64 }

func (v version) less(o version) bool {
	return v.view < o.view || v.view == o.view && v.number < o.number
}

func (v version) max(o version) version {
	if v.less(o) {
		return o
	}
	return v
}

// change is a change of the configuration that was proposed and is not applied.
type change struct {
	proposed bool
	member   uint64   // whom it is about
	voters   []uint64 // as they will be

	pause time.Time // before it is proposed: until when commands are kept out of the log
}

// planned takes a plan over and has the groups that are led here walk to it.
func (m *Machine) planned(in Plan) error {
	v := version{in.View, in.Number}
	if v.less(m.plan.mine) {
		return nil
	}
	for _, row := range in.Rows {
		if int(row.Shard) >= m.cfg.Shards {
			return ErrShard
		}
		if !validMembers(sorted(row.Members)) || row.Primary != 0 && !slices.Contains(row.Members, row.Primary) {
			return ErrMember
		}
	}
	if m.plan.mine.less(v) {
		m.plan.since = m.now
	}
	m.plan.mine, m.plan.newest, m.plan.lost = v, m.plan.newest.max(v), slices.Clone(in.Lost)
	for _, row := range in.Rows {
		m.plan.rows[row.Shard] = &PlanRow{Shard: row.Shard, Members: sorted(row.Members), Primary: row.Primary}
		if g := m.groups[row.Shard]; g != nil && g.rn != nil && g.leads() {
			m.touch(g)
		}
	}
	return nil
}

// wish is the plan's row for the group, or nil.
func (g *group) wish() *PlanRow {
	p := &g.m.plan
	if p.mine.less(p.newest) {
		return nil
	}
	return p.rows[g.shard]
}

// fulfilled tells whether the configuration is as planned.
func (g *group) fulfilled() bool {
	w := g.wish()
	return w == nil || len(g.conf.learners) == 0 && slices.Equal(g.conf.voters, w.Members) &&
		(w.Primary == 0 || w.Primary == g.m.cfg.Self)
}

// busy tells whether the group has to be looked at again with each answer.
func (g *group) busy() bool {
	return g.handover.to != 0 || len(g.untold) > 0 || len(g.outs) > 0 || !g.fulfilled() || g.yields()
}

// reform takes the next step towards the plan, one replica at a time: add the
// learners, promote each once it has caught up, then take one away that is not
// wanted. So the group never has fewer data holders than it had. See also lostVoter.
func (g *group) reform() {
	g.tellRemoved()
	if !g.established || g.released || g.change.proposed || g.handover.to != 0 || g.fulfilled() {
		return
	}
	if !g.m.now.Before(g.leaseEnd()) {
		return
	}
	if typ, id := g.nextChange(); id != 0 {
		g.propose(typ, id)
	}
}

func (g *group) nextChange() (raftpb.ConfChangeType, uint64) {
	w := g.wish()
	for _, id := range g.conf.learners {
		if !slices.Contains(w.Members, id) {
			return raftpb.ConfChangeRemoveNode, id
		}
		if !g.caughtUp(id, g.m.cfg.Timing.Patience) {
			continue
		}
		if lost := g.lostVoter(); lost != 0 && g.prepare(minus(g.conf.voters, []uint64{lost})) {
			return raftpb.ConfChangeRemoveNode, lost
		}
		if g.prepare(with(g.conf.voters, id)) {
			return raftpb.ConfChangeAddNode, id
		}
	}
	missing := minus(w.Members, g.conf.voters)
	for _, id := range minus(g.conf.voters, w.Members) {
		if id != g.m.cfg.Self && (len(missing) == 0 || g.replaced(id)) && g.prepare(minus(g.conf.voters, []uint64{id})) {
			return raftpb.ConfChangeRemoveNode, id
		}
	}
	return g.learn(minus(missing, g.conf.learners))
}

// replaced tells whether a voter that is not wanted goes while other members are still being filled.
// It is silent, the group has enough voters without it, and it raises their majority.
func (g *group) replaced(id uint64) bool {
	n := len(g.conf.voters)
	return !g.answers(id, true) && n > len(g.wish().Members) && n%2 == 0
}

// lostVoter returns a voter that goes before a learner is promoted, or 0. One voter more than an odd
// number raises the majority, which would then need the new one: two sound voters of four.
// One that is only away goes afterwards, since the group may yet need it.
func (g *group) lostVoter() uint64 {
	if len(g.conf.voters)%2 == 0 {
		return 0
	}
	for _, id := range minus(g.conf.voters, g.wish().Members) {
		if slices.Contains(g.m.plan.lost, id) && id != g.m.cfg.Self && !g.answers(id, true) {
			return id
		}
	}
	return 0
}

// learn is the step that makes the first of these a learner. The others follow at once:
// one that is slow holds nobody up.
func (g *group) learn(ids []uint64) (raftpb.ConfChangeType, uint64) {
	switch {
	case len(ids) == 0:
		return 0, 0
	case slices.Contains(g.removed, ids[0]) && !g.m.without.renewFirst:
		g.renewal = max(g.renewal, g.term)
		return 0, 0
	}
	return raftpb.ConfChangeAddLearnerNode, ids[0]
}

// with and minus are sets as growing lists.
func with(set []uint64, id uint64) []uint64 {
	return slices.Compact(sorted(append(slices.Clone(set), id)))
}

func minus(set, less []uint64) []uint64 {
	return slices.DeleteFunc(slices.Clone(set), func(id uint64) bool { return slices.Contains(less, id) })
}

// catchUp is how many entries a member may lack and still count as caught up, however slow it is.
const catchUp = 64

// caughtUp tells whether a member has about the whole log: all but a few entries, or all that
// there was a short time ago. Under a heavy load many entries are on their way at all times.
func (g *group) caughtUp(id uint64, within time.Duration) bool {
	mem := g.member(id)
	return mem != nil && mem.match >= g.conf.index && (mem.match+catchUp >= g.last || g.m.now.Sub(mem.had) < within)
}

// prepare tells whether the group can change to these voters now: a majority of them answers
// and has what is committed. Members that are far away never have the last of a steady load, so
// it pauses new commands for them now and then.
func (g *group) prepare(voters []uint64) (ready bool) {
	if !g.mostAnswer(voters) {
		return false
	}
	has, t := g.quorumIndex(voters), g.m.cfg.Timing
	behind := slices.DeleteFunc(slices.Clone(voters), func(id uint64) bool { return g.caughtUp(id, t.Release) })
	near := has+catchUp >= g.commit || 2*len(behind) < len(voters)
	if has < g.commit && near && g.m.now.Sub(g.change.pause) >= t.Patience {
		g.change.pause = g.m.now.Add(t.Release)
	}
	return has >= g.commit
}

// mostAnswer tells whether a majority of the next voters answers.
func (g *group) mostAnswer(voters []uint64) bool {
	answering, trusted := 0, g.wish().Members
	if len(trusted) < len(voters) && len(voters) < len(g.conf.voters) {
		trusted = nil // a plan may keep the place of one that is gone: it has a majority only as a whole
	}
	for _, id := range voters {
		if id == g.m.cfg.Self || g.answers(id, slices.Contains(trusted, id)) {
			answering++
		}
	}
	return answering > len(voters)/2
}

// answers tells whether a member was heard lately. One that is not trusted may have
// gone for good just before the plan: it must have been heard since.
func (g *group) answers(id uint64, trusted bool) bool {
	mem, t := g.member(id), g.m.cfg.Timing
	if mem == nil || g.m.now.Sub(mem.heardAt) >= t.Lease {
		return false
	}
	return trusted || mem.heardAt.Sub(g.m.plan.since) >= t.Beat
}

// propose puts a change of one member into the log.
func (g *group) propose(typ raftpb.ConfChangeType, id uint64) {
	next := g.conf.voters
	switch typ {
	case raftpb.ConfChangeAddNode:
		next = with(next, id)
	case raftpb.ConfChangeRemoveNode:
		next = minus(next, []uint64{id})
	}
	cc := &raftpb.ConfChangeV2{Changes: []*raftpb.ConfChangeSingle{{Type: typ.Enum(), NodeId: new(id)}}}
	if g.rn.ProposeConfChange(cc) == nil {
		g.change = change{proposed: true, member: id, voters: next}
		g.m.touch(g)
	}
}

// reconfigured is called when a change was applied.
func (g *group) reconfigured() {
	if !g.leads() {
		return
	}
	g.change = change{}
	for _, mem := range g.members {
		if !g.conf.has(mem.id) {
			g.removed = append(g.removed, mem.id)
			g.untold = append(g.untold, mem.id)
			g.endSnapshot(mem.id)
			g.spreadRemoval()
		}
	}
	g.enroll()
	g.beat()
	if due := g.m.now.Add(g.m.cfg.Timing.Lease); g.due.After(due) {
		g.postpone(due) // the lease of an only voter had no end
	}
	g.m.touch(g)
}
