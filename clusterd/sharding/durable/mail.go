package durable

import (
	"errors"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"
	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/internal/pqueue"
	"github.com/pando-go/pando/clusterd/sharding/durable/internal/durablepb"
)

// This file carries what the entities of a shard send to others. Both ends are in shards'
// states: at the sender's what is not confirmed, at the receiver's the last number that it
// took from each shard. A packet begins with the first message for a receiver that is not
// confirmed, so none can overtake another, and what comes twice is known by its number.

const (
	packetSends = 100       // messages in one packet
	packetSize  = 256 << 10 // their bytes, but for the last one
	firstRepeat = 500 * time.Millisecond
	lastRepeat  = 10 * time.Second
	warnAfter   = time.Minute // without a confirmation

	// What nobody takes for a day ends, if this primary has tried for an hour: it may be
	// the first one after a week-end at which all nodes were down.
	giveUpAfter = 24 * time.Hour
	tryFor      = time.Hour
)

var errUnconfirmed = errors.New("not confirmed for a minute: see that all nodes host the kind, and the log of the receiver's primary")

// post is a receiver to which something is under way.
type post struct {
	pqueue.Place
	to    key
	began time.Time // of the tries of this run
	taken uint64    // it has confirmed everything up to this number
	sent  uint64    // the last number that was sent
	pause time.Duration
	since time.Time     // of the first try that it has not answered, if it is a durable entity
	wait  time.Duration // for an answer, if it is no durable entity
	next  time.Time     // when to send, again or for the first time
}

// Before is the order of what is next.
func (p *post) Before(o *post) bool { return p.next.Before(o.next) }

// mail is what a home knows of what it sends.
type mail struct {
	by    map[key]*post
	queue pqueue.Queue[*post]
}

// carry sends what is due.
func (h *home) carry(c *actor.Context[any]) {
	if h.run == 0 {
		return
	}
	now := time.Now()
	for _, k := range h.rep.news() {
		h.mail.due(k, now)
	}
	for h.mail.queue.Len() > 0 {
		p := h.mail.queue.First()
		if p.next.After(now) {
			h.wakeAt(c, p.next)
			return
		}
		if !h.MayAct() {
			h.wakeAt(c, now.Add(ringSoon))
			return
		}
		h.deliver(c, p, now)
	}
}

// due has a receiver sent what there is for it, unless it has yet to answer.
func (m *mail) due(k key, now time.Time) {
	switch p := m.by[k]; {
	case p == nil:
		p = &post{to: k, began: now, next: now}
		m.by[k] = p
		m.queue.Set(p)
	case p.sent <= p.taken:
		p.next = now
		m.queue.Set(p)
	}
}

// deliver sends a receiver the first messages that it has not confirmed.
func (h *home) deliver(c *actor.Context[any], p *post, now time.Time) {
	list, low, left := h.rep.line(p.to, p.taken)
	if len(list) == 0 {
		p.next = now.Add(lastRepeat) // until its confirmation is in the shard's state
		if h.mail.queue.Set(p); !left {
			h.mail.queue.Remove(p)
			delete(h.mail.by, p.to)
		}
		return
	}
	if !p.to.durable() {
		h.ask(c, p, list[0], now)
		return
	}
	p.sent = list[len(list)-1].GetNumber()
	if p.pause == 0 {
		p.since = now
	} else if now.Sub(p.since) >= warnAfter {
		h.svc.log.Warn("message of another entity waits", "kind", p.to.kind, "id", p.to.id, "error", errUnconfirmed)
	}
	h.retry(p, now)
	if h.svc.kinds[p.to.kind] != nil {
		h.svc.sys.Proto().Root.Send(p.to.pid(h.svc.sys), &pa.MessageEnvelope{
			Message: &durablepb.Delivery{Shard: uint32(h.shard), Low: low, Sends: list}, Sender: h.self.PID(),
		})
	} else if late(list[0], p.began, now) {
		h.abandon(p, list[0], ErrBadID)
	}
}

