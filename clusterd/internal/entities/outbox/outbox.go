package outbox

import (
	"time"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/primitives/pqueue"
)

const (
	// A packet has at most this many sends and bytes, unless its only send is larger.
	packetSends = 100
	packetBytes = 256 << 10

	// MinBackoff is the time before the first retransmission. It doubles up to maxBackoff, or up to
	// maxVolatileBackoff if the receiver is not a durable entity.
	MinBackoff         = 500 * time.Millisecond
	maxBackoff         = 10 * time.Second
	maxVolatileBackoff = time.Minute

	// The timeout of a repeated ask doubles between these bounds.
	minAskTimeout, maxAskTimeout = 10 * time.Second, 15 * time.Minute
	// The first ask for a send outlasts its repetitions. A receiver with a long mailbox answers that
	// one first, and would otherwise get repetitions faster than it handles them.
	firstAskTimeout = time.Hour
)

// Config configures an [Outbox].
type Config struct {
	// State is the shard's committed state, which holds the sends.
	State *shardstate.State
	// LastNumber is the highest number that earlier runs have committed.
	LastNumber uint64
	// Windows is shared by the outboxes of a node.
	Windows *Windows
	// Reachable reports whether this node knows the kind and the primary of a durable receiver.
	Reachable func(shardstate.Key) bool
}

// Outbox schedules the sends of one shard during one run.
type Outbox struct {
	state      *shardstate.State
	reachable  func(shardstate.Key) bool
	lastNumber uint64
	share      share
	// Each of receivers is in the queue of the window that its next attempt will use.
	receivers map[shardstate.Key]*receiver
	queues    [windowCount]pqueue.Queue[*receiver]
}

// receiver is an entity or actor that has unconfirmed sends.
type receiver struct {
	pqueue.Place
	key shardstate.Key
	// sent and confirmed are the last numbers that were transmitted and confirmed.
	sent, confirmed uint64
	// began is the time of this run's first attempt, and silentSince that of the first unanswered one.
	began, silentSince time.Time
	// backoff is the time between the last attempt and the next, or 0 after a confirmation.
	backoff time.Duration
	// askTimeout is the time after which an ask is repeated, or 0 after a refusal.
	askTimeout time.Duration
	// next and window describe the next attempt.
	next   time.Time
	window window
	used   usages
}

// Before orders receivers by their next attempt.
func (r *receiver) Before(o *receiver) bool { return r.next.Before(o.next) }

// New returns an outbox in which all stored sends are due. A state has one open outbox at a time.
func New(cfg Config) *Outbox {
	cfg.State.TrackReceivers()
	return &Outbox{
		state: cfg.State, reachable: cfg.Reachable, lastNumber: cfg.LastNumber,
		share: share{node: cfg.Windows}, receivers: map[shardstate.Key]*receiver{},
	}
}

// Close ends the run. The unconfirmed sends stay in the state.
func (o *Outbox) Close() { o.state.UntrackReceivers() }

// Number returns the number for a new send. It follows the clock, so that a shard which is restored
// from a backup does not repeat the numbers that it has used since.
func (o *Outbox) Number(now time.Time) uint64 {
	o.lastNumber = max(o.lastNumber, uint64(now.UnixMicro())) + 1
	return o.lastNumber
}

// Idle reports whether there is no send and no receiver, so that Next need not be called.
func (o *Outbox) Idle() bool { return len(o.receivers) == 0 && o.state.Unconfirmed() == 0 }

// Next returns when to call Due, or the zero time if no send waits. A commit or a confirmation may
// make a packet due earlier.
func (o *Outbox) Next(now time.Time) time.Time {
	_, at := o.first(now)
	return at
}

// Due returns a packet to transmit now, if there is one, and schedules its retransmission.
func (o *Outbox) Due(now time.Time) (Packet, bool) {
	for {
		r, _ := o.first(now)
		if r == nil {
			return Packet{}, false
		}
		switch sends, low, left := o.state.NextSends(r.key, r.confirmed, packetSends, packetBytes); {
		case !left:
			o.queues[r.window].Remove(r)
			delete(o.receivers, r.key)
		case len(sends) == 0: // its confirmation is not committed yet
			o.schedule(r, firstAttempts, now.Add(maxBackoff))
		case !r.key.Durable():
			return o.ask(r, sends[:1], now), true
		case r.window != probes && !o.reachable(r.key):
			o.schedule(r, probes, now)
		default:
			if r.backoff == 0 {
				r.silentSince = now
			}
			p := o.transmit(r, sends, now)
			p.Low = low
			o.backOff(r, now)
			return p, true
		}
	}
}

