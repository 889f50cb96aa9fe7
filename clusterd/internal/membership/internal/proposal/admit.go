package proposal

import (
	"math"
	"slices"

	"github.com/pando-go/pando/clusterd/engine/downing"
	"github.com/pando-go/pando/clusterd/internal/membership/memberstate"
	"github.com/pando-go/pando/clusterd/internal/membership/rules"
	"github.com/pando-go/pando/seedjoin/member"
)

// classifyJoiners removes the joiners that are marked for removal, have left or came too late for a
// cluster that is shutting down. It lists those that may become Up.
func (d *draft) classifyJoiners() {
	for m, r := range d.ByAddress() {
		switch {
		case m != nil || !d.IsJoiner(m, r): // the member goes first: an address has one tombstone
		case r.Wanted != 0:
			d.remove(r.Node, r.Wanted)
		case r.Own.Leaving || d.next.Shutdown:
			d.remove(r.Node, member.CauseLeft)
		case r.Own.Info.Speaks() < d.View.Finalized():
			d.remove(r.Node, member.CauseDown) // it was let in while the upgrade was being finalized
		case d.CanBecomeUp(r):
			d.joiners = append(d.joiners, r)
		}
	}
}

// admit makes joiners Up: no more of those who vote than the rules allow, and no more than
// a broadcast can carry.
func (d *draft) admit() {
	if len(d.joiners) == 0 || !d.minimumsMet() {
		d.builder.ResetBatch()
		return
	}
	if !d.changed && len(d.joiners) < d.View.Voters() && !d.batchComplete() {
		return
	}
	size, room := 0, min(d.maxNewVoters(), d.voterCapacity())
	for _, r := range d.joiners {
		votes := d.shouldVote(&r.Own.Info)
		if votes && room == 0 {
			continue
		}
		size += len(r.Address) + r.Own.Info.Size()
		if size > 4*d.MaxMessage && d.changed {
			break // the rest has its turn in the next view
		}
		if !d.versions.add(&r.Own.Info) {
			continue // it speaks too old a version for what somebody here needs, or the reverse
		}
		m := member.Entry{Node: r.Node, Status: member.Up, UpNumber: d.next.NextUp, Info: r.Own.Info}
		m.Info.Voteless = !votes
		if votes {
			room--
		}
		d.next.Members = append(d.next.Members, m)
		d.next.NextUp++
		d.changed = true
	}
}

// maxNewVoters returns how many voters the view may add: as many as there were, so that these can
// always drop newcomers who vanish (rule V3).
func (d *draft) maxNewVoters() int {
	if d.Without.Has(rules.V3Size) {
		return len(d.joiners)
	}
	return d.View.Voters()
}

// voterCapacity returns for how many more voters the strategy leaves room. Two members may each
// have let in the last one that it allows: a surplus joiner stays Joining until somebody leaves.
func (d *draft) voterCapacity() int {
	l, ok := d.Downing.(downing.Limiter)
	if !ok {
		return math.MaxInt
	}
	return max(0, l.Limit()-d.next.Voters())
}

// minimumsMet reports whether the configured least numbers of members are there. They do not bind
// voters who all want to leave: these must let joiners in first.
func (d *draft) minimumsMet() bool {
	return d.View.Open || d.Minimums.Met(d.next.Members, d.joiners) ||
		!slices.ContainsFunc(d.next.Members, func(m member.Entry) bool { return m.Status == member.Up })
}

// batchComplete reports whether the wait for more joiners is over. The first call starts that wait.
func (d *draft) batchComplete() bool {
	deadline := &d.builder.batchDeadline
	if deadline.IsZero() {
		*deadline = d.Now.Add(d.BatchWindow)
	}
	if d.Now.Before(*deadline) {
		d.due = *deadline
		return false
	}
	return true
}

// Minimum is how many members there must be with a role; "" = any.
type Minimum struct {
	Role  string
	Count int
}

// Minimums are all that were configured.
type Minimums []Minimum

// Met reports whether members of a view that are Up or Leaving, and joiners, are as many as
// was configured, in all and for each role.
func (list Minimums) Met(members []member.Entry, joiners []*memberstate.Record) bool {
	for _, m := range list {
		count := 0
		for i := range members {
			if members[i].Status.Hosts() && members[i].Info.Has(m.Role) {
				count++
			}
		}
		for _, r := range joiners {
			if r.Own.Info.Has(m.Role) {
				count++
			}
		}
		if count < m.Count {
			return false
		}
	}
	return true
}
