package homes

import (
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/engine/member"
	"github.com/pando-go/pando/clusterd/slots"
)

// departure is how a node that leaves makes sure that nobody sends it messages
// for entities any more. [Leave] tells each member where all slots went that
// were ever here: each word of others that they are here is older.
type departure struct {
	waiting []member.Node // that have not answered
	until   time.Time     // how long to wait for those that host nothing: they may not know this protocol
	timer   timer
}

// beginDeparture begins when this node leaves and nothing is here or on its way
// here.
func (m *Machine) beginDeparture(now time.Time) {
	self := m.view.Find(m.cfg.Self)
	if self == nil || self.Status == member.Up || m.departure != nil || !m.empty() || m.expects() {
		return
	}
	f := &departure{until: now.Add(4 * m.cfg.Retry)}
	for _, o := range m.view.Members {
		if o.Node != m.cfg.Self {
			f.waiting = append(f.waiting, o.Node)
		}
	}
	m.departure = f
	f.send(now, m)
}

// expects tells whether something may be coming here: a plan is not known yet,
// or a table says that a slot is here under an epoch that it never had here. Where
// nobody may own a kind its table is not corrected, since nothing is issued again.
func (m *Machine) expects() bool {
	for _, k := range m.kinds {
		if !m.planned(k.table) || m.view.Hosted(k.name) && k.expects(m.cfg.Self) {
			return true
		}
	}
	return false
}

// trimDeparture forgets those who are no longer members, in a new view.
func (m *Machine) trimDeparture() {
	if f := m.departure; f != nil {
		f.waiting = slices.DeleteFunc(f.waiting, func(n member.Node) bool { return m.view.Find(n) == nil })
	}
}

func (f *departure) busy() bool { return len(f.waiting) > 0 }

func (f *departure) send(now time.Time, m *Machine) {
	if !now.Before(f.until) {
		f.waiting = slices.DeleteFunc(f.waiting, func(n member.Node) bool { return len(m.view.Find(n).Kinds) == 0 })
	}
	var leave Leave
	for _, k := range m.kinds {
		leave.Kinds = append(leave.Kinds, Learn{k.name, k.table.runs(slots.All())})
	}
	for _, to := range f.waiting {
		m.send(to, leave)
	}
	f.timer.sent(now, m.cfg.Retry)
	if now.Before(f.until) {
		f.timer.at = Earliest(f.timer.at, f.until)
	}
}

// leave learns where the slots of a node that leaves have gone.
func (m *Machine) leave(from member.Node, b Leave) {
	for _, k := range b.Kinds {
		// A kind that nobody else hosts any more has no table: nobody asks.
		_ = m.correct(k)
	}
	m.send(from, Left{})
}

func (m *Machine) leftBy(from member.Node) error {
	if m.departure == nil {
		return ErrStale
	}
	m.departure.waiting = slices.DeleteFunc(m.departure.waiting, func(n member.Node) bool { return n == from })
	return nil
}
