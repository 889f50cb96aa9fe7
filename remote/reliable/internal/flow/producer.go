package flow

import (
	"errors"
	"fmt"
	"time"

	"github.com/pando-go/pando/remote/reliable/internal/reliablepb"
)

// ErrQueueBehind is Ack's error if the consumer has a number that was never sent. The queue has lost its
// end or is an older copy, so that consumer mistakes new messages for duplicates.
var ErrQueueBehind = errors.New("flow: the consumer acknowledged more than was sent")

// Timing of a producer.
type Timing struct {
	Resend    time.Duration // until the oldest unconfirmed message is sent again
	ResendMax time.Duration // the interval doubles up to this while nothing changes
}

// Producer keeps messages until one consumer has confirmed them.
//
// Until the first ack establishes a session, it sends only the oldest message, repeatedly and
// regardless of demand. After that it sends as far as the demand allows.
type Producer struct {
	id            string
	stream, epoch uint64
	timing        Timing

	base        uint64   // the oldest unconfirmed number; the next one if there is none
	unconfirmed [][]byte // payloads from base on
	offsets     []int64  // for each of these, the bytes of all payloads before it
	offered     int64    // the bytes of all payloads
	highestSent uint64   // the highest number sent, possibly by a former incarnation

	session     uint64 // the consumer's session, or 0 before its first ack
	received    uint64 // in this session
	upTo        uint64 // demand of this session
	window      uint64 // the largest window that any ack has granted
	sent        uint64 // the highest number sent to this session, and not known to be lost
	resentAfter uint64 // the Received value of the last ack that caused a resend
	probing     bool   // a probe is on its way

	resendInterval time.Duration
	wake           time.Time // zero: nothing is unconfirmed
	out            []*reliablepb.Letter
}

// NewProducer returns a producer whose first message gets the number base. What a
// former incarnation left unconfirmed is offered again by the caller, in order: see [Producer.MarkAllSent].
func NewProducer(id string, stream, epoch, base uint64, t Timing) *Producer {
	return &Producer{id: id, stream: stream, epoch: epoch, timing: t, base: base, highestSent: base - 1, sent: base - 1, resendInterval: t.Resend}
}

// MarkAllSent records that a former incarnation may have sent all that was offered so far.
func (p *Producer) MarkAllSent() { p.highestSent = p.Next() - 1 }

// Next is the number of the next message.
func (p *Producer) Next() uint64 { return p.base + uint64(len(p.unconfirmed)) }

// Demand returns how many more messages could be sent immediately. Until the consumer responds, only one
// may be unconfirmed.
func (p *Producer) Demand() uint64 {
	if limit := p.limit(); limit >= p.Next() {
		return limit - p.Next() + 1
	}
	return 0
}

// limit is the highest number that may be sent. The oldest message needs no demand:
// it is how a consumer learns of the producer.
func (p *Producer) limit() uint64 {
	if p.session == 0 {
		return p.base
	}
	return max(p.base, p.upTo)
}

// Offer takes a message and returns its number. The caller bounds how many are
// unconfirmed.
func (p *Producer) Offer(now time.Time, payload []byte) uint64 {
	p.unconfirmed, p.offsets = append(p.unconfirmed, payload), append(p.offsets, p.offered)
	p.offered += int64(len(payload))
	p.sendAllowed(now)
	return p.Next() - 1
}

// sendAllowed sends what may be sent, and keeps the timer running while there is anything
// to be confirmed.
func (p *Producer) sendAllowed(now time.Time) {
	for limit := min(p.limit(), p.Next()-1); p.sent < limit && p.bytesInFlight() < maxInFlight; {
		p.sent++
		p.emit(p.sent, false)
	}
	switch {
	case len(p.unconfirmed) == 0:
		p.wake = time.Time{}
	case p.wake.IsZero():
		p.wake = now.Add(p.timeout())
	}
}

// maxInFlight is a quarter of the transport's default queue, which a window of large messages would overflow.
const maxInFlight = 4 << 20

