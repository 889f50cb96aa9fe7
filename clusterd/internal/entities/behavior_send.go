package entities

import (
	"errors"
	"time"

	"github.com/pando-go/pando/clusterd/internal/entities/commitlog"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/outbox"
)

// incomingSend is one message of a delivery.
type incomingSend struct {
	*durablepb.Send
	taken *durablepb.Taken
}

// handleDelivery handles the new sends of a packet, and confirms them. It stops at the first that cannot
// be taken now: the sender repeats from there. If it returns false it is called again, and skips what
// it has taken like any duplicate.
func (x *behaviorExecutor) handleDelivery(m *call, d *durablepb.Delivery) (finished bool) {
	var slice timeSlice
	e := x.entity(m)
	m.origin = x.run.originOf(d)
	for i, s := range untakenSends(x.run, &e.entity, d) {
		if i > 0 && x.run.log.Full(m.kind.Level) { // the packet was admitted as one message
			break
		}
		mark := takenMark(d, s)
		if e.isOwnSend(mark, x.run.shard.index) && time.Now().Before(e.backoff.pausedUntil) {
			break
		}
		if !slice.next() || !x.handle(m.derive(incomingSend{s, mark})) {
			return false
		}
		if e.taken[d.Shard] != s.Number {
			break
		}
	}
	x.run.acknowledge(&e.entity, m, d, false)
	confirmTaken(x.run, &e.entity, m, d)
	return true
}

// sendFailed decides on a send whose handling has failed. After a transient error it is repeated. If
// its type is unknown or its entity has too many timers, it is repeated until it expires. Any other
// is taken as a dead letter, so that it does not block the next ones.
func (x *behaviorExecutor) sendFailed(c *Context, p incomingSend, err error) {
	x.run.noteFailedSend(c.entity.key, p.taken.Shard, p.Send, err.Error())
	again := transient(err)
	if errors.Is(err, errUnreadable) || errors.Is(err, errTimers) {
		again = !outbox.Expired(p.Send, x.run.began, time.Now())
		if again {
			x.rt.log.Warn("send is delayed", "kind", c.Kind(), "id", c.ID(), "error", err,
				"remedy", "deploy a program that knows the type, or let the receiver have fewer timers; after a day the send is dropped")
		}
	}
	if !again && !x.rt.cfg.without.refusal {
		x.takeAsDeadLetter(c.entity, p, err)
	}
}

// expireAtFaulty gives up a send that has waited too long for its receiver to start.
func (x *behaviorExecutor) expireAtFaulty(e *liveEntity, msg any) {
	if p, ok := msg.(incomingSend); ok && !lacksSpace(e.fault) && outbox.Expired(p.Send, x.run.began, time.Now()) {
		x.takeAsDeadLetter(e, p, e.fault)
	}
}

func (x *behaviorExecutor) takeAsDeadLetter(e *liveEntity, p incomingSend, reason error) {
	if x.run.propose(&e.entity, commitlog.Write{Level: Quorum, Change: &durablepb.Change{Kind: e.key.Kind, Id: e.key.ID, Taken: p.taken}}) == nil {
		x.rt.undelivered(e.key, p.Send, reason)
	}
}

// queueStartAfterSend is queueStart, after a pause if another send has just failed.
func (x *behaviorExecutor) queueStartAfterSend(e *liveEntity, t *durablepb.Taken) {
	b, now := e.ensureBackoff(), time.Now()
	if e.isOwnSend(t, x.run.shard.index) {
		b.pausedUntil = now.Add(outbox.MinBackoff) // when the outbox sends it again
	}
	again := now.Sub(b.sendFailedAt) < retryDelay
	b.sendFailedAt = now
	if !again || !e.alwaysRuns() {
		x.queueStart(e)
		return
	}
	w := &x.starts
	w.failed = append(w.failed, e.key)
	if w.retryAt.IsZero() {
		w.retryAt = now.Add(retryDelay)
		x.run.shard.wake()
	}
}
