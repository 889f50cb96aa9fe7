package engine

import (
	"math/bits"
	"time"

	"github.com/pando-go/pando/clusterd/engine/gossip"
	"github.com/pando-go/pando/clusterd/engine/member"
)

// maxAhead is how many bytes of facts go to one peer at once, which must fit into the
// transport's queue; what is left over is found by a later round.
const maxAhead = 512 << 10

// strategy returns the configuration of how this node spreads its news.
func (e *Engine) strategy() gossip.Config {
	t := e.cfg.Timing
	return gossip.Config{
		Self:     e.self,
		Strategy: e.cfg.Gossip,
		Fanout:   e.cfg.Fanout,
		Extra:    t.Gossip / 3,
		Hop:      t.hop(),
		MaxBytes: e.cfg.MaxMessage,
		Doubt:    e.doubts,
	}
}

// doubts reports whether n is better not relied on to pass something on. A tree
// asks this of everybody in turn, so nothing is remembered of whoever is asked about.
func (e *Engine) doubts(n member.Node) bool {
	p := e.peerTable.index[n]
	return p != nil && (p.Suspected || e.detector.Indirect(&p.Link)) || !e.reachability.reachable(n)
}

// round is one gossip round: the news to some peers, and a digest to whom this node was
// seen to differ from, which finds whatever the news did not reach.
func (e *Engine) round() {
	e.nextRound = e.now.Add(e.cfg.Timing.Gossip)
	if e.stale.has(stalePeers) { // the beat before may have changed facts
		e.refresh()
	}
	if e.rested = e.table.Digest(); e.peerTable.present == 0 {
		return
	}
	e.gossip.Changed(e.now, e.table.Digest(), gossip.Facts{})
	if news := e.gossip.Next(e.now, e.cfg.Rand); len(news) > 0 {
		e.rested = 0
		e.post(news)
	}
	if e.now.Before(e.mixing) || e.cfg.Rand.IntN(far) == 0 {
		e.send(e.anybody(), e.digest(false))
	}
	if !e.compare.IsZero() {
		e.send(e.compare, e.digest(false))
		e.compare = member.Node{}
	}
}

// roundDue returns when the next round is due. One that will have nothing to tell waits for
// the next heartbeats, so that a node at rest wakes for these alone.
func (e *Engine) roundDue() time.Time {
	if e.rested == e.table.Digest() && e.compare.IsZero() && !e.now.Before(e.mixing) {
		return time.Time{}
	}
	if e.nextRound.Before(e.now) {
		return e.now
	}
	return e.nextRound
}

// far is one in how many rounds has a digest to anybody while nothing is seen to differ.
const far = 64

// mix has digests go to anybody for as many rounds as an epidemic takes to
// reach all: facts differ somewhere.
//
// A digest to anybody would always mix best, and would have each node keep a connection
// to every other. So at rest the heartbeats have it, which go to successors on the ring. The
// ring is ordered by hashes, so whom news did not reach is scattered over it, and the ring
// connects all: wherever some know a fact and others do not, two neighbours differ and find
// that out with the next heartbeat. From then on these two, and all whom they come to differ
// with, draw among all members until they have long met nobody who differs, as an epidemic
// wants it. And now and then everybody does, since nodes that list different members have
// different rings.
func (e *Engine) mix() {
	rounds := bits.Len(uint(e.peerTable.present)) + 1
	e.mixing = e.now.Add(time.Duration(rounds) * e.cfg.Timing.Gossip)
}

// catchUp does what gossip has to do between two rounds.
func (e *Engine) catchUp() {
	if due := e.gossip.Due(); !due.IsZero() && !e.now.Before(due) {
		e.post(e.gossip.CatchUp(e.now, e.cfg.Rand))
	}
}

// post sends what the strategy wants sent.
func (e *Engine) post(letters []gossip.Letter) {
	for i := range letters {
		l := &letters[i]
		switch {
		case l.Latest:
			e.tell(l.To, l.Note)
		case len(l.News.Records)+len(l.News.Rows) > 0:
			e.sendFacts(l.To, []gossip.Facts{l.News}, l.Note)
		default:
			e.send(l.To, &Aside{Note: l.Note})
		}
	}
}

// tell sends a peer what has changed since it was last told.
func (e *Engine) tell(n member.Node, note gossip.Note) {
	p := e.peerTable.find(n)
	if p == nil {
		return
	}
	parts := e.table.Since(p.told)
	if len(parts) == 0 {
		e.send(n, &Aside{Note: note})
		return
	}
	p.before, p.told = p.told, e.table.Seq()
	e.sendFacts(n, parts, note)
}

// sendFacts sends facts, the note with the last of them: whoever reads it has
// all that goes with it.
func (e *Engine) sendFacts(to member.Node, parts []gossip.Facts, note gossip.Note) {
	parts = parts[:min(len(parts), max(1, maxAhead/e.cfg.MaxMessage))]
	for i, f := range parts {
		d := &Delta{
			Facts:   e.table.Digest(),
			View:    e.views.Decided.Number,
			Active:  e.views.ActiveNumber(),
			Records: f.Records,
			Rows:    f.Rows,
		}
		if i == len(parts)-1 {
			d.Note = note
		}
		e.send(to, d)
	}
}

// digest sums up what this node knows; an answer to a digest has the buckets.
func (e *Engine) digest(answer bool) *Digest {
	d := &Digest{Facts: e.table.Digest(), View: e.views.Decided.Number, Active: e.views.ActiveNumber()}
	if answer {
		d.Buckets = e.table.BucketDigests()
	}
	return d
}

