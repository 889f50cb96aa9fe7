package replica

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/pando-go/pando/clusterd/ring/internal/ringpb"
	"github.com/pando-go/pando/clusterd/slots"
)

// How far a store is with a range, in Table.States.
const (
	noCopy = iota
	notFilled
	isFilled
	isOut // its disk is
)

// What a copy has accepted for the next phase of a range, in Table.Proposals.
const (
	noProposal = iota
	namesOthers
	namesReceiver
)

// tellTable tells the leader, and one other member, how far this store is.
func (m *Machine) tellTable() {
	if len(m.view.Members) == 0 {
		return
	}
	next := m.view.Members[m.rounds%len(m.view.Members)].Store
	if next != m.view.leader() {
		m.sendTable(next, false)
	}
	m.tellLeader()
}

// tellLeader also tells the stores whose nodes wait to stop: their turn would come too seldom.
func (m *Machine) tellLeader() {
	m.tableDue, m.told = false, m.now
	for _, n := range m.view.Members {
		if n.Store == m.view.leader() || n.Ending {
			m.sendTable(n.Store, false)
		}
	}
}

func (m *Machine) sendTable(to string, answer bool) {
	n := len(m.ranges)
	t := &ringpb.Table{
		Phases: make([]uint64, n), States: make([]byte, n), Proposals: make([]byte, n),
		Answer: answer, View: m.view.Number, Ending: m.stopping,
	}
	for i, r := range m.ranges {
		t.Phases[i] = r.phase()
		if next := r.state.Proposal; slices.Contains(next.GetStores(), to) {
			t.Proposals[i] = namesReceiver
		} else if next != nil {
			t.Proposals[i] = namesOthers
		}
		switch {
		case !m.isCopy(r):
		case m.diskOut():
			t.States[i] = isOut
		case m.needsFill(r):
			t.States[i] = notFilled
		default:
			t.States[i] = isFilled
		}
	}
	m.post(&ringpb.Packet{To: to}, &ringpb.Packet_Table{Table: t})
}

// hearTable tells another store what it does not know yet, and asks for what it knows.
func (m *Machine) hearTable(p *ringpb.Packet, t *ringpb.Table) error {
	if len(t.Phases) != len(m.ranges) || len(t.States) != len(m.ranges) || len(t.Proposals) != len(m.ranges) {
		return ErrMalformed
	}
	m.heard[p.From] = stillFilled(m.heard[p.From], t)
	if m.lead.tables != nil {
		m.lead.tables[p.From] = t
	}
	behind := false
	for i, r := range m.ranges {
		behind = behind || t.Phases[i] > r.phase()
		if t.Phases[i] < r.phase() {
			m.send(p.From, r, &ringpb.Packet_Copies{Copies: r.state.Copies})
		}
	}
	if behind && !t.Answer {
		m.sendTable(p.From, true)
	}
	return nil
}

// stillFilled returns a table in which a copy whose disk is out counts as filled if it was so before,
// in the same phase. It needs no source, and nobody replaces it: there is nothing to wait for.
func stillFilled(before, t *ringpb.Table) *ringpb.Table {
	t = &ringpb.Table{Phases: t.Phases, States: slices.Clone(t.States), Proposals: t.Proposals, View: t.View, Ending: t.Ending}
	for i, was := range before.GetStates() {
		if was == isFilled && t.States[i] == isOut && t.Phases[i] == before.Phases[i] {
			t.States[i] = isFilled
		}
	}
	return t
}

// watchStores notes since when stores of ranges are no members.
func (m *Machine) watchStores() {
	gone := map[string]time.Time{}
	note := func(stores []string) {
		for _, s := range stores {
			if m.isAway(s) {
				gone[s] = cmp.Or(m.gone[s], m.now)
			}
		}
	}
	for _, r := range m.ranges {
		note(r.copies())
		note(r.state.Copies.Before)
	}
	m.gone = gone
	maps.DeleteFunc(m.heard, func(s string, _ *ringpb.Table) bool {
		_, member := m.members[s]
		return !member && gone[s].IsZero()
	})
}

// Volatile names the store of a process that keeps its data in memory. When another
// process runs at the address, the store is lost for good.
func Volatile(address, id string) string { return id + "@" + address }

// InMemory reports whether a name is that of a store in memory.
func InMemory(store string) bool { return addressOf(store) != "" }

// addressOf returns the address of a store in memory, else "".
func addressOf(store string) string {
	_, address, _ := strings.Cut(store, "@")
	return address
}

