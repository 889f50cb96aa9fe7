package spread

import (
	"math/bits"
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/engine/member"
	"github.com/pando-go/pando/clusterd/internal/spread/spreadpb"
)

// pull is anti-entropy: it compares this node's tree with that of another, part by part from the root, and
// fetches what it lacks. The other one keeps no state for it. It is what repairs all that
// got lost on its way down the tree of package gossip, and how a new member comes to its
// tables.
type pull struct {
	peer   member.Node
	view   uint64   // 0 = not all of it was in one view
	number uint64   // of the last question
	todo   []Prefix // last first, so that it stays short
	asked  []Prefix
	due    time.Time
	tries  int
	first  *spreadpb.Answer // nil = none yet; with its time and mark
	time   int64
	purged int64
	joins  bool // it began before this node took part
}

const (
	maxParts    = 64        // in one question
	maxNamed    = 64        // entries of a part that are named one by one
	answerBytes = 256 << 10 // about, of one message with entries
	askTimeout  = 500 * time.Millisecond
	askTries    = 2                     // the next round asks somebody else
	copyTries   = 20                    // a node with a part of the tables would begin again
	firstAsk    = 20 * time.Millisecond // the peer may not have the view yet in which the asker is
	firstTries  = 5                     // each twice as long as the one before
)

// compare begins a comparison when it is time, and looks after the one that is on.
func (m *Machine) compare() {
	if len(m.view.Members) < 2 {
		m.raiseWatermark() // no comparison will, and its tombstones would fill the tables
		return
	}
	if p := m.pull; p != nil {
		if m.now.Before(p.due) {
			return
		}
		if p.tries++; p.tries < m.maxTries(p) && m.view.index(p.peer) >= 0 {
			p.todo, p.asked = append(p.todo, p.asked...), nil
			m.ask()
			return
		}
		m.pull = nil
	}
	if !m.join.ready {
		if !m.now.Before(m.join.next) {
			m.beginPull(m.nextToAsk())
		}
		return
	}
	if r := m.roundNow(); r != m.round {
		if m.round = r; m.shortRounds() { // a comparison may outlast a short round, and no distance must be left out
			r, m.marks.rounds = m.marks.rounds, m.marks.rounds+1
		}
		m.beginPull(m.partner(r))
	}
}

// maxTries is how often to ask the same member.
func (m *Machine) maxTries(p *pull) int {
	switch {
	case m.join.ready:
		return askTries
	case p.first == nil:
		return firstTries
	}
	return copyTries
}

// shortRounds reports whether rounds are short: Most may have to wait until no earlier view counts.
func (m *Machine) shortRounds() bool { return !m.Settled() && !m.cfg.off.hurry }

func (m *Machine) roundTime() int64 {
	if m.shortRounds() {
		return int64(m.cfg.Round / 10)
	}
	return int64(m.cfg.Round)
}

func (m *Machine) roundNow() int64 { return m.clock.read(m.now) / m.roundTime() }

// partner is whom to compare with in a round. Distances double from round to round, and
// rounds begin everywhere at about the same time, so after log₂ n of them each has what
// any had.
func (m *Machine) partner(round int64) member.Node {
	n := len(m.view.Members)
	steps := bits.Len(uint(n - 1))
	distance := 1 << (round % int64(steps))
	return m.view.Members[(m.view.index(m.cfg.Self)+distance)%n]
}

func (m *Machine) beginPull(with member.Node) {
	m.pull = &pull{peer: with, view: m.view.Number, todo: []Prefix{{}}, joins: !m.join.ready}
	m.ask()
}

func (m *Machine) pullWake() time.Time {
	switch {
	case m.pull != nil:
		return m.pull.due
	case !m.join.ready:
		return m.join.next
	case m.round != m.roundNow():
		return atOnce
	}
	next := (m.roundNow() + 1) * m.roundTime()
	return m.now.Add(time.Duration(next - m.clock.ahead - m.now.UnixNano())) // clock.read may stand still meanwhile
}

// ask sends the next question.
func (m *Machine) ask() {
	p := m.pull
	least := askTimeout
	if !m.join.ready && p.first == nil {
		least = firstAsk << p.tries
	}
	p.number, p.due = m.rtt.Ask(m.now), m.now.Add(m.rtt.Timeout(m.now, least))
	q := &spreadpb.Ask{Number: p.number}
	if !m.join.ready {
		q.Former = m.join.former
	}
	from := max(0, len(p.todo)-maxParts)
	p.asked = slices.Clone(p.todo[from:])
	p.todo = p.todo[:from]
	for _, prefix := range p.asked {
		q.Parts = append(q.Parts, m.part(prefix))
	}
	m.send(p.peer, &spreadpb.Packet_Ask{Ask: q})
}

// part says what this node has below a prefix.
func (m *Machine) part(prefix Prefix) *spreadpb.Part {
	mine := m.tree.at(prefix)
	part := &spreadpb.Part{Path: prefix.Path, Depth: uint32(prefix.Depth), Sum: mine.sum, Large: mine.n > maxNamed}
	if !part.Large {
		for _, e := range mine.appendTo(nil) {
			part.Has = append(part.Has, e.sum())
		}
	}
	return part
}

