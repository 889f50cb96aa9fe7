package remote

import (
	"cmp"
	"slices"
	"time"

	"github.com/pando-go/pando/remote/internal/wire"
)

// A peer is forgotten when it has no connection, message, watch or question any
// more, and its node is removed, or it has been so for Config.ForgetAfter.
// What stays of it is its tombstone: which incarnations were known and removed,
// so that none of them comes back, and how far their messages have come, so that none
// comes twice. After ForgetAfter the address counts as unknown. The numbers stay, since a sender
// keeps what was not acknowledged however long it is cut off. They go only to make room, the oldest first.

// tombstone is what is left of a peer.
type tombstone struct {
	uid, removed uint64
	since        time.Time
	expired      bool       // it holds only for the streams
	streams      []progress // of the incarnation uid, which may repeat messages
}

// progress is what is left of a stream.
type progress struct {
	key           streamKey
	batch, system uint64
	partial       wire.Partial // without its bytes
	held          map[watchKey]heldWatch
}

// unusedAtLimit is how long a peer must be unused to be forgotten when there are
// Config.MaxPeers of them. For clients, each of which comes under a name of its own, it
// always is.
const unusedAtLimit = time.Minute

// forgetIf forgets a peer if nothing needs it and it has been unused for so
// long, or is removed.
func (p *peer) forgetIf(unused time.Duration) {
	if isTunnelled(p.address) {
		unused = min(unused, unusedAtLimit)
		p.forsake(unused)
	}
	p.turn.Lock()
	defer p.turn.Unlock()
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.forgotten || !p.isGone() && time.Since(p.used) < unused || p.inUse() || !p.shut() {
		return
	}
	p.forgotten = true
	r := p.r
	r.mu.Lock()
	defer r.mu.Unlock()
	delete(r.peers, p.address)
	delete(r.aliases, p)
	r.sweepAt--                // its tombstone too waits for a sweep
	r.formerly += p.sentHere() // no more will come: its queues are shut
	r.recent.CompareAndSwap(p, nil)
	// Another spelling of an address is told of no removal or next incarnation, so it has to dial.
	if p.uid != 0 && (p.canonical == "" || p.canonical == p.address) {
		r.tombs[p.address] = tombstone{p.uid, p.removed, time.Now(), false, p.takeStreams()}
	}
}

// takeStreams takes out the streams for the tombstone, without parts of large messages.
// A Terminated that is held stays: its watch may be at another spelling. p.mu is held.
func (p *peer) takeStreams() (all []progress) {
	for k, s := range p.streams {
		if batch, system := s.batch.Load(), s.system.Load(); batch != 0 || system != 0 || len(s.held) > 0 {
			s.partial.Discard()
			all = append(all, progress{k, batch, system, s.partial, s.held})
		}
	}
	p.streams = nil
	return all
}

// recall ends the tombstone of a peer whose incarnation is known, and takes the streams
// over if they are of that one. r.mu is held, and p.mu unless the peer is new.
func (p *peer) recall() {
	t := p.r.tombs[p.address]
	delete(p.r.tombs, p.address)
	if t.uid != p.uid {
		return
	}
	for _, was := range t.streams {
		s := p.stream(was.key)
		s.batch.Store(was.batch)
		s.system.Store(was.system)
		s.partial, s.held = was.partial, was.held
		s.holds.Store(len(s.held) > 0)
	}
}

// setUID notes a newer incarnation. The first may be that of a tombstone that has expired. p.mu is held.
func (p *peer) setUID(uid uint64) {
	first := p.uid == 0
	if p.uid = uid; first && !p.forgotten {
		p.r.mu.Lock()
		defer p.r.mu.Unlock()
		p.recall()
	}
}

// inUse reports whether anything needs the peer. p.mu is held.
func (p *peer) inUse() bool {
	if len(p.watching) > 0 || len(p.watchers) > 0 || p.isConnected() {
		return true
	}
	for _, s := range p.streams {
		if len(s.reading) > 0 { // a reader that is stuck has outlived its connection
			return true
		}
	}
	for _, l := range p.lanes() {
		if l.isRunning() {
			return true
		}
	}
	return false
}

// isConnected reports whether the peer has a connection to this node. p.mu is held.
func (p *peer) isConnected() bool {
	return p.tunnel.Load() != nil || len(p.inbounds(anyStream)) > 0
}

// shut has the queues refuse everything with errForgotten, if all are empty.
// p.mu is held.
func (p *peer) shut() bool {
	n := 0
	for n < len(p.users) && p.users[n].forget() {
		n++
	}
	if n == len(p.users) && p.control.forget() {
		return true
	}
	for _, q := range p.users[:n] {
		q.remember()
	}
	return false
}

// forget refuses everything from now on, if nothing is here.
func (q *userQueue) forget() bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	if len(q.window.frames) > 0 || len(q.open) > 0 || len(q.flows.by) > 0 {
		return false
	}
	q.kept, q.refuse = q.refuse, errForgotten
	q.quota.open()
	return true
}

// remember takes forget back.
func (q *userQueue) remember() {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.refuse = q.kept
}

// sweep forgets the peers that nobody has used for a time, and the tombstones
// that are old or find no room.
func (r *Remote) sweep(unused time.Duration) {
	for _, p := range r.allPeers() {
		p.forgetIf(unused)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.sweepAt = 2*len(r.peers) + 64
	for a, t := range r.tombs {
		switch {
		case t.expired || time.Since(t.since) < r.cfg.ForgetAfter:
		case len(t.streams) == 0:
			delete(r.tombs, a)
		default:
			t.expired, t.removed = true, 0
			r.tombs[a] = t
		}
	}
	if limit := r.cfg.MaxPeers; len(r.tombs) > limit {
		r.keepNewest(limit - limit/8) // so that sorting is rare
	}
}

// keepNewest drops all tombstones but n. r.mu is held.
func (r *Remote) keepNewest(n int) {
	type aged struct {
		address string
		age     time.Duration
	}
	all, now := make([]aged, 0, len(r.tombs)), time.Now()
	for a, t := range r.tombs {
		all = append(all, aged{a, now.Sub(t.since)})
	}
	slices.SortFunc(all, func(a, b aged) int { return cmp.Compare(a.age, b.age) })
	for _, t := range all[n:] {
		delete(r.tombs, t.address)
	}
}
