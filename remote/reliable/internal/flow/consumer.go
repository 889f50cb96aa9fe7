package flow

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/remote/reliable/internal/reliablepb"
)

// ErrTooManyProducers means that a new producer would exceed the limit.
var ErrTooManyProducers = errors.New("flow: too many producers")

// ErrStale means that a letter comes from a former incarnation of its producer.
var ErrStale = errors.New("flow: message from a previous incarnation of the producer")

// Limits of a consumer.
type Limits struct {
	Window    uint64        // messages of one producer received and not confirmed
	Producers int           // the most producers that are tracked
	Forget    time.Duration // silence after which a producer makes room for another
}

// Consumer receives letters (sequenced messages) from many producers, and accepts each message once
// while it lives. It holds at most one window per producer.
type Consumer struct {
	session       uint64
	limits        Limits
	producers     map[string]*producerState
	acksDue       []string          // producers that are owed an ack, in the order of their letters
	urgent        bool              // one of those acks must be sent immediately
	acksToUnknown []*reliablepb.Ack // to producers that it does not know
}

// producerState is what a consumer knows of one producer.
type producerState struct {
	stream, epoch  uint64
	received       uint64
	unconfirmed    []uint64 // received and not confirmed, ascending
	grantedUpTo    uint64   // the demand in the last ack
	gapReported    bool     // a gap was reported and nothing new came since
	ackDue, resend bool
	lastLetterAt   time.Time
}

// confirmed returns the sequence number up to which all messages are confirmed.
func (f *producerState) confirmed() uint64 {
	if len(f.unconfirmed) > 0 {
		return f.unconfirmed[0] - 1
	}
	return f.received
}

// upTo returns the demand: the highest sequence number that fits into the window. It never decreases, and
// one slow message does not hold up later ones.
func (f *producerState) upTo(window uint64) uint64 {
	return f.received + window - uint64(len(f.unconfirmed))
}

// NewConsumer returns a consumer. session must not be 0. It should differ from the previous
// consumer's, or producers take longer to notice the restart.
func NewConsumer(session uint64, l Limits) *Consumer {
	return &Consumer{session: session, limits: l, producers: make(map[string]*producerState)}
}

// Receive reports whether l carries the next new message. If so, the caller passes it to the
// application and later calls Confirm. Other letters cause at most an ack.
func (c *Consumer) Receive(now time.Time, l *reliablepb.Letter) (take bool, _ error) {
	if l.Base == 0 || l.Seq < l.Base {
		return false, fmt.Errorf("flow: letter %d with base %d", l.Seq, l.Base)
	}
	f, err := c.producerFor(now, l)
	if f == nil {
		return false, err
	}
	f.lastLetterAt = now
	if l.Base > f.received+1 {
		// A former incarnation confirmed what is missing. This one had started from an old letter
		// with an outdated base.
		f.received, f.gapReported = l.Base-1, false
	}
	if l.Probe { // the letters before it may only have waited in the mailbox
		c.scheduleAck(l.Producer, f, l.Sent == 0 || f.received < l.Sent)
		c.urgent = true
	}
	switch {
	case l.Seq <= f.received: // a duplicate, so its ack may have been lost
		c.scheduleAck(l.Producer, f, false)
	case l.Seq > f.received+1:
		if !f.gapReported { // report it once, since each following letter shows the same gap
			f.gapReported = true
			c.scheduleAck(l.Producer, f, true)
		}
	case uint64(len(f.unconfirmed)) >= c.limits.Window: // the letter exceeds the window
		c.scheduleAck(l.Producer, f, false)
	default:
		f.received, f.gapReported = l.Seq, false
		f.unconfirmed = append(f.unconfirmed, l.Seq)
		c.scheduleAck(l.Producer, f, false) // even if it is held: the producer limits the bytes in flight
		return true, nil
	}
	return false, nil
}

