package engine

import (
	"iter"
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/engine/detector"
	"github.com/pando-go/pando/clusterd/engine/gossiper"
	"github.com/pando-go/pando/clusterd/engine/member"
	"github.com/pando-go/pando/clusterd/engine/reach"
	"github.com/pando-go/pando/clusterd/engine/roster"
)

// peerTable is whom this node deals with: all members that live, but itself. Who
// they are follows from the decided view and the facts at any time, see
// [Engine.others]. What is remembered of one of them is a peer, made when it is
// first asked for: an ordinary node of a large cluster deals with few. Whoever
// oversees the cluster, its leader and the monitor nodes, keeps one of everybody.
type peerTable struct {
	engine *Engine
	peers  []*peer // of whom something is remembered, sorted by address
	index  map[member.Node]*peer

	of      *member.View // the decided view that all below is about; nil = out of date
	read    int          // how many of the engine's touches were looked at
	listed  int          // how many others there are
	present int          // how many of them were welcomed: heartbeats and gossip go to these
	change  uint64       // how often any of this has changed
	full    bool         // there is a peer of everybody
	busy    bool         // see Engine.busy
}

// peer is what this node remembers of another.
type peer struct {
	detector.Link // its heartbeats
	progress      gossiper.Progress

	support  time.Time // newest stamp of this node that it echoed and that counts for the lease; zero = none
	hinted   time.Time // when it was last told of an undecided view
	leaving  time.Time // when it was seen to be Leaving in a decided view; zero = it is not
	welcomed bool      // by this node, so it passes on what the other says of itself
}

// Others implements [detector.Peers].
func (r *peerTable) Others(yield func(member.Node, bool) bool) { r.engine.others()(yield) }

// Links implements [detector.Peers].
func (r *peerTable) Links(yield func(*detector.Link) bool) {
	for _, p := range r.peers {
		if !yield(&p.Link) {
			return
		}
	}
}

// Link implements [detector.Peers].
func (r *peerTable) Link(n member.Node) *detector.Link {
	if p := r.find(n); p != nil {
		return &p.Link
	}
	return nil
}

// find returns the peer of a node that is dealt with, nil for any other.
func (r *peerTable) find(n member.Node) *peer {
	if p := r.index[n]; p != nil {
		return p
	}
	if !r.engine.lists(n) {
		return nil
	}
	e := r.engine
	_, present := e.roster().At(n.Address)
	p := &peer{Link: e.detector.Link(n, present), progress: gossiper.UpToDate(&e.table)}
	i, _ := r.search(n)
	r.peers, r.index[n] = slices.Insert(r.peers, i, p), p
	return p
}

// search returns where the peer of a node is among them, or would be.
func (r *peerTable) search(n member.Node) (int, bool) {
	return slices.BinarySearchFunc(r.peers, n, func(p *peer, n member.Node) int { return p.Node.Compare(n) })
}

// lists reports whether n is another one that this node deals with.
func (e *Engine) lists(n member.Node) bool {
	if n == e.self || n.IsZero() || e.views.Decided == nil {
		return false
	}
	who, _ := e.roster().At(n.Address)
	return who == n
}

// roster is who is there, as this node knows.
func (e *Engine) roster() roster.Roster { return roster.Roster{View: e.views.Decided, Facts: &e.table} }

// others yields, sorted by address, all whom this node deals with, and whether
// each was welcomed and knows the cluster.
func (e *Engine) others() iter.Seq2[member.Node, bool] {
	return func(yield func(member.Node, bool) bool) {
		for n, present := range e.roster().All() {
			if n != e.self && !yield(n, present) {
				return
			}
		}
	}
}

// busy reports whether somebody is on the way in or out, as far as views and
// facts tell. Only those ask who would have something to do then.
func (e *Engine) busy() bool {
	if e.stale.take(staleBusy) {
		e.peerTable.busy = e.roster().Busy()
	}
	return e.peerTable.busy
}

// touch is a change of a record since the last events.
type touch struct {
	old *member.Record // nil = there was none
	now *member.Record
}

// refresh brings the peer table up to date with the newest view and the facts. Every
// change of either comes through here. A new view is gone through as a whole, as
// is the first one; otherwise only the addresses that facts have touched are.
func (e *Engine) refresh() {
	e.stale.take(stalePeers)
	e.stale.mark(staleReachability | staleSnapshot | staleBusy)
	l, changed := &e.peerTable, false
	if l.of != e.views.Decided {
		l.of, changed = e.views.Decided, true
		e.survey()
	} else {
		for _, t := range e.shown.touched[l.read:] {
			changed = e.recheck(t) || changed
		}
	}
	if l.read = len(e.shown.touched); changed {
		l.change++
	}
	e.chooseTargets()
	if changed {
		e.gossiper.PeersChanged()
	}
}

