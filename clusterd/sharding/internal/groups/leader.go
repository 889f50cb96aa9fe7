package groups

import (
	"slices"
	"time"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
	"go.etcd.io/raft/v3/tracker"
)

// leaderState is what a replica knows while it leads its group.
type leaderState struct {
	since   int64    // stamp at which this term's lead began
	own     uint64   // index of the first entry of this term, 0 until it is appended
	members []member // of the configuration, by id
	// established: all that was committed before this term is applied here, and a
	// quorum has answered once.
	established bool
	// released: this term's lease was given up for good.
	released bool

	openBytes  int        // of the commands not yet applied
	fresh      []proposal // proposed, not yet seen in the log
	unsent     []*raftpb.Entry
	flying     []proposal // in the log, not yet applied
	waiting    []proposal // applied, Quorum not yet acknowledged
	waitingAll []proposal // applied, not yet everywhere

	change   change
	handover handover
	// renewal, if not 0, is a term above which this node has to begin one: a member has
	// to recover, or returns.
	renewal uint64
	// removed are members that left in this term: their late answers would be
	// taken for those of a new replica, so they return only in another term.
	removed []uint64
	// afterRemoval is an entry that was appended when the last of them was known to be removed.
	afterRemoval uint64
}

// member is another replica, or this one, as its leader sees it.
type member struct {
	id      uint64
	learner bool
	peer    *peer // nil for this node
	match   uint64
	lacks   time.Time // since when it lacks entries and got none; zero: it has all
	state   tracker.StateType
	stamp   int64         // newest own stamp that it answered in this term
	heardAt time.Time     // when that answer came
	trip    time.Duration // from that stamp to its answer
	lost    bool          // it has forgotten what it confirmed in this term
	asked   bool          // it may have lost messages, and is to answer the next one
	untold  bool          // it was not told that all of the log is committed

	// A round ends when the member has the log as it was when the round began (Ongaro's
	// dissertation, section 4.2.1).
	goal  uint64    // the last index of the log
	round time.Time // when this round began
	had   time.Time // when the round before began: it has all that there was then

	sent      int64  // the stamp at which it was last sent entries,
	sentAfter uint64 // and the index that they follow
}

// level tells whether the library has nothing to send to the member.
func (mem *member) level(g *group) bool {
	return mem.match == g.last && mem.state == tracker.StateReplicate
}

type proposal struct {
	id, index uint64
	level     Level
	size      int
}

func (g *group) member(id uint64) *member {
	for i := range g.members {
		if g.members[i].id == id {
			return &g.members[i]
		}
	}
	return nil
}

// win begins a term of leadership.
func (g *group) win() {
	g.leaderState = leaderState{since: g.m.stamp()}
	at, _ := slices.BinarySearchFunc(g.m.led, g, byShard)
	g.m.led = slices.Insert(g.m.led, at, g)
	g.observe()
	g.beat()
	g.postpone(g.m.now.Add(g.m.cfg.Timing.Lease))
}

// lose ends it: what was open has an unknown outcome.
func (g *group) lose() {
	at, found := slices.BinarySearchFunc(g.m.led, g, byShard)
	if !found {
		return
	}
	g.m.led = slices.Delete(g.m.led, at, at+1)
	for _, list := range [][]proposal{g.waitingAll, g.waiting, g.flying, g.fresh} {
		for _, p := range list {
			if p.level != 0 {
				g.ack(p, Unknown)
			}
		}
	}
	g.endSnapshots()
	g.review()
	wait := g.m.cfg.Timing.Spread // its log is the newest, if no other leader is heard by then
	if g.released {
		wait = g.patience()
	}
	g.leaderState = leaderState{}
	g.postpone(g.m.now.Add(wait))
}

// observe takes over what the library knows of each member.
func (g *group) observe() {
	if len(g.members) != len(g.conf.voters)+len(g.conf.learners) {
		g.enroll()
	}
	i := 0
	g.rn.WithProgress(func(id uint64, typ raft.ProgressType, pr tracker.Progress) {
		if i < len(g.members) && g.members[i].id == id {
			mem := &g.members[i]
			match := pr.Match
			if mem.lost {
				match = 0
			}
			mem.progress(match, g.last, g.m.now)
			mem.state = pr.State
			mem.learner = typ == raft.ProgressTypeLearner
			i++
		}
	})
}

