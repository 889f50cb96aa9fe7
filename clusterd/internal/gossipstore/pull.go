package gossipstore

import (
	"math/bits"
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/internal/gossipstore/spreadpb"
	"github.com/pando-go/pando/seedjoin/member"
)

// pull is one anti-entropy exchange. It compares this node's hash tree with a peer's from the root
// down, and fetches the missing entries. The peer keeps no state for it. Pulls repair lost pushes,
// and give a new member its tables.
type pull struct {
	peer        member.Node
	view        uint64   // the view number, or 0 if the exchange spanned several views
	number      uint64   // the number of the latest request
	todo        []Prefix // a stack, so that the walk is depth-first and the list stays short
	inflight    []Prefix
	due         time.Time
	tries       int
	first       *spreadpb.PullReply // the first reply, or nil; the three times come from its packet
	time        int64
	purged      int64
	ownedPurged int64
	replies     int
}

const (
	maxParts         = 64        // parts per request
	maxNamed         = 64        // a request lists the entries of parts up to this size
	answerBytes      = 256 << 10 // approximate size limit of a reply
	pullTimeout      = 500 * time.Millisecond
	pullTries        = 2                     // few, since the next round asks another member
	copyTries        = 20                    // many, since an unfinished copy would have to start over
	firstPullTimeout = 20 * time.Millisecond // short, since the peer ignores this node until it has the new view
	firstTries       = 5                     // the timeout doubles with each
)

// tickPull starts a pull when one is due, and retries or abandons one that has timed out.
func (m *Machine) tickPull() {
	if len(m.view.Members) < 2 {
		m.raiseWatermark() // a lone member never pulls, but must still purge its tombstones
		return
	}
	if p := m.pull; p != nil {
		if m.now.Before(p.due) {
			return
		}
		p.tries++
		if p.tries < m.maxTries(p) && m.view.index(p.peer) >= 0 {
			p.todo, p.inflight = append(p.todo, p.inflight...), nil
			m.sendPull()
			return
		}
		m.pull = nil
	}
	if !m.join.ready {
		if !m.now.Before(m.join.nextAttemptAt) {
			m.beginPull(m.nextJoinPeer())
		}
		return
	}
	if r := m.roundNow(); r != m.round {
		m.round = r
		if m.shortRounds() { // count these rounds: a pull may outlast one, and no partner must be skipped
			r, m.marks.rounds = m.marks.rounds, m.marks.rounds+1
		}
		m.beginPull(m.partner(r))
	}
}

// maxTries is how often to ask the same member.
func (m *Machine) maxTries(p *pull) int {
	switch {
	case m.join.ready:
		return pullTries
	case p.first == nil:
		return firstTries
	}
	return copyTries
}

// shortRounds reports whether pulls run ten times as often. They do until the members have settled, because
// level Most may have to wait for that.
func (m *Machine) shortRounds() bool { return !m.Settled() && !m.cfg.off.hurry }

func (m *Machine) roundTime() int64 {
	if m.shortRounds() {
		return int64(m.cfg.PullInterval / 10)
	}
	return int64(m.cfg.PullInterval)
}

func (m *Machine) roundNow() int64 { return m.clock.read(m.now) / m.roundTime() }

// partner returns the member to pull from in a round. Its distance in the view doubles with each round, and
// rounds begin at about the same time on all nodes, so every entry reaches all n members in log₂ n rounds.
func (m *Machine) partner(round int64) member.Node {
	n := len(m.view.Members)
	steps := bits.Len(uint(n - 1))
	distance := 1 << (round % int64(steps))
	return m.view.Members[(m.view.index(m.cfg.Self)+distance)%n]
}

func (m *Machine) beginPull(with member.Node) {
	m.pull = &pull{peer: with, view: m.view.Number, todo: []Prefix{{}}}
	m.sendPull()
}

func (m *Machine) pullWake() time.Time {
	switch {
	case m.pull != nil:
		return m.pull.due
	case !m.join.ready:
		return m.join.nextAttemptAt
	case m.round != m.roundNow():
		return atOnce
	}
	next := (m.roundNow() + 1) * m.roundTime()
	return m.now.Add(time.Duration(next - m.clock.offset - m.now.UnixNano())) // clock.read may stand still meanwhile
}

