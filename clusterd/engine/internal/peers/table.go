package peers

import (
	"math/rand/v2"
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/engine/gossip"
	"github.com/pando-go/pando/clusterd/engine/internal/detector"
	"github.com/pando-go/pando/clusterd/engine/internal/gossiper"
	"github.com/pando-go/pando/clusterd/engine/internal/roster"
	"github.com/pando-go/pando/clusterd/engine/internal/viewchain"
	"github.com/pando-go/pando/clusterd/engine/member"
)

// Peer is what a node remembers of another.
type Peer struct {
	detector.Link // its heartbeats

	Progress gossiper.Progress
	Support  time.Time // newest stamp of this node that it echoed and that counts for the lease; zero = none
	Hinted   time.Time // when it was last told of an undecided view
	Leaving  time.Time // when it was seen to be Leaving in a decided view; zero = it is not
	Welcomed bool      // by this node, so it passes on what the other says of itself
}

// Table is all whom a node deals with: the members that live, but itself. Its exported fields
// are set before it is used.
type Table struct {
	Self     member.Node
	Views    *viewchain.Chain
	Facts    *gossip.Table
	Detector *detector.Detector // is told who comes and goes
	Rand     *rand.Rand

	peers []*Peer // sorted by address
	index map[member.Node]*Peer

	listed  int    // how many others there are
	present int    // how many of them were welcomed: heartbeats and gossip go to these
	changes uint64 // how often who they are has changed
	full    bool   // there is a peer of everybody
}

func (t *Table) roster() roster.Roster { return roster.Roster{View: t.Views.Decided, Facts: t.Facts} }

// Lists reports whether n is one of the others.
func (t *Table) Lists(n member.Node) bool {
	if n == t.Self || n.IsZero() || t.Views.Decided == nil {
		return false
	}
	who, _ := t.roster().At(n.Address)
	return who == n
}

// Listed returns how many others there are, welcomed or not.
func (t *Table) Listed() int { return t.listed }

// Changes counts how often that, or who they are, has changed.
func (t *Table) Changes() uint64 { return t.changes }

// Find returns the peer of one of the others, nil for anybody else.
func (t *Table) Find(n member.Node) *Peer {
	if p := t.index[n]; p != nil || !t.Lists(n) {
		return p
	}
	if t.index == nil {
		t.index = map[member.Node]*Peer{}
	}
	_, present := t.roster().At(n.Address)
	p := &Peer{Link: t.Detector.Link(n, present), Progress: gossiper.UpToDate(t.Facts)}
	i, _ := t.search(n)
	t.peers, t.index[n] = slices.Insert(t.peers, i, p), p
	return p
}

// Known is [Table.Find], but makes no peer.
func (t *Table) Known(n member.Node) *Peer { return t.index[n] }

// All returns the peers that there are, sorted by address. It is not to be changed or kept.
func (t *Table) All() []*Peer { return t.peers }

// search returns where the peer of a node is among them, or would be.
func (t *Table) search(n member.Node) (int, bool) {
	return slices.BinarySearchFunc(t.peers, n, func(p *Peer, n member.Node) int { return p.Node.Compare(n) })
}

// Fill makes a peer of everybody, and of whoever comes until the next [Table.Survey].
func (t *Table) Fill() {
	if !t.full {
		t.full = true
		for n := range t.Others {
			t.Find(n)
		}
	}
}

// Full reports whether [Table.Fill] still holds.
func (t *Table) Full() bool { return t.full }

// Survey goes through the decided view as a whole. It drops the peers of who is gone, and
// unless this node oversees the cluster those of which it has no need. One that was answered
// stays for so long: a lease may rest on that.
func (t *Table) Survey(oversees bool, answered time.Duration) {
	t.listed, t.present = t.Detector.Survey()
	t.full = false
	t.changes++
	now, v := t.Detector.Now(), t.Views.Decided
	t.peers = slices.DeleteFunc(t.peers, func(p *Peer) bool {
		n, present := t.roster().At(p.Node.Address)
		needed := oversees || t.Detector.InUse(&p.Link) || p.Welcomed && v.Find(p.Node) == nil || !p.Leaving.IsZero() ||
			!p.Echoed.IsZero() && now.Sub(p.Echoed) <= answered
		if n != p.Node || !needed {
			delete(t.index, p.Node)
			return true
		}
		if present {
			t.Detector.Welcomed(&p.Link)
		}
		return false
	})
	for i := range v.Members {
		if m := &v.Members[i]; m.Status == member.Leaving {
			if p := t.Find(m.Node); p != nil && p.Leaving.IsZero() {
				p.Leaving = now // the leave deadline counts from here
			}
		}
	}
}

// Recheck takes in that a record has changed; old is nil where there was none.
func (t *Table) Recheck(old, now *member.Record) {
	if now.Address == t.Self.Address {
		return
	}
	m := t.Views.Decided.At(now.Address)
	was, greeted := t.roster().Listed(m, old)
	is, present := t.roster().Listed(m, now)
	if was == is && greeted == present {
		return
	}
	t.changes++
	t.listed += one(!is.IsZero()) - one(!was.IsZero())
	t.present += one(present) - one(greeted)
	if was != is && !was.IsZero() {
		t.Detector.Left(was)
		if i, found := t.search(was); found {
			t.peers = slices.Delete(t.peers, i, i+1)
			delete(t.index, was)
		}
	}
	if present {
		t.Detector.Came(is)
	}
	if p := t.index[is]; p != nil && present {
		t.Detector.Welcomed(&p.Link)
	} else if t.full {
		t.Find(is)
	}
}

func one(is bool) int {
	if is {
		return 1
	}
	return 0
}