// lost reports whether nobody will ever see a store again.
func (m *Machine) lost(store string) bool {
	_, member := m.members[store]
	return !member && InMemory(store) && slices.ContainsFunc(m.view.Members, func(n Member) bool { return n.Address == addressOf(store) })
}

// quorum returns the stores that are not lost, and how many of them stand for all: a majority of all,
// or as many as there are. A majority of those that are left could miss the last one of another majority.
func (m *Machine) quorum(stores []string) (alive []string, need int) {
	alive = slices.DeleteFunc(slices.Clone(stores), m.lost)
	return alive, min(majority(len(stores)), len(alive))
}

// maxMoves bounds how many ranges get other copies at a time.
const maxMoves = 64

// leaderTimeout is how long a leader waits for the tables of a view, and for the end of a round.
const leaderTimeout = 2 * time.Second

// plan has the leader give ranges other copies: where a store has come, goes, or is away
// for long. A range changes one copy at a time, so that the others go on serving. A member that does
// not send its table in time counts as unreachable: a broken link need not cost it its membership.
func (m *Machine) plan() {
	if m.view.leader() != m.cfg.Self || len(m.lead.tables) < len(m.view.Members) && m.now.Sub(m.lead.since) < leaderTimeout {
		return
	}
	target, moving := m.target(), 0
	for _, r := range m.byUrgency() {
		i := r.id
		if pr := m.lead.rounds[i]; pr != nil {
			if m.now.Sub(pr.begun) < leaderTimeout {
				moving++
				m.askCopies(r, pr)
				continue
			}
			delete(m.lead.rounds, i)
		}
		next := m.nextCopies(r, target[i])
		if next == nil && m.undecided(r) {
			next = r.copies() // the round ends what was begun: a node that stops waits for that
		}
		switch able, ready := m.deciders(r); {
		case !m.enough(r, able): // others do not wait for it
		case !ready:
			moving++
		case next != nil && moving < m.cfg.moves:
			moving++
			m.propose(r, next)
		}
	}
	m.lead.moving = moving > 0
}

// undecided reports whether a copy has told the leader that it has accepted the next copies of a range.
func (m *Machine) undecided(r *keyRange) bool {
	return slices.ContainsFunc(r.copies(), func(c string) bool {
		t := m.lead.tables[c]
		return t != nil && t.Phases[r.id] == r.phase() && t.Proposals[r.id] != noProposal
	})
}

// byUrgency returns the ranges, first those that a store waits to be rid of, and those whose majority
// needs a store that stops: either has little time.
func (m *Machine) byUrgency() []*keyRange {
	var first, later []*keyRange
	for _, r := range m.ranges {
		ending := 0
		for _, c := range r.copies() {
			if m.members[c].Ending {
				ending++
			}
		}
		if m.shrinks(r.copies()) || 2*ending >= len(r.copies()) {
			first = append(first, r)
		} else {
			later = append(later, r)
		}
	}
	return append(first, later...)
}

// shrinks reports whether one of the stores leaves.
func (m *Machine) shrinks(stores []string) bool {
	return slices.ContainsFunc(stores, func(s string) bool { return m.members[s].Leaving })
}

// deciders returns the copies of a range that can decide who the next ones are, or will soon, and
// whether these are all filled.
func (m *Machine) deciders(r *keyRange) (able map[string]bool, ready bool) {
	able, ready = map[string]bool{}, true
	for _, c := range r.copies() {
		t := m.lead.tables[c]
		if t == nil || !m.members[c].Reachable || t.States[r.id] == isOut {
			continue
		}
		able[c] = true
		ready = ready && t.Phases[r.id] == r.phase() && t.States[r.id] == isFilled
	}
	return able, ready
}

// target is where the ranges should be in the end.
func (m *Machine) target() [][]slots.Node {
	current := make([][]slots.Node, len(m.ranges))
	var members []slots.Member
	known := map[string]bool{}
	add := func(store, zone string) {
		if !known[store] {
			known[store] = true
			if m.cfg.off.zones {
				zone = ""
			}
			members = append(members, slots.Member{Node: slots.Node(store), Zone: zone})
		}
	}
	for _, n := range m.view.Members {
		if !n.Leaving {
			add(n.Store, n.Zone)
		}
	}
	for i, r := range m.ranges {
		for _, s := range r.copies() {
			current[i] = append(current[i], slots.Node(s))
			if m.expected(s) {
				add(s, m.zoneOf(r, s))
			}
		}
	}
	if len(members) == 0 {
		return current
	}
	if m.lead.target == nil || !slices.Equal(members, m.lead.among) {
		m.lead.among, m.lead.target = members, slots.Planner{Copies: m.cfg.Copies}.Plan(current, members)
	}
	return m.lead.target
}

