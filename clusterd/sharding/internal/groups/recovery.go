package groups

import (
	"maps"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"go.etcd.io/raft/v3/raftpb"

	"github.com/pando-go/pando/clusterd/sharding/internal/groupspb"
)

// A replica may have forgotten what it acknowledged and whom it voted for: its disk
// is a copy of what it was some time ago. It must recover first (Viewstamped
// Replication Revisited, section 4.3). Until then it neither votes nor stands, and
// answers no leader, so that nobody counts on it. It asks the others, and either of
// these will do:
//
//   - The answer of a leader that stood for election after it was first asked. Those
//     who elected it are a majority without this replica, so it has all that was
//     acknowledged. A leader that stood earlier begins a new term to be able to
//     answer. The new term also makes it forget what this replica had confirmed.
//   - If there is no leader, the answers of a majority of the other voters, or of all
//     of them if some have to recover themselves. Each promises to heed no earlier
//     term, so that nothing can be acknowledged behind the asker's back.
//
// Each acknowledged entry is in the log of one of those who answered. The newest
// position among these logs is the mark: until the replica's own log has reached it,
// the replica votes for nobody whose log has not.

// recovering is what a replica knows of its own recovery, and what it promised to
// others in theirs.
type recovering struct {
	lost       bool
	quietSince time.Time // when it began, or heard a leader last
	caller     uint64    // who spoke last of the group
	round      uint64    // the term that the others are to promise; 0: a leader is asked for
	replies    map[uint64]*groupspb.Recovered
	mark       position
	above      uint64 // it votes in later terms only

	// promised is the newest term that this replica has only since it promised it,
	// before the newest one until then.
	promised, before uint64
	owed             []*groupspb.Recovered // answers that wait until the promise is durable
	owedTo           []uint64
}

// position is where a log ends. Of two logs the one with the greater position has all
// that was committed in the other.
type position struct{ term, index uint64 }

func (p position) less(o position) bool {
	return p.term < o.term || p.term == o.term && p.index < o.index
}

// end is where the durable log ends.
func (g *group) end() position {
	term, err := g.st.Term(g.st.last())
	if err != nil {
		panic(err) // it is there
	}
	return position{term, g.st.last()}
}

// recoveryStep is by how much more than any term it has heard of a replica asks the
// others to promise. It may have voted for a candidate that nobody else has heard of,
// which may have stood in vain a few times.
const recoveryStep = 8

// forget has the replica recover.
func (g *group) forget() {
	if !g.lost {
		g.lost, g.quietSince, g.round, g.replies = true, g.m.now, 0, nil
		g.postpone(g.m.now)
	}
}

// forgotten tells whether a heartbeat speaks of entries that this replica confirmed
// to its leader and does not have.
func (g *group) forgotten(from uint64, l line) bool {
	return l.commit > g.last && l.term >= g.term && !g.leads() && g.m.recovers(from) && g.allRecover() && !g.m.without.recovery
}

// allRecover tells whether no voter is known to be of an earlier release, which answers
// no replica that has to recover: a majority without it may not be there.
func (g *group) allRecover() bool {
	for _, id := range g.conf.voters {
		if p, err := g.m.peer(id); err == nil && p.earlier {
			return false
		}
	}
	return true
}

// waits tells whether the replica has to recover before it heeds what a node says. One
// of an earlier release answers never, so the replica takes part as it would have there.
func (g *group) waits(from uint64) bool {
	if g.lost && !g.m.recovers(from) {
		g.recovered(position{}, 0, false)
	}
	g.caller = from
	return g.lost
}

// recovers tells whether a node answers replicas that have to recover.
func (m *Machine) recovers(id uint64) bool {
	p, err := m.peer(id)
	return err == nil && p.recovers
}

// recall asks, again and again.
func (g *group) recall() {
	t, self := g.m.cfg.Timing, g.m.cfg.Self
	g.due = g.m.now.Add(t.Beat)
	if g.round == 0 && g.m.now.Sub(g.quietSince) >= t.Patience && (g.conf.votes(self) || g.caller != 0) {
		g.round = g.term + recoveryStep
	}
	whom := slices.Concat(g.conf.voters, g.newest().GetVoters(), g.named())
	if g.caller != 0 {
		whom = append(whom, g.caller)
	}
	whom = minus(slices.Compact(sorted(whom)), []uint64{self})
	for _, id := range whom {
		g.post(id, &groupspb.Item{Recovery: &groupspb.Recovery{Boot: g.m.cfg.Boot, Now: g.term, Term: g.round, Blank: g.blank()}}, 0)
	}
	if g.round != 0 {
		g.weigh()
	}
}

