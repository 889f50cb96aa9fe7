package proposal

import (
	"slices"

	"github.com/pando-go/pando/clusterd/engine/member"
)

// A member that comes and goes can ask for no vote ([member.Info.NonVoting]), as the
// non-voting members of Raft and the observers of ZooKeeper have none: however many of
// them vanish at once, the voters decide. It is in every view, hosts, has a lease and is
// watched as all others are.
//
// A view grants that, as long as all members know of it and a voter stays. Otherwise
// all vote: while a node of version 1 of the protocol is here or waits to be let in, and
// when the last voter leaves, so that the others can go on without it. Votes come
// back as members do: no more of them in one view than the last one had voters (V3).

// spares reports whether those who ask for no vote are to have none.
func (d *draft) spares() bool {
	return d.maySpare() && slices.ContainsFunc(d.next.Members, func(m member.Entry) bool {
		r := d.Of(m.Node)
		goes := r != nil && (r.Own.Leaving || r.Wanted != 0)
		return m.Status == member.Up && !m.Info.NonVoting && !goes
	})
}

// maySpare reports whether all members and joiners know that a member may have no vote.
func (d *draft) maySpare() bool {
	return d.span.protocol >= 2 && !slices.ContainsFunc(d.joiners, func(r *member.Record) bool { return r.Own.Info.Speaks() < 2 })
}

// keepsOwnVote reports whether the leader waits before it gives up its vote. The facts for which
// it got that vote may still be on their way, and the next leader would give it back at once.
func (d *draft) keepsOwnVote() bool {
	self, until := d.next.Find(d.Self), d.Views.LearntAt(d.View.Number).Add(d.Gather)
	if self == nil || d.votes(&self.Info) || !d.Now.Before(until) {
		return false
	}
	d.due = until
	return true
}

// votes reports whether who tells this is to have a vote.
func (d *draft) votes(i *member.Info) bool { return !i.NonVoting || !d.spared }

// shiftVotes gives votes and takes them, and reports whether it did. Those who only stand in
// leave room for a joiner that asks for a vote, where the strategy limits the voters.
func (d *draft) shiftVotes() bool {
	shifted, room := false, d.room()
	if !d.spared && d.maySpare() && slices.ContainsFunc(d.joiners, func(r *member.Record) bool { return !r.Own.Info.NonVoting }) {
		room--
	}
	room = min(room, d.View.Voters())
	for i := range d.next.Members {
		m := &d.next.Members[i]
		votes := d.votes(&m.Info)
		if room < 0 && m.Info.NonVoting && m.Votes() && m.Node != d.Self {
			votes, room = false, 0
		}
		if !m.Status.Hosts() || votes == m.Votes() || votes && room <= 0 {
			continue
		}
		if votes {
			room--
		}
		m.Info.Voteless = !votes
		shifted, d.changed = true, true
	}
	return shifted
}
