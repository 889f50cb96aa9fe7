package replica

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/pando-go/pando/clusterd/internal/sharding/slotplan"
	"github.com/pando-go/pando/clusterd/ring/internal/ringpb"
	"github.com/pando-go/pando/clusterd/slots"
)

// The state of a store's replica of a range, in Progress.States.
const (
	noCopy = iota
	notFilled
	isFilled
	isDiskDown // or too small for the range
)

// What a replica has accepted for the next epoch of a range, in Progress.Proposals.
const (
	noProposal = iota
	namesOthers
	namesReceiver
)

// gossipProgress sends this store's epochs and states to the leader and to one other member in turn.
func (m *Machine) gossipProgress() {
	if len(m.view.Members) == 0 {
		return
	}
	next := m.view.Members[m.rounds%len(m.view.Members)].Store
	if next != m.view.leader() {
		m.sendProgress(next, false)
	}
	m.sendProgressToLeader()
}

// sendProgressToLeader also sends to stopping stores, which gossipProgress would reach too seldom.
func (m *Machine) sendProgressToLeader() {
	m.progressDue, m.progressSentAt = false, m.now
	for _, n := range m.view.Members {
		if n.Store == m.view.leader() || n.Stopping {
			m.sendProgress(n.Store, false)
		}
	}
}

func (m *Machine) sendProgress(to string, answer bool) {
	n := len(m.ranges)
	t := &ringpb.Progress{
		Phases: make([]uint64, n), States: make([]byte, n), Proposals: make([]byte, n),
		Answer: answer, View: m.view.Number, StopView: m.stopView, DiskFull: m.diskFull, Draining: new(m.draining()),
	}
	for i, r := range m.ranges {
		t.Phases[i] = r.epoch()
		if next := r.state.Proposal; slices.Contains(next.GetStores(), to) {
			t.Proposals[i] = namesReceiver
		} else if next != nil {
			t.Proposals[i] = namesOthers
		}
		switch {
		case !m.isCopy(r):
		case m.diskDown(), r.overflowed:
			t.States[i] = isDiskDown
		case m.needsFill(r):
			t.States[i] = notFilled
		default:
			t.States[i] = isFilled
		}
	}
	m.sendPacket(&ringpb.Packet{To: to}, &ringpb.Packet_Progress{Progress: t})
}

// handleProgress sends a peer the epochs that it lacks, and asks for those that this store lacks.
func (m *Machine) handleProgress(p *ringpb.Packet, t *ringpb.Progress) error {
	if len(t.Phases) != len(m.ranges) || len(t.States) != len(m.ranges) || len(t.Proposals) != len(m.ranges) {
		return ErrMalformed
	}
	m.peerProgress[p.From] = stillFilled(m.peerProgress[p.From], t)
	if m.lead.progress != nil {
		m.lead.progress[p.From] = t
	}
	behind := false
	for i, r := range m.ranges {
		behind = behind || t.Phases[i] > r.epoch()
		if t.Phases[i] < r.epoch() {
			m.send(p.From, r, &ringpb.Packet_Copies{Copies: r.state.Copies})
		}
	}
	if behind && !t.Answer {
		m.sendProgress(p.From, true)
	}
	return nil
}

// stillFilled returns a report in which a replica whose disk is out counts as filled if it was so before,
// in the same epoch. It needs no source, and nobody replaces it: there is nothing to wait for.
func stillFilled(before, t *ringpb.Progress) *ringpb.Progress {
	t = &ringpb.Progress{Phases: t.Phases, States: slices.Clone(t.States), Proposals: t.Proposals, View: t.View, StopView: t.StopView, DiskFull: t.DiskFull, Draining: t.Draining}
	for i, was := range before.GetStates() {
		if was == isFilled && t.States[i] == isDiskDown && t.Phases[i] == before.Phases[i] {
			t.States[i] = isFilled
		}
	}
	return t
}

// trackAwayStores records since when each current or previous replica has not been a member.
func (m *Machine) trackAwayStores() {
	gone := map[string]time.Time{}
	note := func(stores []string) {
		for _, s := range stores {
			if m.isAway(s) {
				gone[s] = cmp.Or(m.awaySince[s], m.now)
			}
		}
	}
	for _, r := range m.ranges {
		note(r.copies())
		note(r.state.Copies.Previous)
	}
	m.awaySince = gone
	maps.DeleteFunc(m.peerProgress, func(s string, _ *ringpb.Progress) bool {
		_, member := m.members[s]
		return !member && gone[s].IsZero()
	})
}

// MemoryStoreName names the store of a process that keeps its data in memory. When another
// process runs at the address, the store is lost for good.
func MemoryStoreName(address, id string) string { return id + "@" + address }

// InMemory reports whether a name is that of a store in memory.
func InMemory(store string) bool { return addressOf(store) != "" }

