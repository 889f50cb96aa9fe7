package entities

import (
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
)

// This file delivers sends to actors that are not durable. They keep no sequence numbers, so each
// message is an ask, and the next one waits until the actor has handled it.

const (
	minAckTimeout = 10 * time.Second // doubles with each time-out
	maxAckTimeout = 15 * time.Minute

	// The first ask for a message outlasts its repeats. A receiver with a long mailbox answers that one
	// first, and would else be given repeats faster than it handles them.
	firstAskTimeout = time.Hour

	maxRefusedBackoff = time.Minute // between two tries
)

// askResult is the outcome of one such ask. err is nil if the message was handled.
type askResult struct {
	dest    *destination
	send    *durablepb.Send
	err     error
	askedAt time.Time
}

// askVolatile gives an actor the first message that it has not handled.
func (sa *shardActor) askVolatile(c *actor.Context[any], p *destination, s *durablepb.Send, now time.Time) {
	first := p.sent != s.GetNumber() || p.ackTimeout == 0
	p.sent = s.GetNumber()
	ref, err := receiverRef(p.to, sa.rt.sys)
	msg, unread := shardstate.Decode(shardstate.Message{Type: s.GetType(), Data: s.GetData()})
	if err = errors.Join(err, unread); err != nil { // a newer program may know the type
		sa.handleAskResult(askResult{p, s, err, now}, now)
		return
	}
	window, timeout := retries, firstAskTimeout
	if p.ackTimeout = max(p.ackTimeout, minAckTimeout); !first {
		p.ackTimeout = max(p.ackTimeout, min(2*p.ackTimeout, maxAckTimeout))
		window, timeout = probes, p.ackTimeout
	}
	sa.deliveries.set(p, window, now.Add(p.ackTimeout+minResendBackoff))
	ctx, _ := sa.rt.sys.TraceOf(sa.ctx, decodeTrace(s.GetTrace()))
	actor.AskThenIn(ctx, c, ref.With(msg).Ack(), timeout, func(_ any, err error) any { return askResult{p, s, err, now} })
}

// handleAskResult confirms the message, makes it a dead letter, or schedules it again.
func (sa *shardActor) handleAskResult(m askResult, now time.Time) {
	p := m.dest
	if sa.run == 0 || sa.deliveries.byReceiver[p.to] != p || m.send.GetNumber() <= p.confirmed {
		return // of a run that has ended
	}
	sa.releaseWindows(p)
	switch {
	case m.err == nil, errors.Is(m.err, actor.ErrAnswerLost):
		p.ackTimeout = 2 * now.Sub(m.askedAt)
		sa.handleConfirmed(&durablepb.Confirmed{Id: p.to.ID, Number: m.send.GetNumber()})
	case sa.MayAct() && (sa.isPermanent(p.to, m.err) || expired(m.send, p.began, now)): // to a node that was removed, all others look removed
		p.ackTimeout = min(2*now.Sub(m.askedAt), maxAckTimeout)
		sa.abandon(p, m.send, m.err)
	default:
		if now.Sub(time.Unix(0, m.send.GetSince())) >= warnAfter && now.Sub(p.began) >= warnAfter {
			sa.rt.log.Warn("durable send is delayed", "to", describeReceiver(p.to, sa.rt.sys), "error", m.err)
		}
		if !errors.Is(m.err, actor.ErrTimeout) { // else the repeat is scheduled
			p.ackTimeout = 0
			sa.scheduleResend(p, now)
		}
	}
}

// isPermanent tells whether an error means that the receiver will never handle a message.
func (sa *shardActor) isPermanent(to shardstate.Key, err error) bool {
	var failed *actor.Failure
	if errors.As(Outcome(err), &failed) { // its behavior's own
		return failed.Code != actor.CodeCanceled
	}
	reasons := []error{actor.ErrMessageType, actor.ErrNotPortable, actor.ErrNotExposed}
	if pid := receiverPID(to, sa.rt.sys); pid != nil && pid.Address != actor.EntityAddress && strings.Contains("/"+pid.Id, "/$") {
		reasons = append(reasons, actor.ErrNoActor, actor.ErrStopped, actor.ErrNodeRemoved) // it had no name that another one could take
	}
	return slices.ContainsFunc(reasons, func(r error) bool { return errors.Is(err, r) })
}

// receiverRef returns a receiver that is not durable.
func receiverRef(k shardstate.Key, sys *actor.System) (actor.Ref[any], error) {
	return actor.ParseRef[any](sys, withCluster(k.ID, sys.Name()))
}

// withCluster replaces the cluster's name in the text of a ref. Sends are stored without one, since the
// data may outlive it.
func withCluster(ref, name string) string {
	scheme, rest, _ := strings.Cut(ref, "//")
	return scheme + "//" + name + rest[max(0, strings.IndexAny(rest, "@/")):]
}
