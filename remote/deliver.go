package remote

import (
	"bytes"
	"runtime/debug"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/remote/internal/wire"
)

// This file delivers the user messages of an inbound connection. The receiver, type or sender that an entry
// of the name table refers to is looked up once and then cached.

// deliverBatch delivers each message of a batch or makes it a dead letter. If keep is set, the
// messages may retain their payloads.
func (c *inbound) deliverBatch(b *wire.Batch, keep bool) {
	if n := c.table.Resets(); n != c.resets { // the name table was reset, so the caches are stale
		c.resets, c.resolved, c.senders = n, nil, nil
	}
	c.r.count.received.Add(uint64(b.Len()))
	c.stats.received.Add(uint64(b.Len()))
	for i := 0; i < b.Len(); {
		i = c.deliverFrom(b, i, keep)
	}
}

// deliverFrom delivers the messages from index i on. It returns where to continue: at the end, or
// after a message whose handling panicked.
func (c *inbound) deliverFrom(b *wire.Batch, i int, keep bool) (next int) {
	defer func() {
		if v := recover(); v != nil {
			c.reportPanic(v)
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
			c.r.rejectMessage(d.to, d.from, undecoded(textOf(e.Type, &c.table), e.Payload), d.refused)
			continue
		}
		msg, err := d.decoder(e.Payload, keep)
		switch {
		case err != nil:
			c.r.count.undecodable.Add(1)
			pid := &pa.PID{Address: c.r.self.Address, Id: textOf(e.To, &c.table)}
			c.r.sys.DeadLetter(pid, d.from, undecoded(textOf(e.Type, &c.table), e.Payload), err)
		case d.answer:
			c.r.sys.DeliverAnswer(c.p.address, e.To.B, d.from, e.Headers, msg)
		case d.receiver == nil:
			c.r.sys.DeliverWith(d.to, d.from, e.Headers, msg)
		default:
			d.receiver.Deliver(d.from, e.Headers, msg)
		}
	}
	return i
}

// destination is a resolved envelope head. The envelopes of a batch that share the head share it
// too.
type destination struct {
	head    *wire.Head
	answer  bool   // the message is a reply, whose single-use id is not worth converting to a string
	to      string // the receiver's id, unless answer is set
	refused error  // if not nil, why other nodes may not reach the receiver
	from    *pa.PID
	decoder decoder

	receiver inlet // nil if the receiver's id is not in the name table
}

func (c *inbound) resolve(h *wire.Head, d *destination) {
	*d = destination{head: h, answer: isAnswer(h.To), from: c.sender(h), decoder: c.decoder(h.Type)}
	if key, ok := askKeyOf(h.To); ok {
		c.p.replies.add(key)
	}
	if d.answer {
		return
	}
	d.to = textOf(h.To, &c.table)
	if pid := parseViaID(d.to); pid != nil {
		d.receiver = relay{c.r, pid}
		d.decoder = relayDecoder(textOf(h.Type, &c.table))
		return
	}
	if h.To.Ref == 0 {
		d.refused = c.r.checkExposed(d.to)
		return
	}
	known := c.resolvedName(h.To.Ref)
	if !known.staysExposed {
		d.refused = c.r.checkExposed(d.to)
		if d.refused != nil {
			return
		}
	}
	if known.receiver == nil {
		known.staysExposed = c.r.staysExposed(d.to)
		known.receiver = c.r.sys.inlet(d.to)
	}
	d.receiver = known.receiver
}

// resolvedName caches the receiver or the decoder that an entry of the name table stands for.
type resolvedName struct {
	receiver     inlet
	staysExposed bool // the receiver needs no further check
	decoder      decoder
}

func (c *inbound) resolvedName(ref uint32) *resolvedName {
	if more := c.table.Len() - len(c.resolved); more > 0 {
		c.resolved = append(c.resolved, make([]resolvedName, more)...)
	}
	return &c.resolved[ref-1]
}

// isAnswer reports whether to is the reply id of a local ask. Any node that knows such an id may reply. Ids
// that name an incarnation or a client are excluded, and get the usual checks.
func isAnswer(to wire.ParsedText) bool {
	return to.Ref == 0 && len(to.B) > len(askPrefix) && string(to.B[:len(askPrefix)]) == askPrefix &&
		bytes.IndexByte(to.B, '#') < 0 && bytes.IndexByte(to.B, '~') < 0
}

// reportPanic reports a panic of code that handled an arrived message: a codec, or
// a subscriber of dead letters.
func (c *inbound) reportPanic(v any) {
	c.r.count.panics.Add(1)
	c.r.log.Error("panic while handling a message", "from", c.p.address, "panic", v, "stack", string(debug.Stack()),
		"remedy", "fix the codec or dead-letter subscriber in the stack")
}

func (c *inbound) decoder(typ wire.ParsedText) decoder {
	if typ.Ref == 0 {
		return c.literalDecoder(string(typ.B))
	}
	known := c.resolvedName(typ.Ref)
	if known.decoder == nil {
		known.decoder = c.r.codecs.decoder(c.table.At(typ.Ref))
	}
	return known.decoder
}

// literalDecoder returns the decoder of a type that is not in the name table, because the message is large
// or the table was full.
func (c *inbound) literalDecoder(typ string) decoder {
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

// maxLiterals limits the number of decoders that literalDecoder caches.
const maxLiterals = 256

// sender returns the PID of an envelope's sender. The PIDs of senders in the name table are cached, which
// also caches the process that each resolves to.
func (c *inbound) sender(e *wire.Head) *pa.PID {
	if e.From.IsZero() {
		return nil
	}
	if e.TimeLeft.Valid {
		pid := c.newSender(e)
		actor.SetTimeLeft(pid, e.TimeLeft.Duration())
		return pid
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
		if client := parseViaID(pid.Id); client != nil && pid.Address == c.r.self.Address {
			return client // the sender is a client of this node
		}
	}
	return pid
}