// receiveRecovery answers a replica that has to recover.
func (g *group) receiveRecovery(from uint64, in *groupspb.Recovery) error {
	p, err := g.m.peer(from)
	if err != nil || in.Term >= 1<<62 || in.Now >= 1<<62 {
		return err
	}
	if p.lost != in.Boot {
		p.lost, p.lostAt = in.Boot, g.m.stamp()
	}
	switch {
	case !g.leads():
		g.promise(from, in)
	case !g.conf.has(from) && in.Blank:
		if g.established && g.m.now.Before(g.leaseEnd()) { // it is not missed
			g.post(from, &groupspb.Item{Recovered: &groupspb.Recovered{Boot: in.Boot, Term: g.term, Leads: true}}, 0)
		}
	case !g.conf.has(from):
		return g.receiveAsk(from, &groupspb.Ask{Term: in.Now})
	case g.stood <= p.lostAt || in.Now > g.term:
		g.renewal = max(g.renewal, in.Now, g.term)
		g.member(from).lost = true
		g.m.touch(g)
	case g.own != 0:
		g.post(from, &groupspb.Item{Recovered: &groupspb.Recovered{
			Boot: in.Boot, Term: g.term, Leads: true, LastTerm: g.term, Last: g.own,
		}}, 0)
	}
	return nil
}

// promise has the replica heed no term before the one that is asked for, unless it may
// have a leader: that one will answer.
func (g *group) promise(to uint64, in *groupspb.Recovery) {
	if in.Term == 0 || g.m.now.Before(g.guard) {
		return
	}
	if g.promised != g.term {
		g.before = g.term
	}
	if g.term < in.Term {
		g.raise(in.Term)
		g.promised = in.Term
	}
	if g.rn == nil {
		return
	}
	g.owed = append(g.owed, &groupspb.Recovered{Boot: in.Boot, Asked: in.Term, Promised: g.before < in.Term})
	g.owedTo = append(g.owedTo, to)
	g.m.touch(g)
}

// raise begins a later term, without a vote.
func (g *group) raise(term uint64) {
	self := g.m.cfg.Self
	g.step(&raftpb.Message{Type: raftpb.MsgVote.Enum(), From: new(self), To: new(self), Term: new(term)})
}

// answerRecoveries sends what is owed once all that the replica has written and may
// still confirm to an earlier leader is durable.
func (g *group) answerRecoveries() {
	for i, a := range g.owed {
		to := g.owedTo[i]
		g.m.building.waits = append(g.m.building.waits, wait{g: g, done: func() {
			if g.rn == nil || g.m.groups[g.shard] != g {
				return
			}
			end := g.end()
			a.Voters, a.Former = g.votersInLog()
			if end.less(g.mark) { // it answers for what it had, whose voters it does not know
				end, a.Voters, a.Former = g.mark, nil, nil
			}
			a.Term, a.LastTerm, a.Last, a.Lost = g.term, end.term, end.index, g.lost
			g.post(to, &groupspb.Item{Recovered: a}, 0)
		}})
	}
	g.owed, g.owedTo = nil, nil
}

// Voters are those of the newest configuration that is stored, and those of the newest that is
// known to be committed. Until a change is committed, the voters before it may go on without it.
func (s Stored) Voters() (newest, committed []uint64) {
	newest, committed = s.Snapshot.Voters, s.Snapshot.Voters
	for _, e := range s.Entries {
		if e.Kind == Change && e.Index > s.Snapshot.Index {
			if newest = votersAfter(newest, toRaft(e)); e.Index <= s.Commit {
				committed = newest
			}
		}
	}
	return newest, committed
}

// votersInLog are those of the newest configuration in the log and, if that is not
// applied, of the one before: one change at a time is made, so that one is committed.
func (g *group) votersInLog() (newest, former []uint64) {
	newest = g.conf.voters
	for _, e := range g.st.log {
		if e.GetIndex() > g.conf.index && e.GetType() == raftpb.EntryConfChangeV2 {
			newest, former = votersAfter(newest, e), newest
		}
	}
	return newest, former
}

// votersAfter is what a change of the configuration makes of the voters.
func votersAfter(voters []uint64, e *raftpb.Entry) []uint64 {
	var cc raftpb.ConfChangeV2
	if err := proto.Unmarshal(e.GetData(), &cc); err != nil {
		return voters // it stops the replica when it is applied
	}
	for _, c := range cc.GetChanges() {
		switch c.GetType() {
		case raftpb.ConfChangeAddNode:
			voters = with(voters, c.GetNodeId())
		case raftpb.ConfChangeRemoveNode:
			voters = minus(voters, []uint64{c.GetNodeId()})
		}
	}
	return voters
}

// receiveRecovered takes an answer.
func (g *group) receiveRecovered(from uint64, in *groupspb.Recovered) error {
	if !g.lost || in.Boot != g.m.cfg.Boot || in.Term >= 1<<62 {
		return nil
	}
	end := position{in.LastTerm, in.Last}
	switch {
	case in.Leads && in.Last == 0:
		g.recovered(end, 0, false) // it was no member
	case in.Leads && in.Term >= g.term:
		g.step(&raftpb.Message{ // so that no earlier leader is heeded
			Type: raftpb.MsgHeartbeat.Enum(), From: new(from), To: new(g.m.cfg.Self), Term: new(in.Term), Commit: new(uint64(0)),
		})
		g.recovered(end, in.Term, false)
	case in.Leads || g.round == 0 || in.Asked != g.round:
	case !in.Promised:
		g.round, g.replies = max(g.round, in.Term)+recoveryStep, nil
		g.postpone(g.m.now)
	default:
		if g.replies == nil {
			g.replies = map[uint64]*groupspb.Recovered{}
		}
		g.replies[from] = in
		g.weigh()
	}
	return nil
}