// enroll makes the list of members anew from the configuration.
func (g *group) enroll() {
	old := g.members
	g.members = make([]member, 0, len(g.conf.voters)+len(g.conf.learners))
	for _, id := range sorted(append(slices.Clone(g.conf.voters), g.conf.learners...)) {
		mem := member{id: id, learner: g.conf.learns(id)}
		if i := slices.IndexFunc(old, func(o member) bool { return o.id == id }); i >= 0 {
			mem.stamp, mem.heardAt, mem.trip, mem.lost, mem.asked = old[i].stamp, old[i].heardAt, old[i].trip, old[i].lost, old[i].asked
		}
		if id != g.m.cfg.Self {
			mem.peer, _ = g.m.peer(id) // a member beyond Limits.Peers is not reached
		}
		g.members = append(g.members, mem)
	}
}

// govern is what a leader does whenever something has happened.
func (g *group) govern() {
	g.observe()
	if !g.established && g.own != 0 && g.applied >= g.own && g.m.now.Before(g.leaseEnd()) {
		g.established = true
	}
	g.settle()
	g.reform()
	g.proceed()
	g.resend()
}

// quorumIndex is the highest index that a majority of voters has durably.
func (g *group) quorumIndex(voters []uint64) uint64 {
	var buf [16]uint64
	matches := buf[:0]
	for _, id := range voters {
		match := uint64(0)
		if mem := g.member(id); mem != nil {
			match = mem.match
		}
		matches = append(matches, match)
	}
	slices.Sort(matches)
	return matches[len(matches)-(len(matches)/2+1)]
}

// Lag is how many entries of a log that is led here the copy furthest behind lacks: the most
// of any group.
func (m *Machine) Lag() (most uint64) {
	for _, g := range m.led {
		most = max(most, g.last-g.everywhere())
	}
	return most
}

// everywhere is the highest index that every voter has.
func (g *group) everywhere() uint64 {
	least := g.last
	for _, mem := range g.members {
		if !mem.learner {
			least = min(least, mem.match)
		}
	}
	return least
}

// settled is the index up to which Quorum proposals may be acknowledged once they are
// applied: a majority of the data holders of the present configuration has them. While
// it is being changed, a majority of the next one must have them too: the Raft library
// judges by the present one until it has applied the change.
func (g *group) settled() uint64 {
	index := g.quorumIndex(g.conf.voters)
	if g.change.proposed && !g.m.without.jointAck {
		index = min(index, g.quorumIndex(g.change.voters))
	}
	return index
}

// open is how many proposals are neither acknowledged nor, at Async, applied.
func (g *group) open() int {
	return len(g.fresh) + len(g.flying) + len(g.waiting) + len(g.waitingAll)
}

// settle acknowledges what has reached its level, under the lease alone.
func (g *group) settle() {
	yields := len(g.flying) > 0 && g.yields()
	if len(g.waiting) == 0 && len(g.waitingAll) == 0 && !yields {
		return
	}
	if !g.m.now.Before(g.leaseEnd()) {
		return
	}
	index := g.settled()
	if yields {
		g.settleAhead(index)
	}
	index = min(index, g.applied)
	for len(g.waiting) > 0 && g.waiting[0].index <= index {
		g.ack(g.waiting[0], Done)
		g.waiting = g.waiting[1:]
	}
	index = min(index, g.everywhere())
	for len(g.waitingAll) > 0 && g.waitingAll[0].index <= index {
		g.ack(g.waitingAll[0], Done)
		g.waitingAll = g.waitingAll[1:]
	}
}

// settleAhead acknowledges what the others have stored and this node will not apply while
// it leads, since its own disk refuses it.
func (g *group) settleAhead(index uint64) {
	for i := range g.flying {
		if p := &g.flying[i]; p.level == Quorum && p.index <= index {
			g.ack(*p, Done)
			p.level = 0
		}
	}
}

