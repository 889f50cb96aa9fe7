package entities

import (
	"cmp"
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/internal/entities/contain"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/items"
	"github.com/pando-go/pando/clusterd/internal/entities/outbox"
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
	// readAhead is the number of the last send that upcomingSends has returned.
	readAhead uint64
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
func (x *turnExecutor) acceptPacket(m *call, d *durablepb.Delivery) {
	a := x.activate(m.key())
	_, handling := x.runner.running[a.lastSend]
	x.run.acknowledge(&a.entity, m, d, a.postponed || handling && x.runner.elapsed(a.lastSend) >= 0)
	queued, duplicate := 0, false
	for _, p := range a.packets {
		queued += p.cost
		duplicate = duplicate || p.delivery.Shard == d.Shard
	}
	if m.from == nil || duplicate || !x.run.state.InEpoch(d.Epoch) || queued >= maxEntityQueueBytes {
		x.queue.release(m)
	} else {
		a.packets = append(a.packets, &packet{call: m, delivery: d, cost: queueCost(m)})
	}
	x.next(a)
}

// closePacket removes the entity's first packet, and confirms what was taken once that is committed.
func (x *turnExecutor) closePacket(a *activation) {
	p := a.packets[0]
	a.packets = slices.Delete(a.packets, 0, 1)
	x.queue.release(p.call)
	confirmTaken(x.run, &a.entity, p.call, p.delivery)
}

// startSend handles the next send of the entity's first packet.
func (x *turnExecutor) startSend(a *activation) {
	d := a.packets[0].delivery
	sends := untakenSends(x.run, &a.entity, d)
	if len(sends) == 0 {
		x.closePacket(a)
		return
	}
	send := sends[0]
	in, damaged := typed.DecodeInvocation(send.Data)
	t := x.newTurn(a, in)
	t.Origin = x.run.originOf(d)
	t.ForgetTask()
	finish := func(outcome *durablepb.Outcome) {
		failure := x.concludeSend(a, t, d, send, outcome)
		if failure != nil {
			x.run.noteFailedSend(a.key, d.Shard, send, failure.Text)
		}
		if failure != nil || len(sends) == 1 {
			x.closePacket(a)
		}
	}
	name := send.Type
	if t.IsPurgedOutcome(send.Number) {
		name = typed.ResumePurgeMethod
	}
	switch method, unavailable := x.methodFor(a, name); {
	case unavailable != nil && (!outbox.Expired(send, x.run.began, time.Now()) || !x.verdict.MayWrite()): // an upgrade or a rollback may bring it
		finish(refusal(unavailable))
	case unavailable != nil || damaged != nil:
		finish(typed.Failed(cmp.Or(unavailable, damaged)))
	case x.reserveHandler(a):
		r := &runningTurn{a: a, class: storedWork, source: turnSource{method: method, number: send.Number}, finish: finish}
		if method.MayCrash() {
			r.inherited = x.run.inheritedSend(d.Shard, send)
		}
		if send.Number > a.packets[0].readAhead && len(t.Record.Maps) > 0 && typed.ReadsAhead(a.key.Kind) {
			upcoming := x.upcomingSends(a)
			r.run = func(t *typed.Turn) *durablepb.Outcome {
				t.ReadAhead(upcoming)
				return method.Run(t)
			}
		}
		a.lastSend = r
		x.runner.start(r, t)
	}
}

// upcomingSends returns the sends that the entity will handle next, and marks them in their packets.
func (x *turnExecutor) upcomingSends(a *activation) (sends []*durablepb.Send) {
	for _, p := range a.packets {
		for _, send := range untakenSends(x.run, &a.entity, p.delivery) {
			sends, p.readAhead = append(sends, send), send.Number
			if len(sends) == items.Batch {
				return sends
			}
		}
	}
	return sends
}

// concludeSend proposes a send's change or returns its failure, and marks the send as taken in the
// same command. It returns nil, or why the sender has to repeat it.
func (x *turnExecutor) concludeSend(a *activation, t *typed.Turn, d *durablepb.Delivery, send *durablepb.Send, outcome *durablepb.Outcome) *durablepb.Outcome {
	source := sendSource{a.key, d.Shard}
	take := func() (failure *durablepb.Outcome) {
		ch := cmp.Or(t.Change(), a.emptyChange())
		ch.Taken = takenMark(d, send)
		if failure = x.commit(a, t, ch, nil); failure == nil {
			delete(x.failedSends, source)
			x.reportFatalSend(t, sendID(d.Shard, send), outcome)
		}
		return failure
	}
	if outcome.Status == durablepb.Outcome_OK {
		t.Touch()
		outcome = take()
		if outcome == nil {
			return nil
		}
	}
	switch outcome.Status {
	case durablepb.Outcome_REFUSED:
		if min(x.rt.ageOf(send.Since), time.Since(x.run.began)) >= outbox.DelayedAfter { // brief refusals are part of a deploy
			x.rt.log.Warn("send is delayed", "kind", typed.DeclaredName(a.key.Kind), "id", a.key.ID, "error", outcome.Text,
				"remedy", "remove the cause, and the send arrives by itself; pandoctl stuck lists the delayed work")
		}
		return outcome
	case durablepb.Outcome_FAILED:
		x.logFailure(a.key, send.Type, "send", outcome)
		failure := sendFailure{send.Number, 1}
		if earlier := x.failedSends[source]; earlier.number == send.Number {
			failure.attempts += earlier.attempts
		}
		x.failedSends[source] = failure
		if failure.attempts < maxSendAttempts {
			return outcome
		}
	}
	t.Return(send.Type, outcome)
	return take()
}

// reportFatalSend lets the shard that parks a send report the crashes that it has caused. id is that of the
// send which t has taken: the fatal one, or its returning failure.
func (x *turnExecutor) reportFatalSend(t *typed.Turn, id contain.WorkID, outcome *durablepb.Outcome) {
	crashed := outcome.Code == typed.FatalCode
	if t.Parked != nil && (crashed || t.In.Outcome.GetCode() == typed.FatalCode) {
		to := t.Parked.To
		x.recovery.Report(id, describeWork("send to", shardstate.Key{Kind: to.Kind, ID: to.Id}, to.Method), t.ParkedID)
	} else if crashed {
		x.recovery.Forgive(id)
	}
}
