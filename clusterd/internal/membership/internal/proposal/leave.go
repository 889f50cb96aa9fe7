package proposal

import (
	"github.com/pando-go/pando/clusterd/internal/membership/internal/roster"
	"github.com/pando-go/pando/clusterd/internal/membership/memberstate"
	"github.com/pando-go/pando/seedjoin/member"
)

// keepOrRemove copies the members of the last view, except those that are marked for removal, due
// for downing or Exiting. The leader never removes itself.
func (d *draft) keepOrRemove() {
	for _, m := range d.View.Members {
		if cause := d.removalCause(&m); cause != 0 && m.Node != d.Self {
			d.remove(m.Node, cause)
			continue
		}
		if r := d.Record(m.Node); r != nil && r.Live() {
			d.changed = d.changed || d.converged && !roster.SamePlacement(&m.Info, &r.Own.Info)
			voteless := m.Info.Voteless
			m.Info = r.Own.Info
			m.Info.Voteless = voteless
		}
		d.next.Members = append(d.next.Members, m)
	}
}

func (d *draft) removalCause(m *member.Entry) member.Cause {
	if cause := d.RemovalCause(m.Node); cause != 0 {
		return cause
	}
	if t := d.Tombstone(m.Node); t.UID != 0 {
		return t.Cause
	}
	if member.Contains(d.DueForDowning, m.Node) {
		return member.CauseUnreachable
	}
	if m.Status == member.Exiting && d.converged {
		return member.CauseLeft
	}
	return 0
}

func (d *draft) remove(n member.Node, cause member.Cause) {
	d.removed = append(d.removed, memberstate.Tombstone{Node: n, View: d.next.Number, Cause: cause})
	d.changed = true
}

// advanceLeavers moves leaving members from Up to Leaving, and drained ones to Exiting. The last
// voter stays Leaving, because joins and removals need a voter.
func (d *draft) advanceLeavers() {
	voters := d.next.Voters()
	for i := range d.next.Members {
		m := &d.next.Members[i]
		r := d.Record(m.Node)
		if r == nil || !r.Own.Leaving {
			continue
		}
		switch {
		case m.Status == member.Up:
			m.Status, m.Cause, d.changed = member.Leaving, member.CauseLeft, true
		case m.Status != member.Leaving || !r.Own.Drained:
		case !m.Votes():
			m.Status, d.changed = member.Exiting, true
		case voters > 1 && (m.Node != d.Self || d.stayingVoters() > 0):
			m.Status, d.changed = member.Exiting, true
			voters--
		}
	}
}

// stayingVoters returns how many voters other than the leader are not about to exit.
func (d *draft) stayingVoters() int {
	count := 0
	for i := range d.next.Members {
		m := &d.next.Members[i]
		if !m.Votes() || m.Node == d.Self {
			continue
		}
		if r := d.Record(m.Node); r == nil || m.Status == member.Up || !r.Own.Drained {
			count++
		}
	}
	return count
}
