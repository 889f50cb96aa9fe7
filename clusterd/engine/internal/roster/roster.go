// Package roster says who is there: the members of the decided view, together with what
// facts tell of those who come and go between two views.
package roster

import (
	"iter"
	"slices"

	"github.com/pando-go/pando/clusterd/engine/gossip"
	"github.com/pando-go/pando/clusterd/engine/member"
)

// Roster joins a view with the facts. It is a value that sees later changes of the facts.
type Roster struct {
	View  *member.View // the newest decided one
	Facts *gossip.Table
}

// At returns who at an address is dealt with, zero for nobody, and whether that
// one was welcomed and knows the cluster.
func (r Roster) At(address string) (n member.Node, present bool) {
	return r.Listed(r.View.At(address), r.Facts.Record(address))
}

// Listed is [Roster.At] for who knows what the view and the facts have at an address; one or
// both may be nil. Whom an undecided view removes is dealt with: its acknowledgement may
// yet be needed.
func (r Roster) Listed(m *member.Entry, f *member.Record) (n member.Node, present bool) {
	switch {
	case f != nil && f.Live() && (m == nil || f.UID > m.UID):
		if r.View.BuriesBeside(m, f.Node) {
			return member.Node{}, false
		}
		return f.Node, f.Own.Present
	case m == nil || f != nil && (f.UID > m.UID || f.UID == m.UID && !f.Live()):
		return member.Node{}, false
	}
	return m.Node, true
}

// All yields, sorted by address, who is dealt with, and whether each was welcomed and
// knows the cluster.
func (r Roster) All() iter.Seq2[member.Node, bool] {
	return func(yield func(member.Node, bool) bool) {
		for m, f := range r.Places() {
			if n, present := r.Listed(m, f); !n.IsZero() && !yield(n, present) {
				return
			}
		}
	}
}

// Places yields, sorted by address, what the view and the facts have of each address: an
// entry, a record, or both.
func (r Roster) Places() iter.Seq2[*member.Entry, *member.Record] {
	return member.Pairs(r.View.Members, r.Facts.Records(), func(m *member.Entry, f *member.Record) int {
		return member.CompareAddress(m.Address, f.Address)
	})
}

// Joins reports whether the record, if there is one, is of somebody who is in no decided
// view; m is what the view has at that address, or nil.
func (r Roster) Joins(m *member.Entry, f *member.Record) bool {
	return f != nil && f.Live() && (m == nil || m.UID != f.UID) && !r.View.BuriesBeside(m, f.Node)
}

// Joining is [Roster.Joins] for who knows the record alone.
func (r Roster) Joining(f *member.Record) bool { return r.Joins(r.View.At(f.Address), f) }

// Busy reports whether somebody is on the way in or out, or tells of itself what the view
// has yet to say.
func (r Roster) Busy() bool {
	for m, f := range r.Places() {
		if r.moving(m, f) {
			return true
		}
	}
	return false
}

func (r Roster) moving(m *member.Entry, f *member.Record) bool {
	switch {
	case m != nil && m.Status != member.Up:
		return true
	case f == nil:
		return false
	case m == nil:
		return f.Live() && (wants(f) || !r.View.BuriesBeside(nil, f.Node))
	case f.UID > m.UID || f.UID == m.UID && !f.Live():
		return true
	}
	return f.Live() && wants(f) ||
		f.Node == m.Node && (!SamePlace(&m.Info, &f.Own.Info) || f.Own.Info.Finalized > m.Info.Finalized || f.Own.Info.NonVoting && m.Votes())
}

// wants reports whether somebody wants this node to go, or it the cluster.
func wants(f *member.Record) bool { return f.Wanted != 0 || f.Own.Leaving || f.Own.Halt }

// SamePlace reports whether placement sees no difference between what a member
// tells now and what the view says of it.
func SamePlace(a, b *member.Info) bool {
	return a.Zone == b.Zone && slices.Equal(a.Roles, b.Roles) && slices.Equal(a.Kinds, b.Kinds)
}

// Wanted returns why somebody wants n out, 0 for nobody.
func (r Roster) Wanted(n member.Node) member.Cause {
	if f := r.Of(n); f != nil {
		return f.Wanted
	}
	return 0
}

// Of returns the record of n, nil for none.
func (r Roster) Of(n member.Node) *member.Record {
	if f := r.Facts.Record(n.Address); f != nil && f.Node == n {
		return f
	}
	return nil
}

// Tombstone returns a tombstone that covers n; a zero one if n was not removed
// as far as a decided view tells.
func (r Roster) Tombstone(n member.Node) member.Tombstone {
	if t := r.View.Tombstone(n.Address); t != nil && t.UID >= n.UID {
		return *t
	}
	f := r.Facts.Record(n.Address)
	switch {
	case f == nil:
	case f.UID == n.UID && !f.Live():
		return member.Tombstone{Node: n, View: f.Removed, Cause: f.Wanted}
	case f.UID > n.UID:
		return member.Tombstone{Node: n, View: r.View.Number, Cause: member.CauseReplaced}
	}
	return member.Tombstone{}
}
