package durable

import (
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/sharding/durable/internal/durablepb"
)

// This file carries what is sent to actors that are not durable. They remember no numbers:
// each message is an ask, and the next one waits until the actor has handled it.

const (
	firstWait = 10 * time.Second // for that; it doubles when nothing is heard
	lastWait  = 2 * time.Minute

	lastRefused = time.Minute // between two tries of which one was refused, at most
)

// handled is what became of a message: nil, or why it was not handled as it should.
type handled struct {
	post *post
	send *durablepb.Send
	err  error
}

// ask gives an actor the first message that it has not handled.
func (h *home) ask(c *actor.Context[any], p *post, s *durablepb.Send, now time.Time) {
	p.sent = s.GetNumber()
	ref, err := actor.ParseRef[any](h.svc.sys, p.to.id)
	msg, unread := decode(event{s.GetType(), s.GetData()})
	if err = errors.Join(err, unread); err != nil { // another program may know better
		h.heard(handled{p, s, err}, now)
		return
	}
	p.wait = min(max(2*p.wait, firstWait), lastWait)
	p.next = now.Add(2 * p.wait) // the end of the ask comes before
	h.mail.queue.Set(p)
	actor.AskThen(c, ref.With(msg).Ack(), p.wait, func(_ any, err error) any { return handled{p, s, err} })
}

// heard goes on after a message was handled, or has an end, or repeats it.
func (h *home) heard(m handled, now time.Time) {
	p := m.post
	if h.run == 0 || h.mail.by[p.to] != p || m.send.GetNumber() <= p.taken {
		return // of a run that has ended
	}
	if !errors.Is(m.err, actor.ErrTimeout) {
		p.wait = 0
	}
	switch {
	case m.err == nil, errors.Is(m.err, actor.ErrAnswerLost):
		h.confirmed(&durablepb.Confirmed{Id: p.to.id, Number: m.send.GetNumber()})
	case h.MayAct() && (h.lastWord(p.to, m.err) || late(m.send, p.began, now)): // who is removed itself takes the others for that
		h.abandon(p, m.send, m.err)
	default:
		if now.Sub(time.Unix(0, m.send.GetSince())) >= warnAfter && now.Sub(p.began) >= warnAfter {
			h.svc.log.Warn("message of another entity waits", "to", p.to.id, "error", m.err)
		}
		h.retry(p, now)
	}
}

// lastWord tells whether an error means that the receiver will never handle a message.
func (h *home) lastWord(to key, err error) bool {
	var failed *actor.Failure
	if errors.As(outcome(err), &failed) { // its behavior's own
		return true
	}
	reasons := []error{actor.ErrMessageType, actor.ErrNotPortable, actor.ErrNotExposed}
	if pid := to.pid(h.svc.sys); pid != nil && pid.Address != actor.EntityAddress && strings.Contains("/"+pid.Id, "/$") {
		reasons = append(reasons, actor.ErrNoActor, actor.ErrStopped, actor.ErrNodeRemoved) // it had no name that another one could take
	}
	return slices.ContainsFunc(reasons, func(r error) bool { return errors.Is(err, r) })
}
