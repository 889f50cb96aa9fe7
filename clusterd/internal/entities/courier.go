package entities

import (
	"errors"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/internal/entities/delays"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/outbox"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
)

const unconfirmedAdvice = "check that all nodes host the kind, and see the log of the receiver's primary"

var errUnconfirmed = errors.New("not confirmed for a minute: " + unconfirmedAdvice)

// maxConfirmDelay is how long the confirmation of a durable receiver waits for another commit of the shard.
// Losing it costs only a duplicate, which that receiver recognizes.
const maxConfirmDelay = time.Second

// courier transmits the packets of a run's outbox, and commits their confirmations.
type courier struct {
	run *run
	rt  *Runtime
	// confirmBy is when the log's deferred confirmations get a command of their own.
	confirmBy time.Time
}

// deliverDue handles the answers so far, transmits what is due, and returns when to call it again.
func (c *courier) deliverDue() time.Time {
	r := c.run
	confirmations, results := r.shard.relay.take()
	if r.outbox.Idle() { // any answer is a duplicate
		return time.Time{}
	}
	now := time.Now()
	for _, confirmed := range confirmations {
		if r.state.InEpoch(confirmed.Epoch) { // see run.acknowledge for one without a number
			c.forgetDelay(shardstate.Key{Kind: confirmed.Kind, ID: confirmed.Id})
		}
		if r.state.InEpoch(confirmed.Epoch) && r.outbox.Confirm(confirmed, now) {
			if !r.log.HasDeferred() {
				c.confirmBy = now.Add(maxConfirmDelay)
			}
			r.log.ConfirmLater(confirmed)
		}
	}
	for _, result := range results {
		c.asked(result.packet, result.err, now)
	}
	if !now.Before(c.confirmBy) {
		r.log.ConfirmDeferred()
	}
	next := c.transmitDue(now)
	if r.log.HasDeferred() && (next.IsZero() || next.After(c.confirmBy)) {
		return c.confirmBy
	}
	return next
}

// transmitDue returns when the next packet is due, or the zero time.
func (c *courier) transmitDue(now time.Time) time.Time {
	for r := c.run; ; {
		if next := r.outbox.Next(now); next.IsZero() || next.After(now) {
			return next
		}
		if !r.shard.MayAct() {
			return now.Add(leasePollInterval)
		}
		if p, ok := r.outbox.Due(now); ok && p.To.Durable() {
			c.send(p, now)
		} else if ok {
			c.ask(p, now)
		}
	}
}

// send transmits a packet to a durable entity.
func (c *courier) send(p outbox.Packet, now time.Time) {
	if p.Delayed(now) {
		c.rt.log.Warn("send is delayed", "kind", p.To.Kind, "id", p.To.ID, "error", errUnconfirmed)
		c.run.delays.Wait(c.delayKey(p.To), delays.Wait{Method: p.Sends[0].Type, For: "a confirmation: " + unconfirmedAdvice, Age: outbox.DelayedAfter}, now)
	}
	if s := c.run.shard; c.rt.hasKind(p.To.Kind) {
		s.relay.send(p.To, &durablepb.Delivery{Shard: uint32(s.index), Low: p.Low, Sends: p.Sends, Epoch: c.run.state.Epoch(), Backlog: uint32(c.run.state.Unconfirmed())})
	} else if p.Expired(now) {
		c.abandon(p, ErrBadID, now)
	}
}

// ask transmits a packet to an actor that is not durable.
func (c *courier) ask(p outbox.Packet, now time.Time) {
	s := p.Sends[0]
	ref, err := receiverRef(p.To, c.rt.sys)
	msg, unreadable := shardstate.Decode(shardstate.Message{Type: s.GetType(), Data: s.GetData()})
	if err = errors.Join(err, unreadable); err != nil { // a newer program may know the type
		c.asked(p, err, now)
		return
	}
	ctx, _ := c.rt.sys.ServiceHandle().TraceOf(c.run.ctx, decodeTrace(s.GetTrace()))
	c.run.shard.relay.ask(askRequest{ctx, ref.With(msg).Ack(), p})
}

// asked confirms the send of an ask, makes it a dead letter, or leaves it to be repeated.
func (c *courier) asked(p outbox.Packet, err error, now time.Time) {
	switch {
	case !c.run.outbox.Awaits(p):
	case err == nil, isUndeliveredReply(err):
		c.settle(p, outbox.Handled, now)
	case c.run.shard.MayAct() && (c.isPermanent(p.To, err) || p.Expired(now)): // to a removed node, all others look removed
		c.abandon(p, err, now)
	default:
		c.run.delays.Fail(c.delayKey(p.To), delays.Failure{Method: p.Sends[0].Type, Error: err.Error()}, now)
		if p.Delayed(now) {
			c.rt.log.Warn("send is delayed", "to", describeReceiver(p.To, c.rt.sys), "error", err,
				"remedy", "check that the receiver is available, and that this program knows the type; after a day the send is dropped")
		}
		if errors.Is(err, actor.ErrTimeout) {
			c.settle(p, outbox.TimedOut, now)
		} else {
			c.settle(p, outbox.Refused, now)
		}
	}
}

// isUndeliveredReply reports whether the receiver has replied. ErrAnswerLost without a cause means that
// its work was interrupted, so the send must be repeated.
func isUndeliveredReply(err error) bool {
	return errors.Is(err, actor.ErrAnswerLost) && (errors.Is(err, actor.ErrNotPortable) || errors.Is(err, actor.ErrMailboxFull))
}

// abandon makes the first send of a packet a dead letter.
func (c *courier) abandon(p outbox.Packet, reason error, now time.Time) {
	c.rt.undelivered(p.To, p.Sends[0], reason)
	c.settle(p, outbox.Abandoned, now)
}

func (c *courier) settle(p outbox.Packet, result outbox.Result, now time.Time) {
	if confirmed := c.run.outbox.Settle(p, result, now); confirmed != nil {
		c.run.log.Confirm(confirmed)
		c.forgetDelay(p.To)
	}
}

// delayKey differs from inboundKey, because the sender and the receiver may share a ledger.
func (c *courier) delayKey(to shardstate.Key) delays.Key {
	return delays.Key{Entity: to, Class: delays.Send, Name: "in the outbox of shard " + strconv.Itoa(c.run.shard.index)}
}

func (c *courier) forgetDelay(to shardstate.Key) {
	if !c.run.delays.Empty() {
		c.run.delays.Forget(c.delayKey(to))
	}
}

// isPermanent reports whether an error means that the receiver will never handle a message.
func (c *courier) isPermanent(to shardstate.Key, err error) bool {
	if failed, ok := errors.AsType[*actor.Failure](Outcome(err)); ok { // its behavior's own
		return failed.Code != actor.CodeCanceled
	}
	reasons := []error{actor.ErrMessageType, actor.ErrNotPortable, actor.ErrNotExposed}
	if pid := receiverPID(to, c.rt.sys); pid != nil && pid.Address != actor.EntityAddress && strings.Contains("/"+pid.Id, "/$") {
		reasons = append(reasons, actor.ErrNoActor, actor.ErrStopped, actor.ErrNodeRemoved) // it had no name that another one could take
	}
	return slices.ContainsFunc(reasons, func(r error) bool { return errors.Is(err, r) })
}