// answer says what is different here.
func (m *Machine) answer(to member.Node, q *spreadpb.Ask) {
	a := &spreadpb.Answer{Number: q.Number, Ready: m.join.ready, Kept: !m.join.ready && m.join.former.Kept}
	if a.Kept {
		a.Best = m.join.former.Low
	}
	if a.Ready {
		a.Welcome = q.Former != nil && m.mayKeepState(q.Former)
		a.Begun, a.Best = m.begun, m.marks.best
		if q.Former != nil && !m.cfg.off.moves {
			a.Views = append(slices.Clone(m.voters), m.view.voters())
		}
		a.Seen, a.Low = slices.Clone(m.marks.seen), slices.Clone(m.marks.low)
		room := answerBytes
		for _, part := range q.Parts {
			prefix := Prefix{part.Path, int(part.Depth)}
			if room <= 0 || !prefix.valid() {
				break
			}
			a.Parts = append(a.Parts, m.find(prefix, part, &room))
		}
	}
	m.send(to, &spreadpb.Packet_Answer{Answer: a})
}

// find returns what the asker lacks in one part, or where to look for it.
func (m *Machine) find(prefix Prefix, part *spreadpb.Part, room *int) *spreadpb.Found {
	f, mine := &spreadpb.Found{}, m.tree.at(prefix)
	if mine.sum == part.Sum {
		return f
	}
	if (part.Large || mine.n > maxNamed) && prefix.Depth < maxDepth {
		for i := range fan {
			f.Sums = append(f.Sums, m.tree.at(prefix.child(i)).sum)
		}
		*room -= 8 * fan
		return f
	}
	for _, e := range mine.appendTo(nil) {
		if slices.Contains(part.Has, e.sum()) {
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

// hearAnswer takes in what a member has, and asks on.
func (m *Machine) hearAnswer(from member.Node, msg *spreadpb.Packet, a *spreadpb.Answer) {
	m.rtt.Answered(m.now, a.Number, maxRoundTrip(a))
	p := m.pull
	if p == nil || p.peer != from || p.number != a.Number {
		m.fetched(from, a)
		return
	}
	if !a.Ready {
		m.pull = nil
		if !m.join.ready {
			m.join.others[from] = age(&spreadpb.Former{Low: a.Best, Kept: a.Kept})
			m.join.next = m.now.Add(joinRetry)
			m.bootstrap()
		}
		return
	}
	if p.first == nil {
		p.first, p.time, p.purged = a, msg.Time, msg.Purged
		if m.joinFrom(msg, a) { // the answer was to what is gone now
			p.todo = []Prefix{{}}
			m.ask()
			return
		}
	}
	if msg.View != m.view.Number || p.view != m.view.Number {
		p.view = 0
	}
	m.take(a)
	if p.tries = 0; len(p.todo) > 0 {
		m.ask()
		return
	}
	m.pull = nil
	m.pulled(p)
}

// maxRoundTrip is how long an answer may take on a link of 1 Mbit/s to the other side of the world.
func maxRoundTrip(a *spreadpb.Answer) time.Duration {
	size := 0
	for _, f := range a.Parts {
		for _, row := range f.Rows {
			size += len(row.Key) + len(row.Value) + overhead
		}
	}
	return askTimeout + time.Duration(size)*8*time.Microsecond
}

// joinFrom decides what a joining node does with its memory, and reports whether it gave
// one up.
func (m *Machine) joinFrom(msg *spreadpb.Packet, a *spreadpb.Answer) (gave bool) {
	if !m.join.ready {
		m.voters = append(m.voters, a.Views...)
	}
	switch {
	case m.join.ready, m.join.catchesUp:
		return false
	case m.join.former.Kept && a.Welcome:
		m.begun = a.Begun // for Keep after that others may bring theirs, and tombstones stay
		if m.clock.observe(m.now, msg.Time); m.restored != nil {
			m.clock.adopt(m.now, msg.Time)
			m.observe(m.restored.Time)
		}
		m.begin()
		return false
	}
	if !m.cfg.off.clock {
		m.clock.adopt(m.now, msg.Time)
	}
	return m.forget()
}

// take takes in an answer and notes where to go on.
func (m *Machine) take(a *spreadpb.Answer) {
	p := m.pull
	for i, f := range a.Parts {
		if i == len(p.asked) {
			break
		}
		for _, e := range entriesOf(f.Rows) {
			if e.Owned { // a store has none, so a node that comes back lacks even the oldest
				m.mergeHeld(e)
			} else {
				m.merge(e)
			}
		}
		if len(f.Sums) != fan && !f.More || p.asked[i].Depth == maxDepth {
			continue
		}
		for digit := range fan { // the same question would bring the rows again that were not taken
			if child := p.asked[i].child(digit); f.More || m.tree.at(child).sum != f.Sums[digit] {
				p.todo = append(p.todo, child)
			}
		}
	}
	if len(a.Parts) > 0 {
		p.todo = append(p.todo, p.asked[min(len(a.Parts), len(p.asked)):]...)
	}
	p.asked = nil
}

// pulled ends a comparison: this node has all that the other one had at its beginning.
func (m *Machine) pulled(p *pull) {
	if !m.join.ready {
		m.begun, m.marks.best = p.first.Begun, p.first.Best
		m.purge(p.purged)
		m.begin()
		m.round = 0 // what has changed meanwhile is next
	}
	if i := m.view.index(p.peer); i >= 0 && p.view != 0 {
		m.compared(i, p.time, p.first)
	}
}