// sendPull asks the peer about the next prefixes in todo.
func (m *Machine) sendPull() {
	p := m.pull
	least := pullTimeout
	if !m.join.ready && p.first == nil {
		least = firstPullTimeout << p.tries
	}
	p.number, p.due = m.rtt.NextID(m.now), m.now.Add(m.rtt.Timeout(m.now, least))
	q := &spreadpb.Pull{Number: p.number}
	if !m.join.ready {
		q.Former = m.join.former
	}
	if p.first == nil {
		q.HistorySum = m.historySum()
	}
	from := max(0, len(p.todo)-maxParts)
	p.inflight = slices.Clone(p.todo[from:])
	p.todo = p.todo[:from]
	for _, prefix := range p.inflight {
		q.Parts = append(q.Parts, m.summarize(prefix))
	}
	m.send(p.peer, &spreadpb.Packet_Pull{Pull: q})
}

// summarize describes this node's entries below a prefix.
func (m *Machine) summarize(prefix Prefix) *spreadpb.Part {
	mine := m.tree.at(prefix)
	part := &spreadpb.Part{Path: prefix.Path, Depth: uint32(prefix.Depth), Sum: mine.sum, Large: mine.n > maxNamed}
	if !part.Large {
		for _, e := range mine.appendTo(nil) {
			part.EntrySums = append(part.EntrySums, e.sum())
		}
	}
	return part
}

// handlePull replies with the differences in the requested parts.
func (m *Machine) handlePull(to member.Node, q *spreadpb.Pull) {
	a := &spreadpb.PullReply{Number: q.Number, Ready: m.join.ready, Behind: m.join.behind, Kept: !m.join.ready && m.join.former.Kept}
	if a.Kept {
		a.LowWatermark = m.join.former.LowWatermark
	}
	if a.Ready {
		a.KeepState = q.Former != nil && m.mayKeepState(q.Former)
		a.KeepUnowned = q.Former != nil && !a.KeepState && m.mayKeepUnowned(q.Former)
		a.BootstrappedAt, a.LowWatermark = m.bootstrappedAt, m.marks.stable
		if q.Former != nil && !m.cfg.off.moves {
			a.Views = append(slices.Clone(m.voters), m.view.voters())
		}
		a.Seen, a.Low = slices.Clone(m.marks.seen), slices.Clone(m.marks.low)
		if q.HistorySum != 0 && (q.Former != nil || q.HistorySum != m.historySum()) {
			a.History = m.history.toProto()
			a.History.Pending = m.history.pending()
		}
		room := answerBytes
		for _, part := range q.Parts {
			prefix := Prefix{part.Path, int(part.Depth)}
			if room <= 0 || !prefix.valid() {
				break
			}
			a.Parts = append(a.Parts, m.diff(prefix, part, &room))
		}
	}
	m.send(to, &spreadpb.Packet_PullReply{PullReply: a})
}

// diff returns the entries that the requester lacks in one part. For a large part, it returns the sums of
// the children instead.
func (m *Machine) diff(prefix Prefix, part *spreadpb.Part, room *int) *spreadpb.Diff {
	f, mine := &spreadpb.Diff{}, m.tree.at(prefix)
	if mine.sum == part.Sum {
		return f
	}
	if (part.Large || mine.n > maxNamed) && prefix.Depth < maxDepth {
		for i := range fanout {
			f.Sums = append(f.Sums, m.tree.at(prefix.child(i)).sum)
		}
		*room -= 8 * fanout
		return f
	}
	for _, e := range mine.appendTo(nil) {
		if slices.Contains(part.EntrySums, e.sum()) {
			continue
		}
		if *room <= 0 {
			f.More = true
			break
		}
		f.Rows = append(f.Rows, e.Row())
		*room -= e.Size()
	}
	return f
}

// handlePullReply applies a peer's answer and continues the pull.
func (m *Machine) handlePullReply(from member.Node, msg *spreadpb.Packet, a *spreadpb.PullReply) {
	m.rtt.Observe(m.now, a.Number, maxRoundTrip(a))
	p := m.pull
	if p == nil || p.peer != from || p.number != a.Number {
		m.handleFetchReply(from, a)
		return
	}
	if !a.Ready {
		m.pull = nil
		if !m.join.ready {
			_, asked := m.join.unreadyPeers[from]
			m.join.unreadyPeers[from] = freshness(&spreadpb.FormerState{LowWatermark: a.LowWatermark, Kept: a.Kept})
			if asked || m.cfg.off.hurry { // a pause after each member would delay the start of a large cluster
				m.join.nextAttemptAt = m.now.Add(joinRetry)
			}
			m.bootstrap()
		}
		return
	}
	if p.first == nil {
		p.first, p.time, p.purged, p.ownedPurged = a, msg.Time, msg.Purged, msg.OwnedPurged
		if m.joinFrom(msg, a) { // the answer refers to the discarded state
			p.todo = []Prefix{{}}
			m.sendPull()
			return
		}
	}
	if msg.View != m.view.Number || p.view != m.view.Number {
		p.view = 0
	}
	p.replies++
	m.join.progress = max(m.join.progress, p.replies)
	m.applyPullReply(a)
	p.tries = 0
	if len(p.todo) > 0 {
		m.sendPull()
		return
	}
	m.pull = nil
	m.finishPull(p)
}

