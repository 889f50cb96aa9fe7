package remote

import (
	"bytes"
	"runtime/debug"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/remote/internal/wire"
)

// This file is how an inbound connection hands user messages to their receivers.
// What a number in the table of names stands for, a receiver, a type, a sender, is
// looked up once and kept.

// handOver delivers messages, whatever becomes of each. keep says that their
// payloads are theirs.
func (c *inbound) handOver(b *wire.Batch, keep bool) {
	if n := c.table.Resets(); n != c.resets { // the numbers mean something else now
		c.resets, c.meanings, c.senders = n, nil, nil
	}
	c.r.count.received.Add(uint64(b.Len()))
	c.stats.received.Add(uint64(b.Len()))
	for i := 0; i < b.Len(); {
		i = c.deliver(b, i, keep)
	}
}

// deliver hands in the messages from i on and returns where to go on: at the
// end, or after one whose handling panicked.
func (c *inbound) deliver(b *wire.Batch, i int, keep bool) (next int) {
	defer func() {
		if v := recover(); v != nil {
			c.panicked(v)
			next = i + 1
		}
	}()
	var d destination
	for ; i < b.Len(); i++ {
		e := b.At(i)
		if e.Head != d.head {
			c.resolve(e.Head, &d)
		}
		if d.refused != nil {
			c.r.turnAway(d.to, d.from, undecoded(textOf(e.Type, &c.table), e.Payload), d.refused)
			continue
		}
		msg, err := d.decoder(e.Payload, keep)
		switch {
		case err != nil:
			c.r.count.undecodable.Add(1)
			pid := &pa.PID{Address: c.r.self.Address, Id: textOf(e.To, &c.table)}
			c.r.sys.DeadLetter(pid, d.from, undecoded(textOf(e.Type, &c.table), e.Payload), err)
		case d.answer:
			c.r.sys.DeliverAnswer(e.To.B, d.from, e.Headers, msg)
		case d.receiver == nil:
			c.r.sys.DeliverWith(d.to, d.from, e.Headers, msg)
		default:
			d.receiver.Deliver(d.from, e.Headers, msg)
		}
	}
	return i
}

// destination is what a head comes to on this connection, for all envelopes of a
// batch that share it.
type destination struct {
	head    *wire.Head
	answer  bool   // it is for an asker, whose id is used once: no string is made of it
	to      string // else
	refused error  // not nil: why other nodes may not reach that
	from    *pa.PID
	decoder decoder

	receiver inlet // nil: it has no number
}

func (c *inbound) resolve(h *wire.Head, d *destination) {
	*d = destination{head: h, answer: isAnswer(h.To), from: c.sender(h), decoder: c.decoder(h.Type)}
	if d.answer {
		return
	}
	d.to = textOf(h.To, &c.table)
	if pid := cutVia(d.to); pid != nil {
		d.receiver = relay{c.r, pid}
		d.decoder = passOn(textOf(h.Type, &c.table))
		return
	}
	if h.To.Ref == 0 {
		d.refused = c.r.unreachable(d.to)
		return
	}
	known := c.meaning(h.To.Ref)
	if known.receiver == nil { // else it may be reached, and stays so
		if d.refused = c.r.unreachable(d.to); d.refused != nil {
			return
		}
		known.receiver = c.r.sys.inlet(d.to)
	}
	d.receiver = known.receiver
}

// meaning is what a name stands for that has a number, as far as it was looked up: the
// receiver, and with it the actor that was found; or the type.
type meaning struct {
	receiver inlet
	decoder  decoder
}

func (c *inbound) meaning(ref uint32) *meaning {
	if more := c.table.Len() - len(c.meanings); more > 0 {
		c.meanings = append(c.meanings, make([]meaning, more)...)
	}
	return &c.meanings[ref-1]
}

// isAnswer reports whether an id is that of an asker of this incarnation. Whoever
// knows such an id may answer. One that names an incarnation, or a client, is looked at as
// other ids are.
func isAnswer(to wire.Seen) bool {
	return to.Ref == 0 && len(to.B) > len(askPrefix) && string(to.B[:len(askPrefix)]) == askPrefix &&
		bytes.IndexByte(to.B, '#') < 0 && bytes.IndexByte(to.B, '~') < 0
}

// panicked reports a panic of code that handled an arrived message: a codec, or
// a subscriber of dead letters.
func (c *inbound) panicked(v any) {
	c.r.count.panics.Add(1)
	c.r.log.Error("panic while handling a message", "from", c.p.address, "panic", v, "stack", string(debug.Stack()))
}

func (c *inbound) decoder(typ wire.Seen) decoder {
	if typ.Ref == 0 {
		return c.literal(string(typ.B))
	}
	known := c.meaning(typ.Ref)
	if known.decoder == nil {
		known.decoder = c.r.codecs.decoder(c.table.At(typ.Ref))
	}
	return known.decoder
}

// literal returns the decoder of a type that has no number: of a large message,
// or one that found the table full.
func (c *inbound) literal(typ string) decoder {
	d := c.literals[typ]
	if d == nil {
		d = c.r.codecs.decoder(typ)
		if c.literals == nil || len(c.literals) >= maxLiterals {
			c.literals = make(map[string]decoder)
		}
		c.literals[typ] = d
	}
	return d
}

// maxLiterals is how many decoders of types without a number are kept.
const maxLiterals = 256

// sender returns the PID of an envelope's sender. Those that are named by
// number are kept, and so is the process that each has resolved to.
func (c *inbound) sender(e *wire.Head) *pa.PID {
	if e.From.IsZero() {
		return nil
	}
	if e.From.Ref == 0 || len(e.FromAddress.B) > 0 {
		return c.newSender(e)
	}
	key := uint64(e.FromAddress.Ref)<<32 | uint64(e.From.Ref)
	pid := c.senders[key]
	if pid == nil {
		pid = c.newSender(e)
		if c.senders == nil || len(c.senders) >= maxSenders {
			c.senders = make(map[uint64]*pa.PID)
		}
		c.senders[key] = pid
	}
	return pid
}

func (c *inbound) newSender(e *wire.Head) *pa.PID {
	pid := &pa.PID{Address: c.p.address, Id: textOf(e.From, &c.table)}
	if !e.FromAddress.IsZero() {
		pid.Address = textOf(e.FromAddress, &c.table)
		if client := cutVia(pid.Id); client != nil && pid.Address == c.r.self.Address {
			return client // its message comes back
		}
	}
	return pid
}