// abandon gives up waiting for a voter that is away.
func (m *Machine) abandon(in Abandon) error {
	g, err := m.group(in.Shard)
	away := func(mem member) bool {
		return !mem.learner && !mem.lacks.IsZero() && m.now.Sub(mem.lacks) >= m.cfg.Timing.Lease
	}
	if err != nil || !slices.ContainsFunc(g.members, away) {
		return err
	}
	for _, p := range g.waitingAll {
		g.ack(p, Unknown)
	}
	g.waitingAll = nil
	m.touch(g)
	return nil
}

func (g *group) ack(p proposal, r Result) {
	a := Ack{Shard: g.shard, ID: p.id, Result: r}
	if p.index != 0 {
		a.Index, a.Term = p.index, g.term
	}
	g.m.out.Acks = append(g.m.out.Acks, a)
}

// propose appends a command.
func (m *Machine) propose(in Propose) error {
	g, err := m.group(in.Shard)
	if err != nil {
		return err
	}
	l := m.cfg.Limits
	switch {
	case len(in.Data) == 0 || len(in.Data) > l.CommandBytes:
		return ErrTooLarge
	case in.Level < Async || in.Level > All:
		return ErrInput
	case !g.serves() || !m.now.Before(g.leaseEnd()):
		return ErrNotPrimary
	case g.handover.to != 0:
		return ErrMoving
	case in.Level == All && len(g.waitingAll) >= l.Open/2:
		return ErrFull // a lost member must not end what needs a majority only
	case g.open() >= l.Open || g.openBytes > 0 && g.openBytes+len(in.Data) > l.OpenBytes:
		return ErrFull
	}
	g.openBytes += len(in.Data)
	g.fresh = append(g.fresh, proposal{id: in.ID, level: in.Level, size: len(in.Data)})
	g.unsent = append(g.unsent, &raftpb.Entry{Data: in.Data})
	m.touch(g)
	return nil
}

// submit gives the library what was proposed since the last Ready, as one
// append: one message to each follower, however many commands there were. If
// it refuses, since leadership was lost meanwhile, lose ends the proposals.
func (g *group) submit() {
	if len(g.unsent) == 0 {
		return
	}
	if g.m.now.Before(g.change.pause) {
		g.postpone(g.change.pause)
		return
	}
	entries := g.unsent
	g.unsent = nil
	_ = g.rn.Step(&raftpb.Message{Type: raftpb.MsgProp.Enum(), From: new(g.m.cfg.Self), Entries: entries})
}

// appended sees the entries that the library has put into the log. Those of the
// own term that carry a command are the own proposals in their order, since
// nobody else's are forwarded here.
func (g *group) appended(entries []*raftpb.Entry) {
	if !g.leads() {
		return
	}
	for _, e := range entries {
		if e.GetTerm() != g.term {
			continue
		}
		if g.own == 0 {
			g.own = e.GetIndex()
		}
		switch {
		case e.GetType() != raftpb.EntryNormal:
			// A change of the configuration.
		case len(e.GetData()) == 0:
			if e.GetIndex() != g.own {
				g.change = change{} // the library put an empty entry in its place
			}
		default:
			p := g.fresh[0]
			g.fresh = g.fresh[1:]
			p.index = e.GetIndex()
			if p.level == Async {
				g.ack(p, Done)
				p.level = 0 // acknowledged; the Apply still wants its id
			}
			g.flying = append(g.flying, p)
		}
	}
}

// claim returns the proposal's id of an applied command that was made here in
// this term, and has it wait for its level.
func (g *group) claim(e *raftpb.Entry) uint64 {
	if len(g.flying) == 0 || g.flying[0].index != e.GetIndex() || e.GetTerm() != g.term || !g.leads() {
		return 0
	}
	p := g.flying[0]
	g.flying = g.flying[1:]
	g.openBytes -= p.size
	switch p.level {
	case Quorum:
		g.waiting = append(g.waiting, p)
	case All:
		g.waitingAll = append(g.waitingAll, p)
	}
	return p.id
}
