package durable

import (
	"errors"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"
	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/internal/pqueue"
	"github.com/pando-go/pando/clusterd/sharding/durable/internal/durablepb"
	"github.com/pando-go/pando/clusterd/slots"
)

// This file delivers what the entities of a shard send to others. The sender's shard stores each
// send until it is confirmed. The receiver's shard stores the last number that it took from each
// shard. A packet begins with the receiver's first unconfirmed message, so none overtakes another,
// and a duplicate is known by its number.

const (
	packetSends      = 100       // messages in one packet
	packetSize       = 256 << 10 // their bytes, but for the last one
	minResendBackoff = 500 * time.Millisecond
	maxResendBackoff = 10 * time.Second
	warnAfter        = time.Minute // without a confirmation

	// A send expires after a day, but only if this primary has tried for an hour. All nodes may have
	// been down for a weekend.
	giveUpAfter  = 24 * time.Hour
	minRetryTime = time.Hour
)

var errUnconfirmed = errors.New("not confirmed for a minute: see that all nodes host the kind, and the log of the receiver's primary")

// destination is a receiver that has unconfirmed sends.
type destination struct {
	pqueue.Place
	to         key
	began      time.Time // of the tries of this run
	confirmed  uint64    // it has confirmed everything up to this number
	sent       uint64    // the last number that was sent
	backoff    time.Duration
	since      time.Time     // of the first try that it has not answered, if it is a durable entity
	ackTimeout time.Duration // for an answer, if it is no durable entity
	next       time.Time     // when to send, again or for the first time
	window     int           // of that try
	used       [windows]usage
}

// Before orders destinations by their next try.
func (p *destination) Before(o *destination) bool { return p.next.Before(o.next) }

// deliveries is a home's schedule of tries.
type deliveries struct {
	byReceiver map[key]*destination
	queues     [windows]pqueue.Queue[*destination]
	used       [windows]usage
}

// set schedules a receiver's next try.
func (m *deliveries) set(p *destination, window int, next time.Time) {
	m.queues[p.window].Remove(p)
	p.window, p.next = window, next
	m.queues[window].Set(p)
}

// deliverDue sends what is due.
func (h *home) deliverDue(c *actor.Context[any]) {
	if h.run == 0 {
		return
	}
	now := time.Now()
	for _, k := range h.rep.takeNewReceivers() {
		h.deliveries.schedule(k, now)
	}
	for p := h.nextDue(c, now); p != nil; p = h.nextDue(c, now) {
		h.deliver(c, p, now)
	}
}

// nextDue returns a receiver that is due and whose window is open. If there is none, it has set
// the alarm.
func (h *home) nextDue(c *actor.Context[any], now time.Time) *destination {
	for window, queue := range h.deliveries.queues {
		switch {
		case queue.Len() == 0:
		case queue.First().next.After(now):
			h.wakeAt(c, queue.First().next)
		case !h.MayAct():
			h.wakeAt(c, now.Add(leasePollInterval))
		case !h.isOpen(window, now):
			h.wakeAt(c, h.nextPeriod(now)) // an answer may open it earlier
		default:
			return queue.First()
		}
	}
	return nil
}

// schedule makes a receiver due now, unless a confirmation of it is awaited.
func (m *deliveries) schedule(k key, now time.Time) {
	p := m.byReceiver[k]
	if p == nil {
		p = &destination{to: k, began: now}
		m.byReceiver[k] = p
	}
	if !p.Queued() || p.sent <= p.confirmed && p.next.After(now) { // one that is due keeps its place
		m.set(p, firstTries, now)
	}
}

// deliver sends a receiver the first messages that it has not confirmed.
func (h *home) deliver(c *actor.Context[any], p *destination, now time.Time) {
	list, low, left := h.rep.nextSends(p.to, p.confirmed)
	switch {
	case !left:
		h.deliveries.queues[p.window].Remove(p)
		delete(h.deliveries.byReceiver, p.to)
	case len(list) == 0: // until its confirmation is in the shard's state
		h.deliveries.set(p, firstTries, now.Add(maxResendBackoff))
	case !p.to.durable():
		h.useWindow(p, p.window, h.periodOf(now), packetCost(list[:1]))
		h.askVolatile(c, p, list[0], now)
	case p.window != probes && !h.canReach(p.to):
		h.deliveries.set(p, probes, now)
	default:
		h.useWindow(p, p.window, h.periodOf(now), packetCost(list))
		h.sendPacket(p, list, low, now)
	}
}

