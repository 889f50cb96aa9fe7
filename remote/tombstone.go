package remote

import (
	"cmp"
	"slices"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/remote/internal/endpoint"
	"github.com/pando-go/pando/remote/internal/wire"
)

// A peer is unused if it has no connections, messages, watches or spawn requests. An unused peer is
// forgotten if its node was removed, or after Config.ForgetAfter. It leaves a tombstone with the known and
// removed UIDs, so that old incarnations cannot return, and with the sequence numbers, so that no message
// is delivered twice.
//
// After another ForgetAfter the address counts as unknown. The sequence numbers are still kept, because a
// sender retains unacknowledged messages however long it is partitioned. They are dropped, oldest first,
// only when there are too many tombstones.

// tombstone is the state that is kept for a forgotten peer.
type tombstone struct {
	endpoint endpoint.State
	since    time.Time
	expired  bool             // only the owner's UID and streams still count, to detect duplicates
	streams  []streamProgress // the progress of that incarnation, which may resend messages
}

// streamProgress is the part of a stream that a tombstone keeps.
type streamProgress struct {
	key                 streamKey
	batchSeq, systemSeq uint64
	partial             wire.Reassembler // its buffers are discarded
	held                map[watchKey]heldTerminated
}

// unusedAtLimit is how long a peer must be unused to be forgotten when there are Config.MaxPeers of them.
// It always applies to clients, because each new client has a new name.
const unusedAtLimit = time.Minute

// forgetIfUnused forgets a peer that nothing needs, if it was removed or has been unused for the given
// time.
func (p *peer) forgetIfUnused(unused time.Duration) {
	if actor.IsTunnelAddress(p.address) {
		unused = min(unused, unusedAtLimit)
		p.expireWatches(unused)
	}
	p.incarnationMu.Lock()
	defer p.incarnationMu.Unlock()
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.forgotten || !p.endpoint.IsRemoved() && time.Since(p.lastUsedAt) < unused || p.inUse() || !p.forgetQueues() {
		return
	}
	p.forgotten = true
	r := p.r
	r.mu.Lock()
	defer r.mu.Unlock()
	delete(r.peers, p.address)
	delete(r.aliases, p)
	r.sweepAt--                        // its tombstone still counts towards the next sweep
	r.sentToForgotten += p.sentCount() // final, since its queues refuse messages
	r.recent.CompareAndSwap(p, nil)
	// An alias gets no tombstone, which would miss later removals and restarts. It has to dial to learn the
	// current incarnation.
	if p.uid() != 0 && !p.endpoint.IsAlias() {
		r.tombstones[p.address] = tombstone{endpoint: p.endpoint, since: time.Now(), streams: p.takeStreams()}
	}
}

// takeStreams removes the streams and returns their progress, without the data of incomplete large
// messages. It keeps each held Terminated, whose watch may belong to an alias of this peer. p.mu is held.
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

// restoreStreams deletes the tombstone of a peer whose owner is known, and restores the streams if they
// belong to that incarnation. p.mu is held.
func (p *peer) restoreStreams() {
	if !p.forgotten && !p.endpoint.IsAlias() {
		p.r.mu.Lock()
		defer p.r.mu.Unlock()
		p.restoreStreamsLocked()
	}
}

// restoreStreamsLocked is restoreStreams with r.mu held. A new peer does not need p.mu.
func (p *peer) restoreStreamsLocked() {
	t := p.r.tombstones[p.address]
	delete(p.r.tombstones, p.address)
	if t.endpoint.Current() != p.endpoint.Current() {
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

// forgetQueues makes all queues refuse messages with errForgotten if all are empty, and reports whether it
// did. p.mu is held.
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

// forget makes the queue refuse messages if it is empty, and reports whether it did.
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

// sweep forgets the peers that have been unused for the given time. It also expires old tombstones, and
// limits their number.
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
			t.expired = true
			r.tombstones[a] = t
		}
	}
	if limit := r.cfg.MaxPeers; len(r.tombstones) > limit {
		r.trimTombstones(limit - limit/8) // trim below the limit, so that sorting is rare
	}
}

// trimTombstones drops all but the n newest tombstones. r.mu is held.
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