// addressOf returns the address of a store in memory, else "".
func addressOf(store string) string {
	_, address, _ := strings.Cut(store, "@")
	return address
}

// isLost reports whether a store is gone for good: it was in memory, and another process has its
// address.
func (m *Machine) isLost(store string) bool {
	_, member := m.members[store]
	return !member && InMemory(store) && slices.ContainsFunc(m.view.Members, func(n Member) bool { return n.Address == addressOf(store) })
}

// quorum returns the stores that are not lost, and how many of them stand for all: a majority of all,
// or as many as there are. A majority of those that are left could miss the last one of another majority.
func (m *Machine) quorum(stores []string) (alive []string, need int) {
	alive = slices.DeleteFunc(slices.Clone(stores), m.isLost)
	return alive, min(majority(len(stores)), len(alive))
}

// maxMoves bounds how many ranges get other replicas at a time.
const maxMoves = 64

// leaderTimeout is how long a leader waits for the members' progress, and for the end of a round.
const leaderTimeout = 2 * time.Second

// plan has the leader give ranges other replicas: where a store has come, goes, or is away
// for long. A range changes one replica at a time, so that the others go on serving. A member that does
// not send its progress in time counts as unreachable: a broken link need not cost it its membership.
func (m *Machine) plan() {
	if m.view.leader() != m.cfg.Self || len(m.lead.progress) < len(m.view.Members) && m.now.Sub(m.lead.since) < leaderTimeout {
		return
	}
	target, moving := m.target(), 0
	for _, r := range m.byUrgency() {
		i := r.id
		if pr := m.lead.proposals[i]; pr != nil {
			if m.now.Sub(pr.startedAt) < leaderTimeout {
				moving++
				m.sendProposal(r, pr)
				continue
			}
			delete(m.lead.proposals, i)
		}
		next := m.nextCopies(r, target[i])
		if next == nil && m.hasPendingProposal(r) {
			next = r.copies() // the round ends what was begun: a node that stops waits for that
		}
		able, ready := m.acceptors(r)
		if next == nil && m.needsZoneUpdate(r, able) {
			next = r.copies()
		}
		switch {
		case !m.isQuorum(r, able): // others do not wait for it
		case !ready:
			moving++
		case next != nil && moving < m.cfg.moves:
			moving++
			m.propose(r, next)
		}
	}
	m.lead.moving = moving > 0
}

// hasPendingProposal reports whether a replica has told the leader that it has accepted the next replicas of a range.
func (m *Machine) hasPendingProposal(r *keyRange) bool {
	return slices.ContainsFunc(r.copies(), func(c string) bool {
		t := m.lead.progress[c]
		return t != nil && t.Phases[r.id] == r.epoch() && t.Proposals[r.id] != noProposal
	})
}

// needsZoneUpdate reports whether a range should get a new epoch only to record the zones of its replicas,
// which count while a replica is away. They are stale after a node has changed its zone, and after a restore.
// That waits until all replicas are healthy, since each has to be filled again.
func (m *Machine) needsZoneUpdate(r *keyRange, able map[string]bool) bool {
	current := slices.EqualFunc(r.copies(), r.state.Copies.Zones, func(c, zone string) bool { return m.zoneOf(&r.rangeInfo, c) == zone })
	return !current && !slices.ContainsFunc(r.copies(), func(c string) bool { return !able[c] || !m.isStable(c) || m.isFull(c) })
}

// byUrgency returns the ranges, urgent ones first: those with a leaving replica, and those whose
// majority needs a stopping store. Such stores have little time.
func (m *Machine) byUrgency() []*keyRange {
	var first, later []*keyRange
	for _, r := range m.ranges {
		ending := 0
		for _, c := range r.copies() {
			if m.members[c].Stopping {
				ending++
			}
		}
		if m.anyLeaving(r.copies()) || 2*ending >= len(r.copies()) {
			first = append(first, r)
		} else {
			later = append(later, r)
		}
	}
	return append(first, later...)
}

func (m *Machine) anyLeaving(stores []string) bool {
	return slices.ContainsFunc(stores, func(s string) bool { return m.members[s].HandsOff })
}