// expected reports whether a store that is no member may come back soon, and nobody else who has
// copies waits for that to go, too.
func (m *Machine) expected(store string) bool {
	if _, member := m.members[store]; member || m.lost(store) {
		return false
	}
	waits := slices.ContainsFunc(m.view.Members, func(n Member) bool { return n.Ending })
	return m.now.Sub(m.gone[store]) < m.cfg.Away && !waits || m.cfg.off.replace
}

// nextCopies returns the next copies of a range, nil if it stays as it is. The leader has to hear a quorum
// of them: the others may have crashed, and nobody could replace them any more.
func (m *Machine) nextCopies(r *keyRange, target []slots.Node) []string {
	next := m.towards(r, target)
	if alive, need := m.quorum(next); len(slices.DeleteFunc(alive, m.silent)) < need {
		return nil
	}
	return next
}

// towards returns the next copies of a range on its way to a target, nil if it is there. It
// replaces copies before it adds further ones: those that go may have little time. A copy that is
// away goes only when another one takes its place, but then before any sound one. A store that is
// away or about to stop gets only the place of another such one: two of them in a range may leave
// it without a quorum. One about to stop gets none while another store is free: it may have gone already.
func (m *Machine) towards(r *keyRange, target []slots.Node) []string {
	isTarget := func(s string) bool { return slices.Contains(target, slots.Node(s)) }
	if len(target) == len(r.copies()) && !slices.ContainsFunc(r.copies(), func(s string) bool { return !isTarget(s) }) {
		return nil
	}
	next := slices.Clone(r.copies())
	added := ""
	for _, s := range target {
		if s := string(s); !slices.Contains(next, s) && (added == "" || m.stays(s) && !m.stays(added)) {
			added = s
		}
	}
	if added != "" {
		next = append(next, added)
	}
	out := m.dispensable(next, isTarget, added != "")
	if away := slices.IndexFunc(next, m.isAway); away >= 0 && out >= 0 && m.stays(added) && m.stays(next[out]) {
		out = away // else the range would depend on the new store for its quorum
	}
	if free := m.freeFor(r); free != "" && m.members[added].Ending {
		if out >= 0 && !m.stays(next[out]) {
			added, next[len(next)-1] = free, free
		} else if len(r.copies()) < m.cfg.Copies && m.stays(free) {
			return append(slices.Clone(r.copies()), free) // copies that stop wait for that, and the added one may wait for them
		}
	}
	switch {
	case out >= 0 && (added == "" || m.stays(added) || !m.stays(next[out])):
		return slices.Delete(next, out, out+1)
	case m.stays(added):
		return next
	}
	return nil
}

// freeFor returns a member that could be another copy of a range, since its node does not stop, or "".
func (m *Machine) freeFor(r *keyRange) string {
	for k := range m.view.Members { // each range begins with another one
		if n := m.view.Members[(r.id+k)%len(m.view.Members)]; !n.Ending && !slices.Contains(r.copies(), n.Store) {
			return n.Store
		}
	}
	return ""
}

// isAway reports whether a store is no member.
func (m *Machine) isAway(store string) bool {
	_, member := m.members[store]
	return !member
}

// silent reports whether the leader does not reach a store, or lacks its table.
func (m *Machine) silent(store string) bool { return !m.reaches(store) || m.lead.tables[store] == nil }

// stays reports whether the leader hears a store, and its node does not stop.
func (m *Machine) stays(store string) bool { return !m.silent(store) && !m.members[store].Ending }

// dispensable returns which copy goes first: one that is lost, away, leaving. If
// nobody takes its place, one that is away stays until another one leaves: after that
// one has gone, too few might be left to replace it.
func (m *Machine) dispensable(stores []string, isTarget func(string) bool, replaced bool) int {
	best, rank, shrinks := -1, 0, m.shrinks(stores)
	for i, s := range stores {
		n, member := m.members[s]
		k := 1
		switch {
		case isTarget(s):
			continue
		case m.lost(s):
			k = 4
		case !member:
			k = 3
		case n.Leaving:
			k = 2
		}
		if k < 4 && !replaced && !shrinks && len(stores) <= m.cfg.Copies {
			continue
		}
		if k > rank {
			best, rank = i, k
		}
	}
	return best
}