// newest is the answer with the newest log, or this replica's own; a mark is no log. Of equal
// logs it is that of a node that knows the newest configuration to be committed.
func (g *group) newest() *groupspb.Recovered {
	end := g.end()
	best := &groupspb.Recovered{LastTerm: end.term, Last: end.index}
	best.Voters, best.Former = g.votersInLog()
	for _, id := range slices.Sorted(maps.Keys(g.replies)) {
		a := g.replies[id]
		has, gets := position{best.LastTerm, best.Last}, position{a.LastTerm, a.Last}
		if len(a.Voters) > 0 && (has.less(gets) || has == gets && len(a.Former) < len(best.Former)) {
			best = a
		}
	}
	return best
}

// named are all that may know more of the group: the members that the newest plan names,
// those that were about to become voters, and the nodes that talked with this one.
func (g *group) named() []uint64 {
	ids := slices.Clone(g.conf.learners)
	if w := g.wish(); w != nil {
		ids = append(ids, w.Members...)
	}
	for _, p := range g.m.peers {
		ids = append(ids, p.id)
	}
	return slices.Compact(sorted(ids))
}

// alone tells whether nobody knows of another member than this one, which was the only
// one: what it let into the group since then would be known to that one alone.
func (g *group) alone() bool {
	for _, id := range g.named() {
		if id != g.m.cfg.Self && g.replies[id] == nil {
			return false
		}
	}
	return g.m.now.Sub(g.quietSince) >= 4*g.m.cfg.Timing.Patience
}

// weigh ends the recovery if those who answered know all that was acknowledged. Who
// the voters are is what the newest log says: no later configuration was ever in force
// without one of them.
func (g *group) weigh() {
	newest := g.newest()
	if !slices.Contains(slices.Concat(newest.Voters, newest.Former), g.m.cfg.Self) {
		return // it is no voter any more: a leader will fill or release it
	}
	enough, copies := g.answered(newest.Voters)
	if len(newest.Former) > 0 && !g.left(newest) {
		also, more := g.answered(newest.Former)
		enough, copies = enough && also, copies || more
	}
	if !enough || slices.Equal(newest.Voters, []uint64{g.m.cfg.Self}) && !g.alone() {
		return
	}
	mark := position{}
	for _, id := range slices.Concat(newest.Voters, newest.Former) {
		if end := (position{g.replies[id].GetLastTerm(), g.replies[id].GetLast()}); mark.less(end) {
			mark = end
		}
	}
	g.raise(max(g.term, g.round))
	g.recovered(mark, g.round, copies)
}

// left tells whether a voter that the newest configuration leaves out has destroyed its
// replica. It was told to only once that configuration was committed, so that the one
// before it counts no more.
func (g *group) left(newest *groupspb.Recovered) bool {
	return slices.ContainsFunc(minus(newest.Former, newest.Voters), func(id uint64) bool {
		a := g.replies[id]
		return a != nil && a.Last == 0 && !a.Lost
	})
}

// answered tells whether enough of the other voters answered: a majority of them, or, if too
// many are copies too, all. One that has nothing may have been a member and destroyed
// what it had.
func (g *group) answered(voters []uint64) (enough, copies bool) {
	others, heard, whole := minus(voters, []uint64{g.m.cfg.Self}), 0, 0
	for _, id := range others {
		if a := g.replies[id]; a != nil && a.Last > 0 {
			heard++
			if !a.Lost {
				whole++
			}
		}
	}
	copies = whole <= len(others)/2
	return !copies || heard == len(others), copies
}

// recovered lets the replica take part again.
func (g *group) recovered(mark position, above uint64, copies bool) {
	if g.rn == nil {
		return
	}
	g.lost, g.replies, g.mark, g.above = false, nil, mark, above
	g.m.out.Recoveries = append(g.m.out.Recoveries, Recovery{Shard: g.shard, Copies: copies})
	g.postpone(g.m.now.Add(g.patience()))
	g.m.touch(g)
}

// complete tells whether the log has all that this replica may have forgotten.
func (g *group) complete() bool {
	if g.mark != (position{}) && !g.end().less(g.mark) {
		g.mark = position{}
	}
	return !g.lost && g.mark == position{}
}

// Recovering is how many replicas of this node have to recover, or to be filled with
// what they had forgotten. Once it is 0 the storage is no copy any more: see
// [Config.Copied].
func (m *Machine) Recovering() int {
	n := 0
	for _, g := range m.groups {
		if g != nil && g.rn != nil && !g.complete() {
			n++
		}
	}
	return n
}