// acceptors returns the replicas that can vote on a range's next epoch, now or soon, and whether all of
// them are filled.
func (m *Machine) acceptors(r *keyRange) (able map[string]bool, ready bool) {
	able, ready = map[string]bool{}, true
	for _, c := range r.copies() {
		t := m.lead.progress[c]
		if t == nil || !m.members[c].Reachable || t.States[r.id] == isDiskDown {
			continue
		}
		able[c] = true
		ready = ready && t.Phases[r.id] == r.epoch() && t.States[r.id] == isFilled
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
	draining := m.drainingStores()
	for _, n := range m.view.Members {
		if !n.HandsOff && !draining[n.Store] {
			add(n.Store, n.Zone)
		}
	}
	for i, r := range m.ranges {
		for _, s := range r.copies() {
			current[i] = append(current[i], slots.Node(s))
			if m.mayReturn(s) && len(draining) == 0 {
				add(s, m.zoneOf(&r.rangeInfo, s))
			}
		}
	}
	if len(members) == 0 {
		return current
	}
	if m.lead.target == nil || !slices.Equal(members, m.lead.plannedFor) {
		m.lead.plannedFor, m.lead.target = members, slotplan.Planner{Copies: m.cfg.Copies}.Plan(current, members)
	}
	return m.lead.target
}

// mayReturn reports whether an absent store keeps its ranges for now. It does so for Config.ReplaceAfter,
// unless a stopping member waits for its replacement.
func (m *Machine) mayReturn(store string) bool {
	if _, member := m.members[store]; member || m.isLost(store) {
		return false
	}
	waits := slices.ContainsFunc(m.view.Members, func(n Member) bool { return n.Stopping })
	return m.now.Sub(m.awaySince[store]) < m.cfg.ReplaceAfter && !waits || m.cfg.off.replace
}

// nextCopies returns the next replicas of a range, nil if it stays as it is. The leader has to hear a quorum
// of them: the others may have crashed, and nobody could replace them any more. A full store gets no range.
func (m *Machine) nextCopies(r *keyRange, target []slots.Node) []string {
	next := m.stepTowards(r, target)
	if slices.ContainsFunc(next, func(s string) bool { return m.isFull(s) && !slices.Contains(r.copies(), s) }) {
		return nil
	}
	if alive, need := m.quorum(next); len(slices.DeleteFunc(alive, m.isUnresponsive)) < need {
		return nil
	}
	return next
}

// stepTowards returns the next replicas of a range on its way to a target, nil if it is there. It
// replaces replicas before it adds further ones: those that go may have little time. A replica that is
// away goes only when another one takes its place, but then before any sound one. A store that is
// away or about to stop gets only the place of another such one: two of them in a range may leave
// it without a quorum. One about to stop gets none while another store is free: it may have gone already.
func (m *Machine) stepTowards(r *keyRange, target []slots.Node) []string {
	isTarget := func(s string) bool { return slices.Contains(target, slots.Node(s)) }
	if len(target) == len(r.copies()) && !slices.ContainsFunc(r.copies(), func(s string) bool { return !isTarget(s) }) {
		return nil
	}
	next := slices.Clone(r.copies())
	added := ""
	for _, s := range target {
		if s := string(s); !slices.Contains(next, s) && (added == "" || m.isStable(s) && !m.isStable(added)) {
			added = s
		}
	}
	if added != "" {
		next = append(next, added)
	}
	out := m.copyToRemove(next, isTarget, added != "")
	if away := slices.IndexFunc(next, m.isAway); away >= 0 && out >= 0 && m.isStable(added) && m.isStable(next[out]) {
		out = away // else the range would depend on the new store for its quorum
	}
	if free := m.replacementFor(r); free != "" && m.members[added].Stopping {
		if out >= 0 && !m.isStable(next[out]) {
			added, next[len(next)-1] = free, free
		} else if len(r.copies()) < m.cfg.Copies && m.isStable(free) {
			return append(slices.Clone(r.copies()), free) // replicas that stop wait for that, and the added one may wait for them
		}
	}
	switch {
	case out >= 0 && (added == "" || m.isStable(added) || !m.isStable(next[out])):
		return slices.Delete(next, out, out+1)
	case m.isStable(added):
		return next
	}
	return nil
}

// replacementFor returns a member that could be another replica of a range, since its node does not stop, or "".
// A full one counts: a stopping node must wait for it rather than take the range's majority away.
func (m *Machine) replacementFor(r *keyRange) string {
	for k := range m.view.Members { // each range begins with another one
		if n := m.view.Members[(r.id+k)%len(m.view.Members)]; !n.Stopping && !slices.Contains(r.copies(), n.Store) {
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

// isUnresponsive reports whether the leader does not reach a store, or lacks its progress.
func (m *Machine) isUnresponsive(store string) bool {
	return !m.isReachable(store) || m.lead.progress[store] == nil
}

// isStable reports whether a store responds to the leader and its node is not stopping.
func (m *Machine) isStable(store string) bool {
	return !m.isUnresponsive(store) && !m.members[store].Stopping
}

// copyToRemove returns the index of the replica to remove, or -1. It prefers lost, then away, then
// leaving stores. Without a replacement, an away store stays until another one leaves: afterwards too
// few might be left to replace it.
func (m *Machine) copyToRemove(stores []string, isTarget func(string) bool, replaced bool) int {
	best, rank, shrinks := -1, 0, m.anyLeaving(stores)
	for i, s := range stores {
		n, member := m.members[s]
		k := 1
		switch {
		case isTarget(s):
			continue
		case m.isLost(s):
			k = 4
		case !member:
			k = 3
		case n.HandsOff:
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