// maxRoundTrip is how long an answer may take on a link of 1 Mbit/s to the other side of the world.
func maxRoundTrip(a *spreadpb.PullReply) time.Duration {
	size := 0
	for _, f := range a.Parts {
		for _, row := range f.Rows {
			size += len(row.Key) + len(row.Value) + overhead
		}
	}
	return pullTimeout + time.Duration(size)*8*time.Microsecond
}

// joinFrom keeps or discards a joining node's former state, and reports whether the tree is no
// longer the one that the reply refers to.
func (m *Machine) joinFrom(msg *spreadpb.Packet, a *spreadpb.PullReply) (gave bool) {
	if !m.join.ready {
		m.voters = append(m.voters, a.Views...)
	}
	if m.join.ready || m.join.catchingUp {
		return false
	}
	resumed := m.resumeStoredState()
	merge := m.mustMergeStore(a)
	if m.join.former.Kept && (a.KeepState || a.KeepUnowned) && !merge {
		if a.KeepUnowned && !m.cfg.off.disown { // it may have missed their tombstones
			m.dropOwnedExcept(View{})
		}
		if origin := a.History.GetOrigin(); origin != 0 && origin != m.history.origin {
			m.history.origin, m.history.mergedAt = origin, max(msg.Time, m.clock.read(m.now))
		}
		m.bootstrappedAt = a.BootstrappedAt // other nodes may bring their stores, so tombstones stay for GCGrace after it
		m.clock.observe(m.now, msg.Time)
		if m.restored != nil {
			m.clock.adopt(m.now, msg.Time)
			m.observe(m.restored.Time)
		}
		m.finishJoin()
		m.join.behind = true
		return resumed || a.KeepUnowned
	}
	m.setStateAside(m.join.former, merge)
	if !m.cfg.off.clock {
		m.clock.adopt(m.now, msg.Time)
	}
	return m.discardState() || resumed
}

// applyPullReply merges the entries of an answer and queues the prefixes that still differ.
func (m *Machine) applyPullReply(a *spreadpb.PullReply) {
	p := m.pull
	for i, f := range a.Parts {
		if i == len(p.inflight) {
			break
		}
		for _, e := range entriesOf(f.Rows) {
			if e.Owned { // owned entries are not stored, so lacking an old one does not mean it was deleted
				m.mergeLive(e)
			} else {
				m.mergePulled(e)
			}
		}
		if len(f.Sums) != fanout && !f.More || p.inflight[i].Depth == maxDepth {
			continue
		}
		for digit := range fanout { // descend, since repeating the request would return the ignored rows again
			if child := p.inflight[i].child(digit); f.More || m.tree.at(child).sum != f.Sums[digit] {
				p.todo = append(p.todo, child)
			}
		}
	}
	if len(a.Parts) > 0 {
		p.todo = append(p.todo, p.inflight[min(len(a.Parts), len(p.inflight)):]...)
	}
	p.inflight = nil
}

// finishPull completes a pull. This node now has everything that the peer had when the pull began.
func (m *Machine) finishPull(p *pull) {
	m.history.include(p.first.History)
	if !m.join.ready {
		m.bootstrappedAt, m.marks.stable = p.first.BootstrappedAt, p.first.LowWatermark
		m.purge(p.purged)
		m.purgeOwned(p.ownedPurged)
		if s := m.join.stored; s != nil && s.merge {
			m.mergeStore(s)
		}
		m.finishJoin()
		m.join.behind = true
		m.round = 0 // pull again immediately, for the changes made during the copy
	}
	m.join.behind = m.join.behind && p.first.Behind
	if i := m.view.index(p.peer); i >= 0 && p.view != 0 {
		m.updateWatermarks(i, p.time, p.first)
	}
}
