package entities

import (
	"context"
	"sync"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/outbox"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
)

// relay is the sender of a shard's durable sends, and collects their answers for the courier. It is an
// actor of its own, because the shard actor does not read its mailbox during a slow behavior.
type relay struct {
	sys     *actor.System
	signals *signals
	// self and pid are set at the first send. The shard actor owns them.
	self actor.Ref[any]
	pid  *pa.PID

	// mu guards the answers. There is at most one for each packet that the shard actor has transmitted.
	mu            sync.Mutex
	confirmations []*durablepb.Confirmed
	results       []askResult
}

// askRequest has the relay deliver a packet as an ask.
type askRequest struct {
	ctx      context.Context // ends with the run
	envelope actor.Envelope
	packet   outbox.Packet
}

var _ actor.DeadLetterSuppression = askRequest{}

// SuppressDeadLetter implements actor.DeadLetterSuppression: the send is still stored.
func (askRequest) SuppressDeadLetter() {}

// askResult is the outcome of an askRequest. err is nil if the message was handled.
type askResult struct {
	packet outbox.Packet
	err    error
}

func (r *relay) send(to shardstate.Key, d *durablepb.Delivery) {
	if r.start() {
		r.sys.Proto().Root.Send(entityPID(to.Kind, to.ID), &pa.MessageEnvelope{Message: d, Sender: r.pid})
	}
}

func (r *relay) ask(request askRequest) {
	if r.start() {
		r.self.Tell(request)
	}
}

// take removes the answers that have arrived.
func (r *relay) take() (confirmations []*durablepb.Confirmed, results []askResult) {
	if r.pid == nil {
		return nil, nil
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	confirmations, results, r.confirmations, r.results = r.confirmations, r.results, nil, nil
	return confirmations, results
}

// start spawns the actor if necessary. It returns false if the node is stopping.
func (r *relay) start() bool {
	if r.pid == nil {
		self, err := actor.Spawn(r.sys, "", relayBehavior(r))
		if err != nil {
			return false
		}
		r.self, r.pid = self, self.PID()
	}
	return true
}

// relayBehavior is no method, because every importer of the runtime would then compile an actor.Context.
func relayBehavior(r *relay) func() actor.Behavior[any] {
	return actor.Func(func(c *actor.Context[any], m any) error {
		switch m := m.(type) {
		case askRequest:
			if m.ctx.Err() == nil {
				actor.AskThenIn(m.ctx, c, m.envelope, m.packet.Timeout, func(_ any, err error) any { return askResult{m.packet, err} })
			}
		case askResult:
			r.record(func() { r.results = append(r.results, m) })
		case *durablepb.Confirmed:
			r.record(func() { r.confirmations = append(r.confirmations, m) })
		}
		return nil
	})
}

func (r *relay) record(add func()) {
	r.mu.Lock()
	add()
	r.mu.Unlock()
	r.signals.wake()
}
