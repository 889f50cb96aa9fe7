package remote

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/actor/proclimit"
	"github.com/pando-go/pando/remote/internal/wire"
)

// This file handles the messages of a userQueue that cannot be delivered: the queue is full, the connection
// broke, the peer could not parse a frame or refuses all messages, its node is gone, or this node is stopping.

// disconnected resets the state of the connection. Unacknowledged frames are resent on the next one.
func (q *userQueue) disconnected(err error) {
	q.mu.Lock()
	var bad *batch
	q.window.written = q.window.sent // an acknowledged frame was written, even if writeDone was not called
	q.releaseAcked()
	if refusedWith(err, CodeMalformed) && q.window.sent > 0 {
		bad = q.abandonFirstFrame() // the frame that the peer could not parse
	}
	q.conn = connState{}
	q.endBackpressure()
	q.quota.broadcast() // wakes waitForFlow
	q.window.sent, q.window.written = 0, 0
	q.mu.Unlock()
	if bad != nil {
		q.deadLetterBatch(bad, fmt.Errorf("%w: %w", actor.ErrNotPortable, err))
	}
	q.connectFailed(err)
}

// abandonFirstFrame returns the first frame of the window and leaves an empty one in its place,
// since a Terminated may wait for its number. If the frame is a fragment, the whole transfer is
// abandoned. q.mu is held.
func (q *userQueue) abandonFirstFrame() *batch {
	bad := *q.window.frames[0]
	if bad.transfer == nil {
		q.blankFrame(q.window.frames[0])
		return &bad
	}
	for _, b := range q.window.frames {
		if b.transfer == bad.transfer {
			q.blankFrame(b)
		}
	}
	if q.flows.abandon(bad.transfer) {
		q.release(bad.transfer.cost)
		q.terminations = append(q.terminations, bad.transfer.terminations...) // all earlier messages have arrived
	}
	q.window.abandon(bad.transfer.id)
	return &bad
}

// blankFrame releases the quota of a frame in the window, and replaces it with an empty batch. q.mu is
// held.
func (q *userQueue) blankFrame(b *batch) {
	q.release(b.cost)
	q.window.blankFrame(b)
}

// connectFailed makes dead letters of all queued messages if err shows that retrying is pointless.
func (q *userQueue) connectFailed(err error) {
	if q.l.down.Load() {
		q.mu.Lock()
		q.abandonMarkers()
		q.mu.Unlock()
	}
	switch {
	case refusedWith(err, CodeRemoved):
		q.drain(fmt.Errorf("%w: %w", actor.ErrNodeRemoved, err))()
	case errors.Is(err, errDisconnectedTooLong), refusedWith(err, CodeCluster, CodeVersion, CodeUID, CodeAddress), q.l.p.refusesNewClient(err):
		q.drain(err)()
		if q.l.p.isTunnelled() {
			q.l.p.requestWatchRenewal()
		}
	}
}

// drain removes all messages. The returned function makes dead letters of them, and must be called without
// holding a lock. If later messages must not use the current connection, close it first.
func (q *userQueue) drain(reason error) (deadLetter func()) {
	q.mu.Lock()
	defer q.mu.Unlock()
	batches := append(q.window.frames, q.open...)
	batches = append(batches, q.flows.drain()...)
	q.window.clear() // acks that are still in transit remain valid
	q.open, q.terminations, q.growth = nil, nil, growthProbe{}
	q.abandonMarkers()
	q.release(q.bytes)
	q.endBackpressure()
	return func() { q.deadLetterDrained(batches, reason) }
}

// refuseAll refuses messages from now on, or accepts them if reason is nil. Queued messages are kept. A
// queue that is stopped or forgotten stays so.
func (q *userQueue) refuseAll(reason error) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.refuseErr != errStopped && q.refuseErr != errForgotten {
		q.refuseErr = reason
	}
	q.quota.broadcast()
}

// empty reports whether nothing waits to be sent or acknowledged.
func (q *userQueue) empty() bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	return len(q.window.frames) == 0 && len(q.open) == 0 && len(q.flows.byReceiver) == 0
}

// unacknowledgedError wraps the reason of a dead letter that was written to a connection. Package
// actor unwraps it, and sets DeadLetter.MaybeDelivered.
type unacknowledgedError struct{ error }

// Package actor finds these methods by type assertion.
var _ interface {
	Unacknowledged()
	Unwrap() error
} = unacknowledgedError{}

func (unacknowledgedError) Unacknowledged() {}

func (e unacknowledgedError) Unwrap() error { return e.error }

// deadLetterDrained makes dead letters of the messages of a drained queue, except for asks that were
// answered.
func (q *userQueue) deadLetterDrained(batches []*batch, reason error) {
	batches = withoutLaterFragments(batches)
	answered := q.answeredAsks(batches)
	for _, b := range batches {
		if b.tries == 0 {
			q.deadLetterBatch(b, reason)
			continue
		}
		read, names := q.parseBatch(b)
		for i := range read.Len() {
			if key, ok := localAsk(read.At(i)); !ok || !answered[key] {
				q.l.p.deadLetter(read.At(i), names, unacknowledgedError{reason})
			}
		}
	}
}