// producerFor returns the state of a letter's producer, or nil if the letter must be ignored.
func (c *Consumer) producerFor(now time.Time, l *reliablepb.Letter) (*producerState, error) {
	f := c.producers[l.Producer]
	ackDue := f != nil && f.ackDue
	if f != nil && (l.Stream < f.stream || l.Stream == f.stream && l.Epoch < f.epoch) {
		if now.Sub(f.lastLetterAt) < c.limits.Forget {
			return nil, ErrStale
		}
		f = nil // treat it as a new producer, whose clock was set back or whose queue was restored
	}
	switch {
	case f != nil && l.Stream == f.stream:
		f.epoch = l.Epoch // a producer that restarts with its queue continues the sequence
		return f, nil
	case l.Seq != l.Base:
		c.Drop(l) // a stream starts only at its base
		return nil, nil
	case f == nil && !c.makeRoom(now):
		return nil, ErrTooManyProducers
	}
	f = &producerState{stream: l.Stream, epoch: l.Epoch, received: l.Base - 1, ackDue: ackDue}
	c.producers[l.Producer] = f
	c.scheduleAck(l.Producer, f, false) // opens the window
	return f, nil
}

// Drop discards a letter from an unknown producer, and replies with an ack. The producer then sees a new
// session, and resends from its base. Only a few such acks are queued, since producers retry.
func (c *Consumer) Drop(l *reliablepb.Letter) {
	const enough = 16
	a := &reliablepb.Ack{Producer: l.Producer, Stream: l.Stream, Epoch: l.Epoch, Session: c.session, Resend: true}
	known := func(s *reliablepb.Ack) bool { return proto.Equal(s, a) }
	if len(c.acksToUnknown) < enough && !slices.ContainsFunc(c.acksToUnknown, known) {
		c.acksToUnknown = append(c.acksToUnknown, a)
	}
}

// makeRoom makes room for one more producer.
func (c *Consumer) makeRoom(now time.Time) bool {
	if len(c.producers) < c.limits.Producers {
		return true
	}
	maps.DeleteFunc(c.producers, func(_ string, f *producerState) bool {
		return len(f.unconfirmed) == 0 && !f.ackDue && now.Sub(f.lastLetterAt) >= c.limits.Forget
	})
	return len(c.producers) < c.limits.Producers
}

// Confirm records that the application is done with a message that was accepted. They may be
// confirmed in any order; acks report only the confirmed prefix.
func (c *Consumer) Confirm(producer string, stream, seq uint64) {
	f := c.producers[producer]
	if f == nil || f.stream != stream {
		return
	}
	i, ok := slices.BinarySearch(f.unconfirmed, seq)
	if !ok {
		return
	}
	f.unconfirmed = slices.Delete(f.unconfirmed, i, i+1)
	c.scheduleAck(producer, f, false)
}

// Reject takes back the last accepted message, after the application failed on it. It counts as
// lost, so the producer resends it.
func (c *Consumer) Reject(producer string) {
	f := c.producers[producer]
	f.received, f.unconfirmed = f.received-1, f.unconfirmed[:len(f.unconfirmed)-1]
}

func (c *Consumer) scheduleAck(producer string, f *producerState, resend bool) {
	f.resend = f.resend || resend
	if !f.ackDue {
		f.ackDue = true
		c.acksDue = append(c.acksDue, producer)
	}
	c.urgent = c.urgent || f.resend || f.upTo(c.limits.Window)-f.grantedUpTo >= max(1, c.limits.Window/2)
}

// AcksDue reports whether acks wait to be sent, and whether one is urgent: a producer is about to
// run out of demand, or must resend. Other acks may wait until the consumer is idle, so that one
// covers many letters.
func (c *Consumer) AcksDue() (due, urgent bool) {
	return len(c.acksDue)+len(c.acksToUnknown) > 0, c.urgent || len(c.acksToUnknown) > 0
}

// Acks returns and clears the pending acks.
func (c *Consumer) Acks() []*reliablepb.Ack {
	acks := c.acksToUnknown
	c.acksToUnknown = nil
	for _, id := range c.acksDue {
		f := c.producers[id]
		upTo := f.upTo(c.limits.Window)
		acks = append(acks, &reliablepb.Ack{
			Producer: id, Stream: f.stream, Epoch: f.epoch, Session: c.session,
			Received: f.received, Confirmed: f.confirmed(), UpTo: upTo, Resend: f.resend,
		})
		f.ackDue, f.resend, f.grantedUpTo = false, false, upTo
	}
	c.acksDue, c.urgent = c.acksDue[:0], false
	return acks
}
