package placement

import (
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/internal/sharding/slotset"
	"github.com/pando-go/pando/seedjoin/member"
)

// Hurry is an input: the leave is short of time, so longer pauses are better than lost states. Each one raises
// the move limit by a batch, whatever the earlier batches wait for, unless that is the link.
type Hurry struct{}

func (Hurry) input() {}

func (m *Machine) handleHurry() {
	if m.linkIsFull() {
		return
	}
	for _, k := range m.kinds {
		k.stallMoves += k.moveLimit
		m.releaseNext(k)
	}
}

// departure makes sure that no member sends entity messages to a leaving node any more. [Leave]
// tells each member where this node's slots went, which supersedes every route to this node.
type departure struct {
	unacked       []member.Node // the members that have not acknowledged Leave
	proxyDeadline time.Time     // when to stop waiting for members that host nothing, which may never reply
	timer         retryTimer
}

// maybeStartDeparture broadcasts [Leave] once a leaving node holds and expects no tokens.
func (m *Machine) maybeStartDeparture(now time.Time) {
	self := m.view.Find(m.cfg.Self)
	if self == nil || self.Status == member.Up || m.departure != nil || !m.holdsNothing() || m.expectsTokens() {
		return
	}
	d := &departure{proxyDeadline: now.Add(4 * m.cfg.Retry)}
	for _, o := range m.view.Members {
		if o.Node != m.cfg.Self {
			d.unacked = append(d.unacked, o.Node)
		}
	}
	m.departure = d
	d.broadcastLeave(now, m)
}

// expectsTokens reports whether tokens may still arrive: a plan is missing, or a table places a slot here
// under an epoch that this node has not held. It ignores the table of a kind that no member may own, which
// stays stale because no tokens are issued.
func (m *Machine) expectsTokens() bool {
	for _, k := range m.kinds {
		if !m.hasPlan(k.table) || m.view.Hosted(k.name) && k.expectsTokens(m.cfg.Self) {
			return true
		}
	}
	return false
}

// pruneDeparture stops waiting for members that the new view lacks.
func (m *Machine) pruneDeparture() {
	if d := m.departure; d != nil {
		d.unacked = slices.DeleteFunc(d.unacked, func(n member.Node) bool { return m.view.Find(n) == nil })
	}
}

func (d *departure) awaitsAnswers() bool { return len(d.unacked) > 0 }

func (d *departure) broadcastLeave(now time.Time, m *Machine) {
	if !now.Before(d.proxyDeadline) {
		d.unacked = slices.DeleteFunc(d.unacked, func(n member.Node) bool { return len(m.view.Find(n).Kinds) == 0 })
	}
	var leave Leave
	for _, k := range m.kinds {
		leave.Kinds = append(leave.Kinds, Correction{k.name, k.table.spans(slotset.All())})
	}
	for _, to := range d.unacked {
		m.send(to, leave)
	}
	d.timer.backOff(now, m.cfg.Retry)
	if now.Before(d.proxyDeadline) {
		d.timer.at = Earliest(d.timer.at, d.proxyDeadline)
	}
}

// handleLeave learns where the slots of a node that leaves have gone.
func (m *Machine) handleLeave(from member.Node, b Leave) {
	for _, k := range b.Kinds {
		// This fails only if no member hosts the kind anymore, so its routes are not needed.
		_ = m.handleCorrection(k)
	}
	m.send(from, LeaveAck{})
}

func (m *Machine) handleLeaveAck(from member.Node) error {
	if m.departure == nil {
		return ErrStale
	}
	m.departure.unacked = slices.DeleteFunc(m.departure.unacked, func(n member.Node) bool { return n == from })
	return nil
}
