package remote

import (
	"cmp"
	"slices"
	"time"

	"github.com/pando-go/pando/actor"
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
	expired      bool             // only uid and streams still count, to detect duplicates
	streams      []streamProgress // of the incarnation uid, which may repeat messages
}

// streamProgress is what is left of a stream.
type streamProgress struct {
	key                 streamKey
	batchSeq, systemSeq uint64
	partial             wire.Reassembler // without its bytes
	held                map[watchKey]heldTerminated
}

// unusedAtLimit is how long a peer must be unused to be forgotten when there are
// Config.MaxPeers of them. For clients, each of which comes under a name of its own, it
// always is.
const unusedAtLimit = time.Minute

// forgetIfUnused forgets a peer if nothing needs it and it has been unused for so
// long, or is removed.
func (p *peer) forgetIfUnused(unused time.Duration) {
	if actor.IsTunnelAddress(p.address) {
		unused = min(unused, unusedAtLimit)
		p.expireWatches(unused)
	}
	p.incarnationMu.Lock()
	defer p.incarnationMu.Unlock()
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.forgotten || !p.isRemoved() && time.Since(p.lastUsedAt) < unused || p.inUse() || !p.forgetQueues() {
		return
	}
	p.forgotten = true
	r := p.r
	r.mu.Lock()
	defer r.mu.Unlock()
	delete(r.peers, p.address)
	delete(r.aliases, p)
	r.sweepAt--                        // its tombstone too waits for a sweep
	r.sentToForgotten += p.sentCount() // no more will come: its queues are shut
	r.recent.CompareAndSwap(p, nil)
	// Another spelling of an address is told of no removal or next incarnation, so it has to dial.
	if p.uid != 0 && (p.canonical == "" || p.canonical == p.address) {
		r.tombstones[p.address] = tombstone{p.uid, p.removedUID, time.Now(), false, p.takeStreams()}
	}
}

// takeStreams takes out the streams for the tombstone, without parts of large messages.
// A Terminated that is held stays: its watch may be at another spelling. p.mu is held.
func (p *peer) takeStreams() (all []streamProgress) {
	for k, s := range p.streams {
		if batch, system := s.batchSeq.Load(), s.systemSeq.Load(); batch != 0 || system != 0 || len(s.held) > 0 {
			s.partial.Discard()
			all = append(all, streamProgress{k, batch, system, s.partial, s.held})
		}
	}
	p.streams = nil
	return all
}

// restoreFromTombstone deletes the tombstone of a peer whose incarnation is known, and takes the
// streams over if they are of that one. r.mu is held, and p.mu unless the peer is new.
func (p *peer) restoreFromTombstone() {
	t := p.r.tombstones[p.address]
	delete(p.r.tombstones, p.address)
	if t.uid != p.uid {
		return
	}
	for _, was := range t.streams {
		s := p.stream(was.key)
		s.batchSeq.Store(was.batchSeq)
		s.systemSeq.Store(was.systemSeq)
		s.partial, s.held = was.partial, was.held
		s.hasHeld.Store(len(s.held) > 0)
	}
}

// setUID notes a newer incarnation. The first may be that of a tombstone that has expired. p.mu is held.
func (p *peer) setUID(uid uint64) {
	first := p.uid == 0
	p.uid = uid
	if first && !p.forgotten {
		p.r.mu.Lock()
		defer p.r.mu.Unlock()
		p.restoreFromTombstone()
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

// forgetQueues has the queues refuse everything with errForgotten, if all are empty.
// p.mu is held.
func (p *peer) forgetQueues() bool {
	n := 0
	for n < len(p.users) && p.users[n].forget() {
		n++
	}
	if n == len(p.users) && p.control.forget() {
		return true
	}
	for _, q := range p.users[:n] {
		q.undoForget()
	}
	return false
}

// forget refuses everything from now on, if nothing is here.
func (q *userQueue) forget() bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	if len(q.window.frames) > 0 || len(q.open) > 0 || len(q.flows.byReceiver) > 0 {
		return false
	}
	q.savedRefuseErr, q.refuseErr = q.refuseErr, errForgotten
	q.quota.broadcast()
	return true
}

// undoForget reverts forget.
func (q *userQueue) undoForget() {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.refuseErr = q.savedRefuseErr
}

// sweep forgets the peers that nobody has used for a time, and the tombstones
// that are old or find no room.
func (r *Remote) sweep(unused time.Duration) {
	for _, p := range r.allPeers() {
		p.forgetIfUnused(unused)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.sweepAt = 2*len(r.peers) + 64
	for a, t := range r.tombstones {
		switch {
		case t.expired || time.Since(t.since) < r.cfg.ForgetAfter:
		case len(t.streams) == 0:
			delete(r.tombstones, a)
		default:
			t.expired, t.removed = true, 0
			r.tombstones[a] = t
		}
	}
	if limit := r.cfg.MaxPeers; len(r.tombstones) > limit {
		r.trimTombstones(limit - limit/8) // so that sorting is rare
	}
}

// trimTombstones drops all tombstones but n. r.mu is held.
func (r *Remote) trimTombstones(n int) {
	type aged struct {
		address string
		age     time.Duration
	}
	all, now := make([]aged, 0, len(r.tombstones)), time.Now()
	for a, t := range r.tombstones {
		all = append(all, aged{a, now.Sub(t.since)})
	}
	slices.SortFunc(all, func(a, b aged) int { return cmp.Compare(a.age, b.age) })
	for _, t := range all[n:] {
		delete(r.tombstones, t.address)
	}
}