// canReach reports whether this node knows a durable receiver's kind and its primary.
func (h *home) canReach(to key) bool {
	return h.svc.kinds[to.kind] != nil && !h.svc.shell.noRoute[h.svc.shardOf(slots.Of(to.id))].Load()
}

// sendPacket sends to a durable entity.
func (h *home) sendPacket(p *destination, list []*durablepb.Send, low uint64, now time.Time) {
	p.sent = list[len(list)-1].GetNumber()
	if p.backoff == 0 {
		p.since = now
	} else if now.Sub(p.since) >= warnAfter {
		h.svc.log.Warn("message of another entity waits", "kind", p.to.kind, "id", p.to.id, "error", errUnconfirmed)
	}
	h.scheduleResend(p, now)
	if h.svc.kinds[p.to.kind] != nil {
		h.svc.sys.Proto().Root.Send(p.to.pid(h.svc.sys), &pa.MessageEnvelope{
			Message: &durablepb.Delivery{Shard: uint32(h.shard), Low: low, Sends: list}, Sender: h.self.PID(),
		})
	} else if expired(list[0], p.began, now) {
		h.abandon(p, list[0], ErrBadID)
	}
}

// scheduleResend schedules the next try, with exponential backoff.
func (h *home) scheduleResend(p *destination, now time.Time) {
	limit := maxResendBackoff
	if !p.to.durable() {
		limit = maxRefusedBackoff
	}
	p.backoff = min(max(2*p.backoff, minResendBackoff), limit)
	window := retries
	if p.backoff >= maxResendBackoff {
		window = probes
	}
	h.deliveries.set(p, window, now.Add(p.backoff))
}

// expired reports whether to give up a send that this primary has tried since began.
func expired(s *durablepb.Send, began, now time.Time) bool {
	return now.Sub(time.Unix(0, s.GetSince())) >= giveUpAfter && now.Sub(began) >= minRetryTime
}

// abandon makes a send a dead letter.
func (h *home) abandon(p *destination, s *durablepb.Send, reason error) {
	h.svc.undelivered(p.to, s, reason)
	h.handleConfirmed(&durablepb.Confirmed{Kind: p.to.kind, Id: p.to.id, Number: s.GetNumber()})
}

// handleConfirmed records that a receiver has taken all sends up to a number.
func (h *home) handleConfirmed(m *durablepb.Confirmed) {
	p := h.deliveries.byReceiver[key{m.GetKind(), m.GetId()}]
	if h.run == 0 || p == nil || m.GetNumber() <= p.confirmed || m.GetNumber() > p.sent {
		return
	}
	p.confirmed, p.backoff = m.GetNumber(), 0
	h.releaseWindows(p)
	h.deliveries.set(p, firstTries, time.Now())
	cmd := h.reserve(Async, proto.Size(m))
	cmd.Confirmed = append(cmd.Confirmed, m)
}

// incomingSend is one message of a delivery.
type incomingSend struct {
	*durablepb.Send
	taken *durablepb.Taken
}