// onDigest compares. A digest with buckets is an answer and gets none, so the
// exchange ends.
func (e *Engine) onDigest(from member.Node, d *Digest) {
	behind := e.compareViews(from, d.View, d.Active)
	differ := !e.heardFacts(from, d.Facts)
	if differ {
		e.mix()
	}
	switch {
	case len(d.Buckets) == 0 && (differ || behind):
		e.send(from, e.digest(true))
	case len(d.Buckets) != 0 && differ:
		for _, ask := range e.table.Inquire(d.Buckets) {
			e.send(from, &Request{Buckets: ask.Buckets, Have: ask.Have})
		}
	}
}

// contact sends a digest to a member that this node may not know. A digest is
// answered to anybody: who was removed is told so, who is behind gets the view,
// and both find the facts that differ.
func (e *Engine) contact(h Hail) error {
	if err := h.Node.Validate(); err != nil {
		return faulty(err)
	}
	e.send(h.Node, e.digest(false))
	return nil
}

// heardFacts reports whether a peer has the facts that this node has, and notes that it needs
// to be told nothing then.
func (e *Engine) heardFacts(from member.Node, digest uint64) (equal bool) {
	if digest != e.table.Digest() {
		return false
	}
	if p := e.peerTable.find(from); p != nil {
		if p.before == e.table.Seq() { // as with nearly every heartbeat
			return true
		}
		p.told = e.table.Seq()
		p.before = p.told
	}
	e.gossip.Changed(e.now, digest, gossip.Facts{})
	e.post(e.gossip.Heard(e.now, from, &gossip.Note{Digest: digest}, gossip.Facts{}))
	return true
}

func (e *Engine) onRequest(from member.Node, r *Request) {
	var want []uint64
	if len(r.Buckets)+len(r.Have) > 0 {
		var lacking []gossip.Facts
		lacking, want = e.table.Compare(r.Buckets, r.Have)
		e.sendFacts(from, lacking, gossip.Note{})
	}
	if len(r.Want) > 0 {
		e.sendFacts(from, e.table.Pick(r.Want), gossip.Note{})
	}
	if len(want) > 0 {
		e.send(from, &Request{Want: want})
	}
}

// onDelta merges facts. Those of a stranger are not merged, but for what it
// says of itself: whoever accepted it may have died before it told anybody.
func (e *Engine) onDelta(from member.Node, d *Delta) error {
	if !e.known(from) && !e.meet(from, d.Records) {
		e.sendOff(from, d.Records)
		return ErrStranger
	}
	for _, r := range d.Records {
		if e.merge(r) && r.Node == from && e.roster().Joining(r) {
			e.passOn(from)
		}
	}
	for _, row := range d.Rows {
		if row.Observer != e.self {
			e.mergeRow(row)
		}
	}
	e.heardFacts(from, d.Facts)
	e.gossip.Changed(e.now, e.table.Digest(), gossip.Facts{})
	e.post(e.gossip.Heard(e.now, from, &d.Note, gossip.Facts{Records: d.Records, Rows: d.Rows}))
	if e.compareViews(from, d.View, d.Active) {
		e.compare = from
	}
	e.checkOwn()
	return nil
}

// onAside reads what gossip says without facts.
func (e *Engine) onAside(from member.Node, a *Aside) error {
	if !e.known(from) {
		return ErrStranger
	}
	e.post(e.gossip.Heard(e.now, from, &a.Note, gossip.Facts{}))
	return nil
}

// passOn brings what a joiner says of itself to the leader and the monitor nodes,
// and, where it was welcomed, to everybody: one node does that, not all who
// hear it from the joiner.
func (e *Engine) passOn(joiner member.Node) {
	d := &Delta{Records: []*member.Record{e.table.Record(joiner.Address)}}
	if p := e.peerTable.find(joiner); p != nil && p.welcomed {
		e.announce(d)
		return
	}
	e.push(d)
}

// meet takes a stranger's word that it was accepted into this cluster, where its
// address is free and its UID is above all that were there. Its own record is
// what any member would have passed on.
func (e *Engine) meet(from member.Node, records []*member.Record) bool {
	for _, r := range records {
		if r.Node == from && r.Live() && r.Own.Present && e.checkJoiner(from) == nil && e.merge(r) {
			e.passOn(from)
			return true
		}
	}
	return false
}

// sendOff tells a stranger to come back anew whose acceptance is so old that
// its tombstone may have been pruned.
func (e *Engine) sendOff(from member.Node, records []*member.Record) {
	for _, r := range records {
		if r.Node == from && !e.admissible(r) {
			e.send(from, &Gone{View: e.views.Decided.Floor, Cause: member.CauseUnreachable})
			return
		}
	}
}

// checkOwn looks at what others have said of this node: that it was removed,
// or something that only it may say, which it then says anew.
func (e *Engine) checkOwn() {
	r := e.own()
	switch {
	case r.UID > e.self.UID:
		e.end(member.CauseReplaced)
	case !r.Live():
		e.end(r.Wanted)
	case !r.Own.Present:
		e.restate(e.introduce)
	}
}

func (e *Engine) sendFailed(f SendFailed) {
	if p := e.peerTable.find(f.To); p != nil {
		p.told = p.before
		e.gossip.Lost(e.now, f.To)
		e.consensus.Lost(f.To)
	}
}
