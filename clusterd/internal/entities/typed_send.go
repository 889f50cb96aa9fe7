package entities

import (
	"cmp"
	"slices"
	"sort"
	"time"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

// maxSendAttempts is how often the handler of a send may fail before the failure is returned.
const maxSendAttempts = 3

// packet is a delivery that a typed entity works through.
type packet struct {
	*call
	delivery *durablepb.Delivery
	cost     int // see queueCost
}

// sendSource identifies the ordered stream of sends from one shard to one entity.
type sendSource struct {
	to    shardstate.Key
	shard uint32
}

type sendFailure struct {
	number   uint64
	attempts int
}

// acceptPacket queues a delivery, unless the entity still has one from that shard, or too many. The
// sender repeats whatever is not confirmed.
func (s *scheduler) acceptPacket(m *call, d *durablepb.Delivery) {
	a := s.activate(shardstate.Key{Kind: m.kind.Name, ID: m.id})
	queued, duplicate := 0, false
	for _, p := range a.packets {
		queued += p.cost
		duplicate = duplicate || p.delivery.Shard == d.Shard
	}
	if m.from == nil || duplicate || queued >= maxEntityQueueBytes {
		s.release(m)
	} else {
		a.packets = append(a.packets, &packet{m, d, queueCost(m)})
	}
	s.next(a)
}

// takenOf returns how many sends of a packet the entity has taken.
func (s *scheduler) takenOf(a *activation, d *durablepb.Delivery) int {
	last := max(s.sa.state.LastTaken(d.Shard, a.key), a.taken[d.Shard])
	return sort.Search(len(d.Sends), func(i int) bool { return d.Sends[i].Number > last })
}

// closePacket removes the entity's first packet, and confirms what was taken once that is committed.
func (s *scheduler) closePacket(a *activation) {
	p := a.packets[0]
	a.packets = slices.Delete(a.packets, 0, 1)
	s.release(p.call)
	if n := s.takenOf(a, p.delivery); n > 0 {
		confirmed := &durablepb.Confirmed{Kind: a.key.Kind, Id: a.key.ID, Number: p.delivery.Sends[n-1].Number}
		s.sa.hold(&a.entity, Quorum, p.call, 0, []output{{to: p.from, answer: confirmed}})
	}
}

// startSend handles the next send of the entity's first packet.
func (s *scheduler) startSend(a *activation) {
	d := a.packets[0].delivery
	n := s.takenOf(a, d)
	if n == len(d.Sends) {
		s.closePacket(a)
		return
	}
	send := d.Sends[n]
	in, damaged := typed.DecodeInvocation(send.Data)
	t := s.newTurn(a, in)
	t.ForgetTask()
	finish := func(outcome *durablepb.Outcome) {
		if !s.concludeSend(a, t, d, send, outcome) || n+1 == len(d.Sends) {
			s.closePacket(a)
		}
	}
	switch method, unknown := methodFor(a.typed, send.Type); {
	case unknown != nil && !expired(send, s.sa.began, time.Now()): // a rolling upgrade may bring it
		finish(refusal(unknown))
	case unknown != nil || damaged != nil:
		finish(typed.Failed(cmp.Or(unknown, damaged)))
	case s.reserveHandler(a):
		s.start(a, storedWork, method, t, finish)
	}
}

// concludeSend proposes a send's change or returns its failure, and marks the send as taken in the
// same command. It returns false if the sender has to repeat it.
func (s *scheduler) concludeSend(a *activation, t *typed.Turn, d *durablepb.Delivery, send *durablepb.Send, outcome *durablepb.Outcome) bool {
	source := sendSource{a.key, d.Shard}
	take := func() (failure *durablepb.Outcome) {
		ch := cmp.Or(t.Change(), a.emptyChange())
		ch.Taken = &durablepb.Taken{Shard: d.Shard, Number: send.Number, Low: d.Low}
		if failure = s.commit(a, t, ch, nil); failure == nil {
			delete(s.failedSends, source)
		}
		return failure
	}
	if outcome.Status == durablepb.Outcome_OK {
		t.Touch()
		if outcome = take(); outcome == nil {
			return true
		}
	}
	switch outcome.Status {
	case durablepb.Outcome_REFUSED:
		s.rt.log.Warn("durable send is delayed", "kind", typed.DeclaredName(a.key.Kind), "id", a.key.ID, "error", outcome.Text)
		return false
	case durablepb.Outcome_FAILED:
		s.logFailure(a.key, send.Type, "send", outcome)
		failure := sendFailure{send.Number, 1}
		if earlier := s.failedSends[source]; earlier.number == send.Number {
			failure.attempts += earlier.attempts
		}
		if s.failedSends[source] = failure; failure.attempts < maxSendAttempts {
			return false
		}
	}
	t.Return(send.Type, outcome)
	return take() == nil
}
