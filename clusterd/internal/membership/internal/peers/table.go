package peers

import (
	"math/rand/v2"
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/internal/membership/gossip"
	"github.com/pando-go/pando/clusterd/internal/membership/internal/detector"
	"github.com/pando-go/pando/clusterd/internal/membership/internal/gossiper"
	"github.com/pando-go/pando/clusterd/internal/membership/internal/roster"
	"github.com/pando-go/pando/clusterd/internal/membership/internal/viewchain"
	"github.com/pando-go/pando/clusterd/internal/membership/memberstate"
	"github.com/pando-go/pando/seedjoin/member"
)

// Peer is what a node remembers of another.
type Peer struct {
	detector.Link // its heartbeats

	Progress      gossiper.Progress
	Support       time.Time // newest stamp of this node that it echoed and that counts for the lease; zero = none
	PendingSentAt time.Time // when it was last told of an undecided view
	LeavingSince  time.Time // when it was seen to be Leaving in a decided view; zero = it is not
	WelcomedHere  bool      // this node welcomed it, and so gossips its record
}

// Table holds a node's peers: all live members and joiners except itself. Set its exported fields
// before use.
type Table struct {
	Self     member.Node
	Views    *viewchain.Chain
	Facts    *gossip.Table
	Detector *detector.Detector // is told who comes and goes
	Rand     *rand.Rand

	peers []*Peer // sorted by address
	index map[member.Node]*Peer

	count     int    // how many others there are
	present   int    // how many of them were welcomed: heartbeats and gossip go to these
	changes   uint64 // how often who they are has changed
	tracksAll bool   // there is a Peer for every node
}

func (t *Table) roster() roster.Roster { return roster.Roster{View: t.Views.Decided, Facts: t.Facts} }

// Contains reports whether n is one of the others.
func (t *Table) Contains(n member.Node) bool {
	if n == t.Self || n.IsZero() || t.Views.Decided == nil {
		return false
	}
	who, _ := t.roster().At(n.Address)
	return who == n
}

// Len returns how many others there are, welcomed or not.
func (t *Table) Len() int { return t.count }

// Changes counts the changes to the set of peers.
func (t *Table) Changes() uint64 { return t.changes }

// Find returns the Peer of a node, creating it on first use; nil for an unknown node.
func (t *Table) Find(n member.Node) *Peer {
	if p := t.index[n]; p != nil || !t.Contains(n) {
		return p
	}
	if t.index == nil {
		t.index = map[member.Node]*Peer{}
	}
	_, present := t.roster().At(n.Address)
	p := &Peer{Link: t.Detector.NewLink(n, present), Progress: gossiper.UpToDate(t.Facts)}
	i, _ := t.search(n)
	t.peers, t.index[n] = slices.Insert(t.peers, i, p), p
	return p
}

// Peek is [Table.Find], but makes no peer.
func (t *Table) Peek(n member.Node) *Peer { return t.index[n] }

// All returns the peers that there are, sorted by address. It is not to be changed or kept.
func (t *Table) All() []*Peer { return t.peers }

// search returns where the peer of a node is among them, or would be.
func (t *Table) search(n member.Node) (int, bool) {
	return slices.BinarySearchFunc(t.peers, n, func(p *Peer, n member.Node) int { return p.Node.Compare(n) })
}

// TrackAll creates a Peer for every node, and for each that is added until the next
// [Table.Rebuild].
func (t *Table) TrackAll() {
	if !t.tracksAll {
		t.tracksAll = true
		for n := range t.Others {
			t.Find(n)
		}
	}
}

// TracksAll reports whether [Table.TrackAll] is still in effect.
func (t *Table) TracksAll() bool { return t.tracksAll }

// Rebuild updates the table from the whole decided view. It drops the peers of removed nodes and,
// unless keepAll is set, those that are not in use. A peer stays for keepEchoed after its last
// echo, because its lease may depend on that.
func (t *Table) Rebuild(keepAll bool, keepEchoed time.Duration) {
	t.count, t.present = t.Detector.RebuildRing()
	t.tracksAll = false
	t.changes++
	now, v := t.Detector.Now(), t.Views.Decided
	t.peers = slices.DeleteFunc(t.peers, func(p *Peer) bool {
		n, present := t.roster().At(p.Node.Address)
		needed := keepAll || t.Detector.InUse(&p.Link) || p.WelcomedHere && v.Find(p.Node) == nil || !p.LeavingSince.IsZero() ||
			!p.LastEchoedAt.IsZero() && now.Sub(p.LastEchoedAt) <= keepEchoed
		if n != p.Node || !needed {
			delete(t.index, p.Node)
			return true
		}
		if present {
			t.Detector.MarkPresent(&p.Link)
		}
		return false
	})
	for i := range v.Members {
		if m := &v.Members[i]; m.Status == member.Leaving {
			if p := t.Find(m.Node); p != nil && p.LeavingSince.IsZero() {
				p.LeavingSince = now // the leave deadline counts from here
			}
		}
	}
}

// Update applies the change of a record; old is nil if there was none.
func (t *Table) Update(old, now *memberstate.Record) {
	if now.Address == t.Self.Address {
		return
	}
	m := t.Views.Decided.At(now.Address)
	was, wasPresent := t.roster().Resolve(m, old)
	is, present := t.roster().Resolve(m, now)
	if was == is && wasPresent == present {
		return
	}
	t.changes++
	t.count += boolToInt(!is.IsZero()) - boolToInt(!was.IsZero())
	t.present += boolToInt(present) - boolToInt(wasPresent)
	if was != is && !was.IsZero() {
		t.Detector.RemovePeer(was)
		if i, found := t.search(was); found {
			t.peers = slices.Delete(t.peers, i, i+1)
			delete(t.index, was)
		}
	}
	if present {
		t.Detector.AddPeer(is)
	}
	if p := t.index[is]; p != nil && present {
		t.Detector.MarkPresent(&p.Link)
	} else if t.tracksAll {
		t.Find(is)
	}
}

func boolToInt(is bool) int {
	if is {
		return 1
	}
	return 0
}
