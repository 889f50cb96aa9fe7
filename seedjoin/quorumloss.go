package seedjoin

import (
	"maps"
	"time"

	"github.com/pando-go/pando/clusterd/engine/member"
)

// Where a cluster has lost its quorum because members restarted, the others may go on
// when all the new processes agree. Each is asked for the vote that it would give to a
// first seed: it gives it to one at a time, and to nobody once it has heard of a cluster
// that can act. So this is as safe as forming and takes as long, and what the others
// have in memory is kept.

// succession is how far the new processes were asked.
type succession struct {
	since time.Time             // zero = there is nobody to ask
	next  time.Time             // the next round of questions
	asked map[Stamp]member.Node // whose successor was asked, by the question; of the last T_found
	votes map[member.Node]Stamp // by whom they follow: the newest question to which they agreed
}

// trackQuorumLoss begins or ends the questions.
func (m *Machine) trackQuorumLoss() {
	s := &m.succession
	switch {
	case len(m.standing.Replaced) == 0:
		*s = succession{}
	case s.since.IsZero():
		*s = succession{since: m.now, next: m.now, asked: map[Stamp]member.Node{}, votes: map[member.Node]Stamp{}}
		m.stalled = 0
	}
}

// succeed asks the new processes, and tells when all have agreed and there was time
// enough to hear of a cluster that can act: see [Machine.formAt].
func (m *Machine) succeed() {
	s := &m.succession
	if s.since.IsZero() || m.now.Before(s.next) {
		return
	}
	s.next = m.now.Add(m.cfg.Found / 12)
	maps.DeleteFunc(s.asked, func(question Stamp, _ member.Node) bool { return m.elapsed()-question > m.cfg.Found })
	agreed := 0
	for _, old := range m.standing.Replaced {
		vote, ok := s.votes[old]
		if ok && m.elapsed()-vote <= m.cfg.Found {
			agreed++
		}
		if !ok || m.elapsed()-vote > m.cfg.Found/3 {
			m.probe(old.Address)
		}
	}
	if agreed == len(m.standing.Replaced) && m.now.Sub(s.since) >= m.pause()+m.stalled {
		m.emit(Agreed{Replaced: m.standing.Replaced})
	}
}

// agreed takes the answer of a new process. It may take its word back.
func (m *Machine) agreed(from member.Node, a Answer) {
	s := &m.succession
	old, ok := s.asked[a.Stamp]
	switch {
	case !ok || from.Address != old.Address || from.UID <= old.UID:
	case a.State != None:
		delete(s.votes, old)
		// A vote that was given before may still arrive.
		maps.DeleteFunc(s.asked, func(question Stamp, n member.Node) bool { return n == old && question <= a.Stamp })
	case a.Stamp > s.votes[old]:
		s.votes[old] = a.Stamp
	}
}

// follows takes an answer from the very address of a member as the proof that a new
// process has its place.
func (m *Machine) follows(from member.Node, a Answer) {
	old, ok := m.holder(from.Address)
	if ok && m.joined() && old.UID < from.UID && a.Asked == from.Address && a.Stamp <= m.elapsed() {
		m.emit(Replaced{Old: old, By: from})
	}
}