// handleDelivery handles the sends in a packet, skips duplicates, and confirms them once they are
// committed. It stops at the first that cannot be taken now: the sender repeats from there. If it
// returns false it is called again, and skips what it has taken like any duplicate.
func (h *home) handleDelivery(m *call, d *durablepb.Delivery) (finished bool) {
	var slice timeSlice
	e := h.entity(m)
	last, number := max(h.rep.lastTaken(d.GetShard(), e.key), e.taken[d.GetShard()]), uint64(0)
	if e.rec == nil && h.svc.cfg.without.memory {
		last = 0
	}
	for _, s := range d.GetSends() {
		if s.GetNumber() > last {
			t := &durablepb.Taken{Shard: d.GetShard(), Number: s.GetNumber(), Low: d.GetLow()}
			if number > last && h.atLimit(m.kind.lane()) { // the packet was admitted as one message
				break
			}
			if h.isOwnSend(e, t) && time.Now().Before(e.backoff.pausedUntil) {
				break
			}
			if !slice.next() || !h.handle(m.derive(incomingSend{s, t})) {
				return false
			}
			if e.taken[d.GetShard()] != s.GetNumber() {
				break
			}
		}
		number = s.GetNumber()
	}
	if number > 0 {
		answer := &durablepb.Confirmed{Kind: e.key.kind, Id: e.key.id, Number: number}
		if h.svc.cfg.without.committed {
			h.svc.answer(m.from, answer)
			return true
		}
		h.hold(e, Quorum, m, 0, []output{{to: m.from, answer: answer}})
	}
	return true
}

// sendFailed decides on a send whose handling has failed. After a transient error it is repeated. If
// its type is unknown or its entity has too many timers, it is repeated until it expires. Any other
// is taken as a dead letter, so that it does not block the next ones.
func (h *home) sendFailed(c *Context, p incomingSend, err error) {
	again := transient(err)
	if errors.Is(err, errUnreadable) || errors.Is(err, errTimers) {
		if again = !expired(p.Send, h.began, time.Now()); again {
			h.svc.log.Warn("message of another entity waits", "kind", c.Kind(), "id", c.ID(), "error", err)
		}
	}
	if !again && !h.svc.cfg.without.refusal {
		h.takeAsDeadLetter(c.entity, p, err)
	}
}

// expireAtFaulty gives up a send that has waited too long for its receiver to start.
func (h *home) expireAtFaulty(e *entity, msg any) {
	if p, ok := msg.(incomingSend); ok && !errors.Is(e.fault, ErrDiskFull) && expired(p.Send, h.began, time.Now()) {
		h.takeAsDeadLetter(e, p, e.fault)
	}
}

func (h *home) takeAsDeadLetter(e *entity, p incomingSend, reason error) {
	if h.propose(e, Quorum, &durablepb.Change{Kind: e.key.kind, Id: e.key.id, Taken: p.taken}) == nil {
		e.markTaken(p.taken)
		h.svc.undelivered(e.key, p.Send, reason)
	}
}

// markTaken remembers the number of a send ahead of the shard's state, which has it once the command is
// applied.
func (e *entity) markTaken(t *durablepb.Taken) {
	if t == nil {
		return
	}
	if e.taken == nil {
		e.taken = map[uint32]uint64{}
	}
	e.taken[t.GetShard()] = t.GetNumber()
}

// undelivered reports a send that will never be handled: it is logged, counted and made a dead letter.
func (s *service) undelivered(to key, m *durablepb.Send, reason error) {
	s.log.Warn("durable send dropped", "to", to.describe(s.sys), "type", m.GetType(), "error", reason)
	s.shell.setStatus(func(s *Status) { s.Undelivered++ })
	msg, err := decode(event{m.GetType(), m.GetData()})
	if err != nil {
		s.sys.DeadLetter(to.pid(s.sys), nil, m, reason)
		return
	}
	s.sys.DeadLetter(to.pid(s.sys), nil, msg, reason)
}

// durable tells whether a receiver is a durable entity.
func (k key) durable() bool { return k.kind != "" }

// describe returns a receiver's name for the log.
func (k key) describe(sys *actor.System) string {
	if k.durable() {
		return k.kind + "/" + k.id
	}
	return withCluster(k.id, sys.Name())
}

// pid is the address of a receiver, nil if it has none in this system.
func (k key) pid(sys *actor.System) *pa.PID {
	if k.durable() {
		return entityPID(k.kind, k.id)
	}
	ref, _ := k.ref(sys)
	return ref.PID()
}

func entityPID(kind, id string) *pa.PID { return pa.NewPID(actor.EntityAddress, kind+"/"+id) }
