package remote

import (
	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/remote/internal/wire"
)

// unacknowledgedError wraps the reason of a dead letter that was written to a connection. Package
// actor unwraps it, and sets DeadLetter.MaybeDelivered.
type unacknowledgedError struct{ error }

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
