package remote

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/remote/internal/remotepb"
)

// Stats holds counters since Listen, and the gauges Peers, Inbound and Outbound.
type Stats struct {
	Peers    int // known peer addresses
	Inbound  int // connections that other nodes opened, including those in a handshake or tunnel
	Outbound int // connections to other nodes

	Accepted  uint64 // connections from other nodes whose handshake succeeded
	Dialled   uint64 // connections to other nodes whose handshake succeeded
	Failed    uint64 // failed connection attempts
	Refused   uint64 // connections from other nodes that were refused with a code
	Malformed uint64 // connections closed because the peer violated the protocol

	Sent          uint64 // user messages accepted for sending
	SentBytes     uint64 // bytes written, on all lanes
	Received      uint64 // user messages that arrived, deliverable or not
	ReceivedBytes uint64 // bytes of frames received, on all lanes
	Resent        uint64 // user messages written again on a new connection

	Overflow    uint64 // user messages rejected because the queue was full
	Undelivered uint64 // outbound user messages that became dead letters on this node
	Undecodable uint64 // user messages that arrived and could not be decoded
	Panics      uint64 // panics while handling an incoming message

	NotExposed uint64 // incoming messages for actors that are not exposed

	Control         uint64 // control messages that arrived
	ControlFailed   uint64 // control messages whose failure was reported
	ControlDropped  uint64 // control messages whose failure could not be reported
	UnknownServices uint64 // control messages for a service that is not installed
}

// PeerStats holds the statistics of one peer address.
type PeerStats struct {
	Address string
	UID     uint64 // UID of the newest known incarnation, or 0
	Removed bool   // whether that incarnation was removed
	Queued  int    // bytes of queued or unacknowledged user messages
	Dropped Drops
	Lanes   []LaneStats // control first, then the user lanes
	// LookupError is the last error if DNS lookups of the address keep failing, and "" otherwise.
	LookupError string
}

// Drops counts the user messages for one peer that became dead letters here, by
// reason.
type Drops struct {
	Full        uint64 // the queue was full
	NodeRemoved uint64 // the node was removed, or restarted meanwhile
	NotPortable uint64 // no codec, too large, or an id that cannot be sent
	Other       uint64 // refused by the peer, or this node was closed
}

// LaneStats holds the statistics of one lane to a peer, in both directions.
type LaneStats struct {
	Name     string // "control", "user0", "user1", …, "calls", "services", "topics"
	Up       bool   // a connection to the peer is open or being dialled
	Connects uint64 // connections to the peer, reconnects included

	Sent      uint64 // user messages, or control and system messages, that were queued
	SentBytes uint64 // bytes written
	Received  uint64 // user messages, or control and system messages, that arrived
	Fragments uint64 // frames written that were parts of a large message
	// PackedFrom and PackedTo are the total sizes of compressed frames before and after
	// compression, in bytes.
	PackedFrom uint64
	PackedTo   uint64
	// AckLatency is the moving average of the time to an acknowledgement; the newest sample has a
	// weight of 1/8. The peer delays an acknowledgement by up to 5 ms, or 40 ms under steady
	// traffic.
	AckLatency time.Duration
}

type counters struct {
	outbound                                          atomic.Int64
	accepted, dialled, failed, refused, malformed     atomic.Uint64
	sentBytes, received, receivedBytes, resent        atomic.Uint64
	overflow, undelivered, undecodable, panics        atomic.Uint64
	notExposed                                        atomic.Uint64
	control, controlFailed, controlDropped, noService atomic.Uint64
}

// laneCounters holds the counters of one lane, for both directions.
type laneCounters struct {
	connects, sent, wireBytes, received atomic.Uint64
	fragments, packedFrom, packedTo     atomic.Uint64
	ackLatency                          atomic.Int64
}

type dropCounters struct{ full, removed, notPortable, other atomic.Uint64 }

func (d *dropCounters) of(reason error) *atomic.Uint64 {
	switch {
	case errors.Is(reason, actor.ErrMailboxFull):
		return &d.full
	case errors.Is(reason, actor.ErrNodeRemoved):
		return &d.removed
	case errors.Is(reason, actor.ErrNotPortable):
		return &d.notPortable
	}
	return &d.other
}

// dropMessage counts an undeliverable user message for p and makes it a dead letter, unless dead letters
// are suppressed for it.
func (p *peer) dropMessage(to, from *pa.PID, msg any, reason error) {
	if errors.Is(reason, actor.ErrMailboxFull) {
		p.r.count.overflow.Add(1)
	}
	if reason == actor.ErrMailboxFull { // not errTooManyPeers
		p.warnOverflow(to.Id)
	}
	if !p.r.sys.SuppressesDeadLetter(to, msg) {
		p.r.count.undelivered.Add(1)
		p.drops.of(reason).Add(1)
		p.r.sys.DeadLetter(to, from, msg, reason)
	}
}

