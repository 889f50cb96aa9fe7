package entities

import (
	"errors"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"
	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/pqueue"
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

var errUnconfirmed = errors.New("not confirmed for a minute: check that all nodes host the kind, and see the log of the receiver's primary")

// destination is a receiver that has unconfirmed sends.
type destination struct {
	pqueue.Place
	to         shardstate.Key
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

// deliveries is a shard actor's schedule of tries.
type deliveries struct {
	byReceiver map[shardstate.Key]*destination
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
func (sa *shardActor) deliverDue(c *actor.Context[any]) {
	if sa.run == 0 {
		return
	}
	now := time.Now()
	for _, k := range sa.state.TakeNewReceivers() {
		if !k.IsParked() {
			sa.deliveries.schedule(k, now)
		}
	}
	for p := sa.nextDue(c, now); p != nil; p = sa.nextDue(c, now) {
		sa.deliver(c, p, now)
	}
}

// nextDue returns a receiver that is due and whose window is open. If there is none, it has set
// the alarm.
func (sa *shardActor) nextDue(c *actor.Context[any], now time.Time) *destination {
	for window, queue := range sa.deliveries.queues {
		switch {
		case queue.Len() == 0:
		case queue.First().next.After(now):
			sa.wakeAt(c, queue.First().next)
		case !sa.MayAct():
			sa.wakeAt(c, now.Add(leasePollInterval))
		case !sa.isOpen(window, now):
			sa.wakeAt(c, sa.nextPeriod(now)) // an answer may open it earlier
		default:
			return queue.First()
		}
	}
	return nil
}

// schedule makes a receiver due now, unless a confirmation of it is awaited.
func (m *deliveries) schedule(k shardstate.Key, now time.Time) {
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
func (sa *shardActor) deliver(c *actor.Context[any], p *destination, now time.Time) {
	list, low, left := sa.state.NextSends(p.to, p.confirmed, packetSends, packetSize)
	switch {
	case !left:
		sa.deliveries.queues[p.window].Remove(p)
		delete(sa.deliveries.byReceiver, p.to)
	case len(list) == 0: // until its confirmation is in the shard's state
		sa.deliveries.set(p, firstTries, now.Add(maxResendBackoff))
	case !p.to.Durable():
		sa.useWindow(p, p.window, sa.periodOf(now), packetCost(list[:1]))
		sa.askVolatile(c, p, list[0], now)
	case p.window != probes && !sa.canReach(p.to):
		sa.deliveries.set(p, probes, now)
	default:
		sa.useWindow(p, p.window, sa.periodOf(now), packetCost(list))
		sa.sendPacket(p, list, low, now)
	}
}

// canReach reports whether this node knows a durable receiver's kind and its primary.
func (sa *shardActor) canReach(to shardstate.Key) bool {
	return sa.rt.hasKind(to.Kind) && sa.rt.backend.Reachable(sa.rt.ShardOf(slots.Of(to.ID)))
}

// sendPacket sends to a durable entity.
func (sa *shardActor) sendPacket(p *destination, list []*durablepb.Send, low uint64, now time.Time) {
	p.sent = list[len(list)-1].GetNumber()
	if p.backoff == 0 {
		p.since = now
	} else if now.Sub(p.since) >= warnAfter {
		sa.rt.log.Warn("durable send is delayed", "kind", p.to.Kind, "id", p.to.ID, "error", errUnconfirmed)
	}
	sa.scheduleResend(p, now)
	if sa.rt.hasKind(p.to.Kind) {
		sa.rt.sys.Proto().Root.Send(receiverPID(p.to, sa.rt.sys), &pa.MessageEnvelope{
			Message: &durablepb.Delivery{Shard: uint32(sa.shard), Low: low, Sends: list}, Sender: sa.turns.confirmTo(p.to.Kind),
		})
	} else if expired(list[0], p.began, now) {
		sa.abandon(p, list[0], ErrBadID)
	}
}

// scheduleResend schedules the next try, with exponential backoff.
func (sa *shardActor) scheduleResend(p *destination, now time.Time) {
	limit := maxResendBackoff
	if !p.to.Durable() {
		limit = maxRefusedBackoff
	}
	p.backoff = min(max(2*p.backoff, minResendBackoff), limit)
	window := retries
	if p.backoff >= maxResendBackoff {
		window = probes
	}
	sa.deliveries.set(p, window, now.Add(p.backoff))
}

// expired reports whether to give up a send that this primary has tried since began.
func expired(s *durablepb.Send, began, now time.Time) bool {
	return now.Sub(time.Unix(0, s.GetSince())) >= giveUpAfter && now.Sub(began) >= minRetryTime
}

// abandon makes a send a dead letter.
func (sa *shardActor) abandon(p *destination, s *durablepb.Send, reason error) {
	sa.rt.undelivered(p.to, s, reason)
	sa.handleConfirmed(&durablepb.Confirmed{Kind: p.to.Kind, Id: p.to.ID, Number: s.GetNumber()})
}

// handleConfirmed records that a receiver has taken all sends up to a number.
func (sa *shardActor) handleConfirmed(m *durablepb.Confirmed) {
	p := sa.deliveries.byReceiver[shardstate.Key{Kind: m.GetKind(), ID: m.GetId()}]
	if sa.run == 0 || p == nil || m.GetNumber() <= p.confirmed || m.GetNumber() > p.sent {
		return
	}
	p.confirmed, p.backoff = m.GetNumber(), 0
	sa.releaseWindows(p)
	sa.deliveries.set(p, firstTries, time.Now())
	cmd := sa.reserve(Async, proto.Size(m))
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
func (sa *shardActor) handleDelivery(m *call, d *durablepb.Delivery) (finished bool) {
	var slice timeSlice
	e := sa.entity(m)
	last, number := max(sa.state.LastTaken(d.GetShard(), e.key), e.taken[d.GetShard()]), uint64(0)
	if e.rec == nil && sa.rt.cfg.without.memory {
		last = 0
	}
	for _, s := range d.GetSends() {
		if s.GetNumber() > last {
			t := &durablepb.Taken{Shard: d.GetShard(), Number: s.GetNumber(), Low: d.GetLow()}
			if number > last && sa.atLimit(m.kind.lane()) { // the packet was admitted as one message
				break
			}
			if sa.isOwnSend(e, t) && time.Now().Before(e.backoff.pausedUntil) {
				break
			}
			if !slice.next() || !sa.handle(m.derive(incomingSend{s, t})) {
				return false
			}
			if e.taken[d.GetShard()] != s.GetNumber() {
				break
			}
		}
		number = s.GetNumber()
	}
	if number > 0 {
		answer := &durablepb.Confirmed{Kind: e.key.Kind, Id: e.key.ID, Number: number}
		if sa.rt.cfg.without.committed {
			sa.rt.answer(m.from, answer)
			return true
		}
		sa.hold(e, Quorum, m, 0, []output{{to: m.from, answer: answer}})
	}
	return true
}

// sendFailed decides on a send whose handling has failed. After a transient error it is repeated. If
// its type is unknown or its entity has too many timers, it is repeated until it expires. Any other
// is taken as a dead letter, so that it does not block the next ones.
func (sa *shardActor) sendFailed(c *Context, p incomingSend, err error) {
	again := transient(err)
	if errors.Is(err, errUnreadable) || errors.Is(err, errTimers) {
		if again = !expired(p.Send, sa.began, time.Now()); again {
			sa.rt.log.Warn("durable send is delayed", "kind", c.Kind(), "id", c.ID(), "error", err)
		}
	}
	if !again && !sa.rt.cfg.without.refusal {
		sa.takeAsDeadLetter(c.entity, p, err)
	}
}

// expireAtFaulty gives up a send that has waited too long for its receiver to start.
func (sa *shardActor) expireAtFaulty(e *entity, msg any) {
	if p, ok := msg.(incomingSend); ok && !lacksSpace(e.fault) && expired(p.Send, sa.began, time.Now()) {
		sa.takeAsDeadLetter(e, p, e.fault)
	}
}

func (sa *shardActor) takeAsDeadLetter(e *entity, p incomingSend, reason error) {
	if sa.propose(e, Quorum, &durablepb.Change{Kind: e.key.Kind, Id: e.key.ID, Taken: p.taken}) == nil {
		e.markTaken(p.taken)
		sa.rt.undelivered(e.key, p.Send, reason)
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
func (rt *Runtime) undelivered(to shardstate.Key, m *durablepb.Send, reason error) {
	rt.log.Warn("durable send dropped", "to", describeReceiver(to, rt.sys), "type", m.GetType(), "error", reason)
	rt.undeliveredSends.Add(1)
	msg, err := shardstate.Decode(shardstate.Message{Type: m.GetType(), Data: m.GetData()})
	if err != nil {
		rt.sys.DeadLetter(receiverPID(to, rt.sys), nil, m, reason)
		return
	}
	rt.sys.DeadLetter(receiverPID(to, rt.sys), nil, msg, reason)
}

// describeReceiver returns a receiver's name for the log.
func describeReceiver(k shardstate.Key, sys *actor.System) string {
	if k.Durable() {
		return k.Kind + "/" + k.ID
	}
	return withCluster(k.ID, sys.Name())
}

// receiverPID is the address of a receiver, nil if it has none in this system.
func receiverPID(k shardstate.Key, sys *actor.System) *pa.PID {
	if k.Durable() {
		return entityPID(k.Kind, k.ID)
	}
	ref, _ := receiverRef(k, sys)
	return ref.PID()
}

func entityPID(kind, id string) *pa.PID { return pa.NewPID(actor.EntityAddress, kind+"/"+id) }
