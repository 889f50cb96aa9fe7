package peers

import (
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/engine/internal/detector"
	"github.com/pando-go/pando/clusterd/engine/internal/gossiper"
	"github.com/pando-go/pando/clusterd/engine/member"
	"github.com/pando-go/pando/clusterd/engine/reach"
)

// What the detector, the lease and the gossiper ask of a table.

// Others implements [detector.Peers].
func (t *Table) Others(yield func(member.Node, bool) bool) {
	for n, present := range t.roster().All() {
		if n != t.Self && !yield(n, present) {
			return
		}
	}
}

// Links implements [detector.Peers].
func (t *Table) Links(yield func(*detector.Link) bool) {
	for _, p := range t.peers {
		if !yield(&p.Link) {
			return
		}
	}
}

// Link implements [detector.Peers].
func (t *Table) Link(n member.Node) *detector.Link {
	if p := t.Find(n); p != nil {
		return &p.Link
	}
	return nil
}

// Supporters yields, sorted by address, who has ever supported this node, and since when.
func (t *Table) Supporters(yield func(member.Node, time.Time) bool) {
	for _, p := range t.peers {
		if !p.Support.IsZero() && !yield(p.Node, p.Support) {
			return
		}
	}
}

// SupportOf returns since when n has supported this node; zero = it never did.
func (t *Table) SupportOf(n member.Node) time.Time {
	if p := t.index[n]; p != nil {
		return p.Support
	}
	return time.Time{}
}

// Present implements [gossiper.Peers].
func (t *Table) Present() int { return t.present }

// Progress implements [gossiper.Peers].
func (t *Table) Progress(n member.Node) *gossiper.Progress {
	if p := t.Find(n); p != nil {
		return &p.Progress
	}
	return nil
}

// Everybody implements [gossiper.Peers].
func (t *Table) Everybody() []member.Node {
	list := make([]member.Node, 0, t.present+1)
	for n, present := range t.Others {
		if present {
			list = append(list, n)
		}
	}
	i, _ := slices.BinarySearchFunc(list, t.Self, member.Node.Compare)
	return slices.Insert(list, i, t.Self)
}

// Anybody implements [gossiper.Peers]. Where they are many it guesses first: to count
// them off would take too long.
func (t *Table) Anybody() member.Node {
	if t.present > reach.All {
		if n := t.guess(); !n.IsZero() {
			return n
		}
	}
	k := t.Rand.IntN(t.present)
	for n, present := range t.Others {
		if present {
			if k == 0 {
				return n
			}
			k--
		}
	}
	return member.Node{}
}

// guesses is how often somebody is drawn from lists that have others too.
const guesses = 32

// guess draws members and records until it comes upon one of the others that
// know the cluster; zero if it does not. Each has one chance: as a member, else
// by its record.
func (t *Table) guess() member.Node {
	v := t.Views.Decided
	for range guesses {
		i := t.Rand.IntN(len(v.Members) + t.Facts.Len())
		var drawn member.Node
		if i < len(v.Members) {
			drawn = v.Members[i].Node
		} else if drawn = t.Facts.RecordAt(i - len(v.Members)).Node; v.Find(drawn) != nil {
			continue
		}
		if n, present := t.roster().At(drawn.Address); n == drawn && present && n != t.Self {
			return n
		}
	}
	return member.Node{}
}