// Confirm records that a receiver has taken all sends up to a number. If it returns true, the caller
// must commit the confirmation.
func (o *Outbox) Confirm(c *durablepb.Confirmed, now time.Time) bool {
	r := o.receivers[shardstate.Key{Kind: c.GetKind(), ID: c.GetId()}]
	if r == nil || c.GetNumber() <= r.confirmed || c.GetNumber() > r.sent {
		return false
	}
	r.confirmed, r.backoff = c.GetNumber(), 0
	o.share.release(&r.used)
	o.schedule(r, firstAttempts, now)
	return true
}

// IsConfirmed reports whether the receiver of a committed send has confirmed it.
func (o *Outbox) IsConfirmed(s *durablepb.Send) bool {
	r := o.receivers[shardstate.Key{Kind: s.Kind, ID: s.Id}]
	return r == nil || s.Number <= r.confirmed
}

// Awaits reports whether a packet is from this outbox, and its first send is unconfirmed.
func (o *Outbox) Awaits(p Packet) bool {
	return o.receivers[p.To] == p.receiver && p.Sends[0].GetNumber() > p.receiver.confirmed
}

// Settle records the result for the first send of a packet that the outbox awaits. It returns a
// confirmation that the caller must commit, or nil.
func (o *Outbox) Settle(p Packet, result Result, now time.Time) *durablepb.Confirmed {
	r := p.receiver
	o.share.release(&r.used)
	switch result {
	case TimedOut: // the repetition is already scheduled
		return nil
	case Refused:
		r.askTimeout = 0
		o.backOff(r, now)
		return nil
	case Handled:
		r.askTimeout = 2 * now.Sub(p.sentAt)
	case Abandoned:
		r.askTimeout = min(2*now.Sub(p.sentAt), maxAskTimeout)
	}
	c := &durablepb.Confirmed{Kind: p.To.Kind, Id: p.To.ID, Number: p.Sends[0].GetNumber()}
	o.Confirm(c, now)
	return c
}

// first returns a receiver that is due and whose window is open, or else the time to look again.
func (o *Outbox) first(now time.Time) (due *receiver, next time.Time) {
	o.addReceivers(now)
	for w := range windowCount {
		if o.queues[w].Len() == 0 {
			continue
		}
		r := o.queues[w].First()
		at := r.next
		if !at.After(now) {
			if o.share.isOpen(w, now) {
				return r, now
			}
			at = o.share.node.nextPeriod(now)
		}
		if next.IsZero() || at.Before(next) {
			next = at
		}
	}
	return nil, next
}

// addReceivers makes the receivers of newly committed sends due, unless they owe a confirmation.
func (o *Outbox) addReceivers(now time.Time) {
	for _, key := range o.state.TakeNewReceivers() {
		if key.IsParked() {
			continue
		}
		r := o.receivers[key]
		if r == nil {
			r = &receiver{key: key, began: now}
			o.receivers[key] = r
		}
		if !r.Queued() || r.sent <= r.confirmed && r.next.After(now) { // one that is due keeps its place
			o.schedule(r, firstAttempts, now)
		}
	}
}

// ask returns the packet for a receiver that is not a durable entity.
func (o *Outbox) ask(r *receiver, sends []*durablepb.Send, now time.Time) Packet {
	repeated := r.sent == sends[0].GetNumber() && r.askTimeout != 0
	p, next := o.transmit(r, sends, now), retries
	r.askTimeout, p.Timeout = max(r.askTimeout, minAskTimeout), firstAskTimeout
	if repeated {
		r.askTimeout = max(r.askTimeout, min(2*r.askTimeout, maxAskTimeout))
		next, p.Timeout = probes, r.askTimeout
	}
	o.schedule(r, next, now.Add(r.askTimeout+MinBackoff))
	return p
}

func (o *Outbox) transmit(r *receiver, sends []*durablepb.Send, now time.Time) Packet {
	o.share.use(&r.used, r.window, Cost(sends), now)
	r.sent = sends[len(sends)-1].GetNumber()
	return Packet{To: r.key, Sends: sends, receiver: r, sentAt: now}
}

// backOff schedules the next attempt with exponential backoff.
func (o *Outbox) backOff(r *receiver, now time.Time) {
	limit, next := maxBackoff, retries
	if !r.key.Durable() {
		limit = maxVolatileBackoff
	}
	r.backoff = min(max(2*r.backoff, MinBackoff), limit)
	if r.backoff >= maxBackoff {
		next = probes
	}
	o.schedule(r, next, now.Add(r.backoff))
}

func (o *Outbox) schedule(r *receiver, w window, at time.Time) {
	o.queues[r.window].Remove(r)
	r.window, r.next = w, at
	o.queues[w].Set(r)
}