// bytesInFlight returns the size of the messages that were sent but not received. At least one message must
// be unsent.
func (p *Producer) bytesInFlight() int64 {
	first := min(max(p.received+1, p.base), p.sent+1)
	return p.offsets[p.sent+1-p.base] - p.offsets[first-p.base]
}

// timeout adds the time that a link of 2 Mbit/s needs for a large probe.
func (p *Producer) timeout() time.Duration {
	return p.resendInterval + time.Duration(len(p.unconfirmed[0])/(64<<10))*time.Second/4
}

func (p *Producer) emit(seq uint64, probe bool) {
	p.highestSent = max(p.highestSent, seq)
	p.out = append(p.out, &reliablepb.Letter{
		Producer: p.id, Stream: p.stream, Epoch: p.epoch,
		Seq: seq, Base: p.base, Probe: probe, Message: p.unconfirmed[seq-p.base],
	})
}

// Tick resends the oldest message when that is due. This recovers from a lost letter or a lost ack.
func (p *Producer) Tick(now time.Time) {
	if p.wake.IsZero() || now.Before(p.wake) {
		return
	}
	p.sent = max(p.sent, p.base)
	p.emit(p.base, true)
	p.out[len(p.out)-1].Sent, p.probing = p.sent, true
	if p.session != 0 { // no backoff before the first ack, since the consumer may start at any moment
		p.resendInterval = min(2*p.resendInterval, p.timing.ResendMax)
	}
	p.wake = now.Add(p.timeout())
}

// Ack handles the consumer's ack. It returns an error and changes nothing if the ack is impossible,
// or for another stream or incarnation.
func (p *Producer) Ack(now time.Time, a *reliablepb.Ack) error {
	switch {
	case a.Stream != p.stream || a.Epoch != p.epoch:
		return fmt.Errorf("flow: ack of stream %d epoch %d, this is %d epoch %d", a.Stream, a.Epoch, p.stream, p.epoch)
	case a.Session == 0:
		return errors.New("flow: ack without a session")
	case a.Received > p.highestSent:
		return fmt.Errorf("%w: %d, not %d", ErrQueueBehind, a.Received, p.highestSent)
	case a.Confirmed > a.Received:
		return fmt.Errorf("flow: ack of %d received and %d confirmed", a.Received, a.Confirmed)
	}
	raise(&p.window, a.UpTo-min(a.UpTo, a.Received))
	progress := p.observeSession(a.Session)
	progress = raise(&p.received, a.Received) || progress
	progress = raise(&p.upTo, a.UpTo) || progress
	progress = p.confirm(a.Confirmed) || progress
	p.sent = max(p.sent, p.base-1)
	if a.Resend && (p.probing || a.Received > p.resentAfter) {
		// Resend only once per gap, unless this ack answers a probe. Every letter in transit may report the
		// same gap.
		p.sent = max(a.Received, p.base-1)
		p.resentAfter, p.probing = a.Received, false
	}
	if progress {
		p.resendInterval, p.wake = p.timing.Resend, time.Time{}
	}
	p.sendAllowed(now)
	return nil
}

// observeSession resets the session state if the session has changed: that consumer has received
// and granted nothing. If the ack was a delayed one of an old session, the answer to the next
// letter restores the current one.
func (p *Producer) observeSession(session uint64) bool {
	if session == p.session {
		return false
	}
	p.session, p.received, p.upTo, p.sent, p.resentAfter = session, 0, 0, p.base-1, 0
	return true
}

func raise(v *uint64, to uint64) bool {
	up := to > *v
	*v = max(*v, to)
	return up
}

// confirm drops all messages up to seq, and reports whether there were any.
func (p *Producer) confirm(seq uint64) bool {
	if seq < p.base {
		return false
	}
	n := seq - p.base + 1
	clear(p.unconfirmed[:n]) // let the payloads be garbage collected
	p.unconfirmed, p.offsets, p.base = p.unconfirmed[n:], p.offsets[n:], seq+1
	return true
}

// Ready returns and clears the letters to send, and when Tick is due; zero is never.
func (p *Producer) Ready() ([]*reliablepb.Letter, time.Time) {
	out := p.out
	p.out = nil
	return out, p.wake
}