// ackProbe measures how long one acknowledgement takes. The queue's lock guards it.
type ackProbe struct {
	seq uint64 // the frame being timed, or 0
	at  time.Time
}

func (p *ackProbe) start(seq uint64) {
	if p.seq == 0 {
		p.seq, p.at = seq, time.Now()
	}
}

func (p *ackProbe) end(ack uint64, stats *laneCounters) {
	if p.seq == 0 || ack < p.seq {
		return
	}
	took, old := int64(time.Since(p.at)), stats.ackLatency.Load()
	if old != 0 {
		took = old + (took-old)/8
	}
	stats.ackLatency.Store(took)
	p.seq = 0
}

// Stats returns the counters. It is safe for concurrent use.
func (r *Remote) Stats() Stats {
	r.mu.Lock()
	peers, inbound, sent := len(r.peers), len(r.conns), r.sentToForgotten
	for _, p := range r.peers {
		sent += p.sentCount()
	}
	r.mu.Unlock()
	c := &r.count
	return Stats{
		Peers: peers, Inbound: inbound, Outbound: int(c.outbound.Load()),
		Accepted: c.accepted.Load(), Dialled: c.dialled.Load(), Failed: c.failed.Load(),
		Refused: c.refused.Load(), Malformed: c.malformed.Load(),
		Sent: sent, SentBytes: c.sentBytes.Load(),
		Received: c.received.Load(), ReceivedBytes: c.receivedBytes.Load(), Resent: c.resent.Load(),
		Overflow: c.overflow.Load(), Undelivered: c.undelivered.Load(),
		Undecodable: c.undecodable.Load(), Panics: c.panics.Load(),
		NotExposed: c.notExposed.Load(),
		Control:    c.control.Load(), ControlFailed: c.controlFailed.Load(),
		ControlDropped: c.controlDropped.Load(), UnknownServices: c.noService.Load(),
	}
}

// sentCount returns the number of user messages queued for the peer so far. They are counted per lane,
// because all senders would contend for a shared counter.
func (p *peer) sentCount() (n uint64) {
	for _, q := range p.users {
		n += q.stats.sent.Load()
	}
	return n
}

// PeerStats returns the counters by peer and lane, sorted by address. They reset when a peer is
// forgotten. It is safe for concurrent use.
func (r *Remote) PeerStats() []PeerStats {
	var all []PeerStats
	for _, p := range r.allPeers() {
		all = append(all, p.stats())
	}
	slices.SortFunc(all, func(a, b PeerStats) int { return strings.Compare(a.Address, b.Address) })
	return all
}

func (p *peer) stats() PeerStats {
	p.mu.Lock()
	s := PeerStats{Address: p.address, UID: p.uid(), Removed: p.endpoint.IsRemoved(), Queued: p.quota.total()}
	s.LookupError = p.endpoint.Lookup.Reason(time.Now())
	p.mu.Unlock()
	d := &p.drops
	s.Dropped = Drops{
		Full: d.full.Load(), NodeRemoved: d.removed.Load(), NotPortable: d.notPortable.Load(), Other: d.other.Load(),
	}
	for _, l := range p.lanes() {
		s.Lanes = append(s.Lanes, l.statistics())
	}
	return s
}

func (l *lane) statistics() LaneStats {
	c := l.stats
	return LaneStats{
		Name: l.name(), Up: l.isRunning(), Connects: c.connects.Load(),
		Sent: c.sent.Load(), SentBytes: c.wireBytes.Load(), Received: c.received.Load(),
		Fragments: c.fragments.Load(), PackedFrom: c.packedFrom.Load(), PackedTo: c.packedTo.Load(),
		AckLatency: time.Duration(c.ackLatency.Load()),
	}
}

func (l *lane) name() string { return laneName(l.kind, l.index) }

func laneName(kind remotepb.Lane, index uint32) string {
	if kind == remotepb.Lane_LANE_CONTROL {
		return "control"
	}
	if isDedicatedLane(index) {
		return dedicatedLaneNames[index-callLane]
	}
	return fmt.Sprintf("user%d", index)
}

// growthPeriod is how far a lane may fall behind before its growth is reported.
const growthPeriod = 5 * time.Second

// growthProbe notices a lane whose senders outrun its connection. The queue's lock guards it.
type growthProbe struct {
	since time.Time
	held  int // the bytes that were queued at that time
	acked int // the bytes that were acknowledged since then
}

// check reports whether the queue has grown during a period that did not suffice to send what it had held.
func (g *growthProbe) check(now time.Time, held int) (growing bool) {
	if now.Sub(g.since) < growthPeriod {
		return false
	}
	growing = g.acked < g.held && held > g.held
	*g = growthProbe{since: now, held: held}
	return growing
}
