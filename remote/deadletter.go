package remote

import (
	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/remote/internal/wire"
)

// deadLetterBatch makes dead letters of the messages of a frame that will not be
// sent, or not again.
func (q *userQueue) deadLetterBatch(b *batch, reason error) {
	if b.transfer != nil {
		q.deadLetter(b.transfer.envelope(), reason)
		return
	}
	if b.names == nil {
		return // an empty one
	}
	if b.seq == 0 { // a parser wants one
		wire.EndBatch(b.buf, 1)
	}
	q.mu.Lock()
	names := b.names.Clone() // others go on adding to it
	q.mu.Unlock()
	var read wire.Batch
	if err := read.Read(b.buf[wire.HeadLen:], names.Len()); err != nil {
		panic("remote: own batch is malformed: " + err.Error())
	}
	for i := range read.Len() {
		q.l.p.deadLetter(read.At(i), names, reason)
	}
}

// deadLetter makes a dead letter of one envelope, whose texts are all written out.
func (q *userQueue) deadLetter(envelope []byte, reason error) {
	var read wire.Batch
	if err := read.ReadEnvelope(envelope); err != nil {
		panic("remote: own envelope is malformed: " + err.Error())
	}
	q.l.p.deadLetter(read.At(0), new(wire.Names), reason)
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
	if err != nil { // a type that can be sent and not received
		msg = undecoded(typ, e.Payload)
	}
	p.dropMessage(to, from, msg, reason)
}

// nameTable is either side of the table of names.
type nameTable interface{ At(ref uint32) string }

func textOf(s wire.ParsedText, names nameTable) string {
	if s.Ref != 0 {
		return names.At(s.Ref)
	}
	return string(s.B)
}
