package proposal

import (
	"slices"

	"github.com/pando-go/pando/clusterd/internal/membership/memberstate"
	"github.com/pando-go/pando/seedjoin/member"
)

// A member that comes and goes can ask for no vote ([member.Info.NonVoting]), as the
// non-voting members of Raft and the observers of ZooKeeper have none: however many of
// them vanish at once, the voters decide. It is in every view, hosts, has a lease and is
// watched as all others are.
//
// A view grants that, as long as a voter stays. When the last voter leaves, all vote, so that
// the others can go on without it. Votes come back as members do: no more of them in one view
// than the last one had voters (V3).

// allowsNonVoting reports whether those who ask for no vote are to have none.
func (d *draft) allowsNonVoting() bool {
	return slices.ContainsFunc(d.next.Members, func(m member.Entry) bool {
		r := d.Record(m.Node)
		goes := r != nil && (r.Own.Leaving || r.Wanted != 0)
		return m.Status == member.Up && !m.Info.NonVoting && !goes
	})
}

// keepsOwnVote reports whether the leader waits before it gives up its vote. The facts for which
// it got that vote may still be on their way, and the next leader would give it back at once.
func (d *draft) keepsOwnVote() bool {
	self, until := d.next.Find(d.Self), d.Views.LearntAt(d.View.Number).Add(d.BatchWindow)
	if self == nil || d.shouldVote(&self.Info) || !d.Now.Before(until) {
		return false
	}
	d.due = until
	return true
}

// shouldVote reports whether a member with this Info is to have a vote.
func (d *draft) shouldVote(i *member.Info) bool { return !i.NonVoting || !d.nonVotingAllowed }

// reassignVotes gives votes and takes them, and reports whether it did. Non-voting members that
// vote as substitutes leave room for a joiner that asks for a vote, where the strategy limits the
// voters.
func (d *draft) reassignVotes() bool {
	shifted, room := false, d.voterCapacity()
	if !d.nonVotingAllowed && slices.ContainsFunc(d.joiners, func(r *memberstate.Record) bool { return !r.Own.Info.NonVoting }) {
		room--
	}
	room = min(room, d.View.Voters())
	for i := range d.next.Members {
		m := &d.next.Members[i]
		votes := d.shouldVote(&m.Info)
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