// retry has a receiver sent the same again after a pause that grows.
func (h *home) retry(p *post, now time.Time) {
	limit := lastRepeat
	if !p.to.durable() {
		limit = lastRefused
	}
	p.pause = min(max(2*p.pause, firstRepeat), limit)
	p.next = now.Add(p.pause)
	h.mail.queue.Set(p)
}

// late tells whether a message has had its time, of which a primary has tried since began.
func late(s *durablepb.Send, began, now time.Time) bool {
	return now.Sub(time.Unix(0, s.GetSince())) >= giveUpAfter && now.Sub(began) >= tryFor
}

// abandon ends a message that its receiver will not handle.
func (h *home) abandon(p *post, s *durablepb.Send, reason error) {
	h.svc.undelivered(p.to, s, reason)
	h.confirmed(&durablepb.Confirmed{Kind: p.to.kind, Id: p.to.id, Number: s.GetNumber()})
}

// confirmed takes the word of a receiver that it took everything up to a number.
func (h *home) confirmed(m *durablepb.Confirmed) {
	p := h.mail.by[key{m.GetKind(), m.GetId()}]
	if h.run == 0 || p == nil || m.GetNumber() <= p.taken || m.GetNumber() > p.sent {
		return
	}
	p.taken, p.pause, p.next = m.GetNumber(), 0, time.Now()
	h.mail.queue.Set(p)
	cmd := h.add(Async, proto.Size(m))
	cmd.Confirmed = append(cmd.Confirmed, m)
}

// parcel is one message of a delivery.
type parcel struct {
	*durablepb.Send
	taken *durablepb.Taken
}

// accept handles what another shard has sent to an entity, but for what was taken before,
// and confirms it once that is committed. What cannot be stored now is not taken, nor is
// what follows it: it comes again.
func (h *home) accept(m *call, d *durablepb.Delivery) {
	e := h.entity(m)
	last, number := max(h.rep.taken(d.GetShard(), e.key), e.taken[d.GetShard()]), uint64(0)
	if e.rec == nil && h.svc.cfg.without.memory {
		last = 0
	}
	for _, s := range d.GetSends() {
		if s.GetNumber() > last {
			t := &durablepb.Taken{Shard: d.GetShard(), Number: s.GetNumber(), Low: d.GetLow()}
			if h.isOwnSend(e, t) && time.Now().Before(e.backoff.until) {
				break
			}
			h.handle(&call{m.kind, m.id, parcel{s, t}, nil, m.when, nil})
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
			return
		}
		h.hold(e, Quorum, m, 0, []output{{to: m.from, answer: answer}})
	}
}

// refused is called when a message that was sent has failed. What could only not be stored
// comes again, and for a day what only a newer program can read, or wants a timer too many;
// else it is taken, so that the next ones can come.
func (h *home) refused(c *Context, p parcel, err error) {
	again := transient(err)
	if errors.Is(err, errUnread) || errors.Is(err, errTimers) {
		if again = !late(p.Send, h.began, time.Now()); again {
			h.svc.log.Warn("message of another entity waits", "kind", c.Kind(), "id", c.ID(), "error", err)
		}
	}
	if again || h.svc.cfg.without.refusal {
		return
	}
	k := c.entity.key
	if h.propose(c.entity, Quorum, &durablepb.Change{Kind: k.kind, Id: k.id, Taken: p.taken}) == nil {
		c.entity.took(p.taken)
		h.svc.undelivered(k, p.Send, err)
	}
}

// took notes what the shard's state has of it once the command is applied.
func (e *entity) took(t *durablepb.Taken) {
	if t == nil {
		return
	}
	if e.taken == nil {
		e.taken = map[uint32]uint64{}
	}
	e.taken[t.GetShard()] = t.GetNumber()
}

// undelivered tells of a message that nobody will handle.
func (s *service) undelivered(to key, m *durablepb.Send, reason error) {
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

// pid is the address of a receiver, nil if it has none in this system.
func (k key) pid(sys *actor.System) *pa.PID {
	if k.durable() {
		return &pa.PID{Address: actor.EntityAddress, Id: k.kind + "/" + k.id}
	}
	ref, _ := actor.ParseRef[any](sys, k.id)
	return ref.PID()
}
