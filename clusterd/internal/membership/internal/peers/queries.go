package peers

import (
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/internal/membership/internal/detector"
	"github.com/pando-go/pando/clusterd/internal/membership/internal/gossiper"
	"github.com/pando-go/pando/clusterd/internal/membership/reach"
	"github.com/pando-go/pando/seedjoin/member"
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

// NumPresent implements [gossiper.Peers].
func (t *Table) NumPresent() int { return t.present }

// Progress implements [gossiper.Peers].
func (t *Table) Progress(n member.Node) *gossiper.Progress {
	if p := t.Find(n); p != nil {
		return &p.Progress
	}
	return nil
}

// PresentNodes implements [gossiper.Peers].
func (t *Table) PresentNodes() []member.Node {
	list := make([]member.Node, 0, t.present+1)
	for n, present := range t.Others {
		if present {
			list = append(list, n)
		}
	}
	i, _ := slices.BinarySearchFunc(list, t.Self, member.Node.Compare)
	return slices.Insert(list, i, t.Self)
}

// RandomPeer implements [gossiper.Peers]. In a large cluster it tries rejection sampling first,
// because iterating over all peers takes too long.
func (t *Table) RandomPeer() member.Node {
	if t.present > reach.All {
		if n := t.samplePeer(); !n.IsZero() {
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

const maxSampleTries = 32

// samplePeer picks random members and records until it finds a present peer; zero if it finds none.
// A member's record is rejected, so that all peers are equally likely.
func (t *Table) samplePeer() member.Node {
	v := t.Views.Decided
	for range maxSampleTries {
		i := t.Rand.IntN(len(v.Members) + t.Facts.Len())
		var drawn member.Node
		if i < len(v.Members) {
			drawn = v.Members[i].Node
		} else {
			drawn = t.Facts.RecordAt(i - len(v.Members)).Node
			if v.Find(drawn) != nil {
				continue
			}
		}
		if n, present := t.roster().At(drawn.Address); n == drawn && present && n != t.Self {
			return n
		}
	}
	return member.Node{}
}