// survey counts those that this node deals with, and drops peers that it does not
// deal with any more, or has no need of.
func (e *Engine) survey() {
	l := &e.peerTable
	l.listed, l.present = e.detector.Survey()
	l.full = false // chooseTargets fills it again, if need be
	oversees := e.oversees()
	l.peers = slices.DeleteFunc(l.peers, func(p *peer) bool {
		n, present := e.roster().At(p.Node.Address)
		if n != p.Node || !oversees && !e.needs(p) {
			delete(l.index, p.Node)
			return true
		}
		if present {
			e.detector.Welcomed(&p.Link)
		}
		return false
	})
	for i := range e.views.Decided.Members {
		if m := &e.views.Decided.Members[i]; m.Status == member.Leaving {
			e.noteLeaving(m.Node)
		}
	}
}

// oversees reports whether this node is the leader or a monitor node, as far as it
// knows.
func (e *Engine) oversees() bool {
	return e.reachability.leader == e.self || slices.Contains(e.reachability.monitors, e.self)
}

// needs reports whether what is remembered of p may yet be asked for: it is heard
// or watched, or was recently given an answer that a lease may rest on.
func (e *Engine) needs(p *peer) bool {
	return e.detector.InUse(&p.Link) || p.welcomed && e.views.Decided.Find(p.Node) == nil || !p.leaving.IsZero() ||
		!p.Echoed.IsZero() && e.now.Sub(p.Echoed) <= 2*e.lease.Fence()
}

// noteLeaving starts the clock of the leave deadline.
func (e *Engine) noteLeaving(n member.Node) {
	if p := e.peerTable.find(n); p != nil && p.leaving.IsZero() {
		p.leaving = e.now
	}
}

// recheck takes in one change, and reports whether another one is dealt with at
// that address now, or that one has been welcomed.
func (e *Engine) recheck(t touch) bool {
	if t.now.Address == e.self.Address {
		return false
	}
	l := &e.peerTable
	m := e.views.Decided.At(t.now.Address)
	was, greeted := e.roster().Listed(m, t.old)
	is, present := e.roster().Listed(m, t.now)
	if was == is && greeted == present {
		return false
	}
	l.listed += one(!is.IsZero()) - one(!was.IsZero())
	l.present += one(present) - one(greeted)
	if was != is && !was.IsZero() {
		e.detector.Left(was)
		if i, found := l.search(was); found {
			l.peers = slices.Delete(l.peers, i, i+1)
			delete(l.index, was)
		}
	}
	if present {
		e.detector.Came(is)
	}
	if p := l.index[is]; p != nil && present {
		e.detector.Welcomed(&p.Link)
	} else if l.full {
		l.find(is)
	}
	return true
}

func one(is bool) int {
	if is {
		return 1
	}
	return 0
}

// Len implements [gossiper.Peers].
func (r *peerTable) Len() int { return r.present }

// Progress implements [gossiper.Peers].
func (r *peerTable) Progress(n member.Node) *gossiper.Progress {
	if p := r.find(n); p != nil {
		return &p.progress
	}
	return nil
}

// Everybody implements [gossiper.Peers].
func (r *peerTable) Everybody() []member.Node {
	e := r.engine
	list := make([]member.Node, 0, e.peerTable.present+1)
	for n, present := range e.others() {
		if present {
			list = append(list, n)
		}
	}
	i, _ := slices.BinarySearchFunc(list, e.self, member.Node.Compare)
	return slices.Insert(list, i, e.self)
}

// Anybody implements [gossiper.Peers]. Where they are many it guesses first: to count
// them off would take too long.
func (r *peerTable) Anybody() member.Node {
	e := r.engine
	if e.peerTable.present > reach.All {
		if n := e.guess(); !n.IsZero() {
			return n
		}
	}
	k := e.cfg.Rand.IntN(e.peerTable.present)
	for n, present := range e.others() {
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
func (e *Engine) guess() member.Node {
	v := e.views.Decided
	for range guesses {
		i := e.cfg.Rand.IntN(len(v.Members) + e.table.Len())
		var drawn member.Node
		if i < len(v.Members) {
			drawn = v.Members[i].Node
		} else if drawn = e.table.RecordAt(i - len(v.Members)).Node; v.Find(drawn) != nil {
			continue
		}
		if n, present := e.roster().At(drawn.Address); n == drawn && present && n != e.self {
			return n
		}
	}
	return member.Node{}
}

// chooseTargets has the detector choose anew whom this node watches, after members, monitor
// nodes or suspicions have changed.
func (e *Engine) chooseTargets() {
	if l := &e.peerTable; !l.full && e.oversees() {
		l.full = true
		for n := range e.others() {
			l.find(n)
		}
	}
	e.detector.Choose(e.peerTable.present, detector.Monitors{
		Nodes:   e.reachability.monitors,
		Members: e.cfg.Timing.monitorEvery(len(e.views.Decided.Members)),
		Joiners: e.cfg.Timing.monitorEvery(e.peerTable.present + 1),
	})
}