// withoutLaterFragments returns the batches with only the first fragment of each large message.
func withoutLaterFragments(batches []*batch) (kept []*batch) {
	seen := map[*transfer]bool{}
	for _, b := range batches {
		if b.transfer == nil || !seen[b.transfer] {
			kept = append(kept, b)
		}
		seen[b.transfer] = true
	}
	return kept
}

// answeredAsks reports for each ask in the written batches whether a reply has arrived. The reply to
// a forwarded ask comes from another peer.
func (q *userQueue) answeredAsks(batches []*batch) map[askKey]bool {
	asks := map[askKey]bool{}
	for _, b := range batches {
		if b.tries == 0 {
			continue
		}
		read, _ := q.parseBatch(b)
		for i := range read.Len() {
			if key, ok := localAsk(read.At(i)); ok {
				asks[key] = false
			}
		}
	}
	if len(asks) > 0 {
		for _, p := range append(q.l.p.r.allPeers(), q.l.p) { // this peer may just have been forgotten
			p.replies.markAnswered(asks)
		}
	}
	return asks
}

// localAsk returns the key of an envelope's ask, if its reply comes to this node.
func localAsk(e wire.Envelope) (askKey, bool) {
	key, ok := askKeyOf(e.From)
	return key, ok && e.FromAddress.IsZero()
}

// deadLetterBatch makes dead letters of the messages of a frame that was not delivered.
func (q *userQueue) deadLetterBatch(b *batch, reason error) {
	read, names := q.parseBatch(b)
	for i := range read.Len() {
		q.l.p.deadLetter(read.At(i), names, reason)
	}
}

// parseBatch returns the envelopes of a frame; for a fragment, that of the whole message.
func (q *userQueue) parseBatch(b *batch) (*wire.Batch, nameTable) {
	if b.transfer != nil {
		return parseEnvelope(b.transfer.envelope()), new(wire.Names)
	}
	read := new(wire.Batch)
	if b.names == nil {
		return read, nil // the batch is empty
	}
	if b.seq == 0 { // the parser requires a sequence number
		wire.EndBatch(b.buf, 1)
	}
	q.mu.Lock()
	names := b.names.Clone() // senders keep adding to the table
	q.mu.Unlock()
	if err := read.Read(b.buf[wire.HeadLen:], names.Len()); err != nil {
		panic("remote: own batch is malformed: " + err.Error())
	}
	return read, names
}

// deadLetter makes a dead letter of one envelope, which must not refer to the name table.
func (q *userQueue) deadLetter(envelope []byte, reason error) {
	q.l.p.deadLetter(parseEnvelope(envelope).At(0), new(wire.Names), reason)
}

func parseEnvelope(envelope []byte) *wire.Batch {
	read := new(wire.Batch)
	if err := read.ReadEnvelope(envelope); err != nil {
		panic("remote: own envelope is malformed: " + err.Error())
	}
	return read
}

func (p *peer) deadLetter(e wire.Envelope, names nameTable, reason error) {
	to := &pa.PID{Address: p.address, Id: textOf(e.To, names)}
	var from *pa.PID
	if !e.From.IsZero() {
		from = &pa.PID{Address: p.r.self.Address, Id: textOf(e.From, names)}
		if !e.FromAddress.IsZero() {
			from.Address = textOf(e.FromAddress, names)
		}
	}
	typ := textOf(e.Type, names)
	msg, err := p.r.codecs.decoder(typ)(e.Payload, false)
	if err != nil { // this node can encode the type, but not decode it
		msg = undecoded(typ, e.Payload)
	}
	p.dropMessage(to, from, msg, reason)
}

// nameTable is the sender's or the receiver's name table.
type nameTable interface{ At(ref uint32) string }

func textOf(s wire.ParsedText, names nameTable) string {
	if s.Ref != 0 {
		return names.At(s.Ref)
	}
	return string(s.B)
}

// warnOverflow reports that a message for the given id was dropped, and names the lane that holds the
// most. It limits its own rate, because the logger's limit is too slow to consult for each message of a flood.
func (p *peer) warnOverflow(id string) {
	now, due := int64(time.Since(p.r.startedAt)), p.overflowWarningDue.Load()
	if now < due || !p.overflowWarningDue.CompareAndSwap(due, now+int64(proclimit.Window)) {
		return
	}
	fullest := slices.MaxFunc(p.users, func(a, b *userQueue) int { return cmp.Compare(a.held().total(), b.held().total()) })
	p.r.log.Warn("send queue is full; dropping messages", "to", p.address, "lane", fullest.l.name(), "receiver", id, "bytes", p.quota.total(),
		"remedy", "check the link and the peer, and use Send or Ask instead of Tell; for larger bursts, leave QueueBytes unset and give the node more memory")
}
