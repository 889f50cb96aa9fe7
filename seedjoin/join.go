package seedjoin

import (
	"cmp"
	"time"

	"github.com/pando-go/pando/seedjoin/member"
)

// maxJoinTries is how often a member is asked for admission before another is.
const maxJoinTries = 3

// joinAttempt is the pending request for admission.
type joinAttempt struct {
	to         member.Node // zero = none
	tries      int         // without an answer
	next       time.Time
	waitReason string // the text of a Wait refusal; "" = none
	refused    bool   // a Refused event has reported it, so no Waiting is needed
}

// tryJoin asks a holder of a lease for admission, again and again (rule S4).
func (m *Machine) tryJoin() {
	if m.join.tries >= maxJoinTries && !m.now.Before(m.join.next) {
		m.giveUpOn(m.join.to)
	}
	m.reportDataConflict()
	c := m.joinTarget()
	if c == nil || m.now.Before(m.joinAt(c)) {
		return
	}
	if c.node != m.join.to {
		m.join = joinAttempt{to: c.node}
	}
	m.join.tries++
	m.join.next = m.now.Add(m.jitter(m.cfg.Retry))
	if c.finalized == 0 {
		m.onRefusal(c.node, Refusal{Code: WrongVersion, Text: outdatedText})
		return
	}
	m.emit(JoinSent{To: c.node})
	m.send(c.node, Join{
		Name:     m.cfg.Name,
		Info:     m.cfg.Info,
		Versions: m.cfg.Versions,
		Settings: m.cfg.Settings,
		Stores:   m.stores,
	})
}

// joinAt is when c is to be asked.
func (m *Machine) joinAt(c *contact) time.Time {
	if m.awaitsOtherSeeds(c) {
		return m.startedAt.Add(m.cfg.Found / 6)
	}
	return m.join.next
}

// joinTarget is the member to ask: the one that is being asked, else the first in
// the list. Of two clusters the older one is chosen, since the younger is
// dissolved when separate clusters meet; where neither is, since they keep different
// data, nobody is asked.
func (m *Machine) joinTarget() *contact {
	if a, _ := m.dataConflict(); a != nil {
		return nil
	}
	var best *contact
	for _, c := range m.contacts {
		if c.self || c.reply != replyCluster || !c.lease || c.node.UID == 0 {
			continue
		}
		if c.node == m.join.to {
			return c
		}
		if best == nil || c.preferredTo(best) {
			best = c
		}
	}
	return best
}

// preferredTo reports whether c is the better one to ask.
func (c *contact) preferredTo(d *contact) bool {
	return cmp.Or(c.identity.Cluster.Compare(d.identity.Cluster), cmp.Compare(c.failures, d.failures)) < 0
}

// giveUpOn makes the next try go to another member, and to this one only after
// it has named a lease again.
func (m *Machine) giveUpOn(n member.Node) {
	for _, c := range m.contacts {
		if c.node == n {
			c.lease = false
			c.failures++
		}
	}
	m.join = joinAttempt{}
}

func (m *Machine) onRefusal(from member.Node, r Refusal) {
	if !m.seeking() {
		return
	}
	if r.Code == WrongName {
		m.onWrongName(from, r)
		return
	}
	if from != m.join.to { // the refusal is late: its sender was given up on
		return
	}
	waited := m.join.waitReason != ""
	m.join.tries, m.join.waitReason, m.join.refused = 0, "", false
	switch r.Code {
	case AskAnother:
		m.giveUpOn(from)
	case Wait:
		m.join.waitReason = r.Text
		if soon := m.now.Add(time.Second); !waited && soon.Before(m.nextReport) {
			m.nextReport = soon // the wait is usually over by then
		}
		m.join.next = m.now.Add(m.jitter(m.cfg.Retry))
	default:
		m.join.refused = true
		m.join.next = m.now.Add(m.jitter(4 * m.cfg.Retry))
		m.emit(Refused{By: from.Address, Code: r.Code, Text: r.Text, Exceed: r.Exceed})
	}
}

// onWrongName notes that a contact is of another cluster: it will not vote.
func (m *Machine) onWrongName(from member.Node, r Refusal) {
	for _, c := range m.contacts {
		if c.address == from.Address || c.node == from {
			c.setReply(replyRefused, m.now, m.elapsed())
		}
	}
	m.emit(Refused{By: from.Address, Code: r.Code, Text: r.Text})
}
