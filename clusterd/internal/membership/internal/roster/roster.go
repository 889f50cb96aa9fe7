// Package roster says who is there: the members of the decided view, together with what
// facts tell of those who come and go between two views.
package roster

import (
	"iter"
	"slices"

	"github.com/pando-go/pando/clusterd/internal/membership/gossip"
	"github.com/pando-go/pando/clusterd/internal/membership/memberstate"
	"github.com/pando-go/pando/seedjoin/member"
)

// Roster joins a view with the facts. It is a value that sees later changes of the facts.
type Roster struct {
	View  *memberstate.View // the newest decided one
	Facts *gossip.Table
}

// At returns the live node at an address, zero for none, and whether it is present: it was welcomed
// and knows the cluster.
func (r Roster) At(address string) (n member.Node, present bool) {
	return r.Resolve(r.View.At(address), r.Facts.Record(address))
}

// Resolve is [Roster.At] for a caller that has the entry and the record of the address; either may
// be nil. A member that an undecided view removes is still returned, since its acknowledgement may
// be needed.
func (r Roster) Resolve(m *member.Entry, f *memberstate.Record) (n member.Node, present bool) {
	switch {
	case f != nil && f.Live() && (m == nil || f.UID > m.UID):
		if r.View.WasRemovedGiven(m, f.Node) {
			return member.Node{}, false
		}
		return f.Node, f.Own.Present
	case m == nil || f != nil && (f.UID > m.UID || f.UID == m.UID && !f.Live()):
		return member.Node{}, false
	}
	return m.Node, true
}

// All yields the live nodes, sorted by address, and whether each is present.
func (r Roster) All() iter.Seq2[member.Node, bool] {
	return func(yield func(member.Node, bool) bool) {
		for m, f := range r.ByAddress() {
			if n, present := r.Resolve(m, f); !n.IsZero() && !yield(n, present) {
				return
			}
		}
	}
}

// ByAddress yields, sorted by address, what the view and the facts have of each address: an entry,
// a record, or both.
func (r Roster) ByAddress() iter.Seq2[*member.Entry, *memberstate.Record] {
	return member.Pairs(r.View.Members, r.Facts.Records(), func(m *member.Entry, f *memberstate.Record) int {
		return member.CompareAddress(m.Address, f.Address)
	})
}

// IsJoiner reports whether the record, if there is one, is of somebody who is in no decided view; m
// is what the view has at that address, or nil.
func (r Roster) IsJoiner(m *member.Entry, f *memberstate.Record) bool {
	return f != nil && f.Live() && (m == nil || m.UID != f.UID) && !r.View.WasRemovedGiven(m, f.Node)
}

// Joining is [Roster.IsJoiner] for a caller that has only the record.
func (r Roster) Joining(f *memberstate.Record) bool { return r.IsJoiner(r.View.At(f.Address), f) }

// ChangesPending reports whether a node is joining or leaving, or has changed its Info in a way
// that a view must record.
func (r Roster) ChangesPending() bool {
	for m, f := range r.ByAddress() {
		if r.changePending(m, f) {
			return true
		}
	}
	return false
}

func (r Roster) changePending(m *member.Entry, f *memberstate.Record) bool {
	switch {
	case m != nil && m.Status != member.Up:
		return true
	case f == nil:
		return false
	case m == nil:
		return f.Live() && (requestsExit(f) || !r.View.WasRemovedGiven(nil, f.Node))
	case f.UID > m.UID || f.UID == m.UID && !f.Live():
		return true
	}
	return f.Live() && requestsExit(f) ||
		f.Node == m.Node && (!SamePlacement(&m.Info, &f.Own.Info) || f.Own.Info.Finalized > m.Info.Finalized || f.Own.Info.NonVoting && m.Votes())
}

// requestsExit reports whether a record asks for the node's removal, its leave or a cluster
// shutdown.
func requestsExit(f *memberstate.Record) bool { return f.Wanted != 0 || f.Own.Leaving || f.Own.Halt }

// SamePlacement reports whether two Infos are equal in all that placement uses.
func SamePlacement(a, b *member.Info) bool {
	return a.Zone == b.Zone && slices.Equal(a.Roles, b.Roles) && slices.Equal(a.Kinds, b.Kinds)
}

// RemovalCause returns why n is marked for removal; 0 if it is not.
func (r Roster) RemovalCause(n member.Node) member.Cause {
	if f := r.Record(n); f != nil {
		return f.Wanted
	}
	return 0
}

// Record returns the record of n, nil for none.
func (r Roster) Record(n member.Node) *memberstate.Record {
	if f := r.Facts.Record(n.Address); f != nil && f.Node == n {
		return f
	}
	return nil
}

// Tombstone returns a tombstone that covers n; a zero one if n was not removed
// as far as a decided view tells.
func (r Roster) Tombstone(n member.Node) memberstate.Tombstone {
	if t := r.View.Tombstone(n.Address); t != nil && t.UID >= n.UID {
		return *t
	}
	f := r.Facts.Record(n.Address)
	switch {
	case f == nil:
	case f.UID == n.UID && !f.Live():
		return memberstate.Tombstone{Node: n, View: f.Removed, Cause: f.Wanted}
	case f.UID > n.UID:
		return memberstate.Tombstone{Node: n, View: r.View.Number, Cause: member.CauseReplaced}
	}
	return memberstate.Tombstone{}
}
