package remote

import (
	"context"
	"fmt"
	"slices"
	"sync/atomic"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/remote/internal/remotepb"
	"github.com/pando-go/pando/remote/internal/wire"
)

// route is the protoactor process of all PIDs at one address. It forwards to the current peer. The
// indirection is needed because a PID caches its process forever, while a peer can be forgotten and a
// Remote reopened.
type route struct {
	succession *succession
	address    string
	p          atomic.Pointer[peer]
}

var (
	_ pa.Process   = (*route)(nil)
	_ actor.Sender = (*route)(nil)
)

// Package actor and the packages for entities find these methods by type assertion.
var _ interface {
	Congested() bool
	KeepsWatchedPID()
	NearlyFull() bool
	TrySend(*pa.PID, any) error
} = (*route)(nil)

var errTooManyPeers = fmt.Errorf("%w: too many peer addresses", actor.ErrMailboxFull)

// resolve is the address resolver of the actor system.
func (r *Remote) resolve(pid *pa.PID) (pa.Process, bool) {
	if p := r.lookupPeer(pid.Address); p != nil {
		return p.route, true
	}
	if pid.Address == actor.EntityAddress || pid.Address == r.self.Address || !wire.CheckAddress(pid.Address) {
		return nil, false
	}
	p := r.ensurePeer(pid.Address)
	if p == nil {
		return nil, false
	}
	return p.route, true
}

// withPeer calls f with the peer, and retries with a new one if that peer has been forgotten.
func (rt *route) withPeer(f func(p *peer) error) error {
	for {
		err := f(rt.current())
		if err != errForgotten {
			return err
		}
		p := rt.succession.current.Load().ensurePeer(rt.address)
		if p == nil {
			return errTooManyPeers
		}
		rt.p.Store(p)
	}
}

// current returns the peer in the newest Remote. If that Remote has reached MaxPeers, it returns the
// previous peer, which is closed and turns messages into dead letters.
func (rt *route) current() *peer {
	p, now := rt.p.Load(), rt.succession.current.Load()
	if p.r == now {
		return p
	}
	if q := now.ensureValidPeer(rt.address); q != nil {
		rt.p.Store(q)
		return q
	}
	return p
}

// SendUserMessage queues a message. It never blocks. A message that cannot be queued becomes a dead letter.
func (rt *route) SendUserMessage(pid *pa.PID, message any) {
	if err := rt.TrySend(pid, message); err != nil {
		_, msg, sender := pa.UnwrapEnvelope(message)
		if m, ok := msg.(encoded); ok {
			msg = undecoded(m.typ, m.payload)
		}
		rt.p.Load().dropMessage(pid, sender, msg, err)
	}
}

// SendWait queues a message, waiting for space until ctx is done.
func (rt *route) SendWait(ctx context.Context, to *pa.PID, message any) error {
	return rt.withPeer(func(p *peer) error { return p.sendWait(ctx, to, message) })
}

// TrySend queues a message, or returns why not. It is for publishers, and for the router of entities,
// which cannot wait in SendWait: its receiver may move meanwhile.
func (rt *route) TrySend(to *pa.PID, message any) error {
	return rt.withPeer(func(p *peer) error { return p.send(to, message) })
}

// Congested reports whether callers of TrySend should wait. Its limits are twice those of SendWait, whose
// callers are woken first and would otherwise fill the queue.
func (rt *route) Congested() bool {
	p := rt.current()
	return p.actorsExceed(2) || slices.ContainsFunc(p.actorQueues(), (*userQueue).hasLongBacklog)
}

// NearlyFull reports whether the rest of the queue should be left to senders that cannot wait.
func (rt *route) NearlyFull() bool { return rt.current().actorsExceed(3) }

// actorsExceed is [quota.exceeds], unless the actor lanes have hardly any part in that.
func (p *peer) actorsExceed(quarters int64) bool {
	return p.quota.exceeds(quarters) && slices.ContainsFunc(p.actorQueues(), (*userQueue).isLoaded)
}

// send queues a message. It repeats part of sendWait, because passing the envelope to a function value
// would cost an allocation per message.
func (p *peer) send(pid *pa.PID, message any) error {
	var e wire.Outgoing
	scratch, err := p.encode(&e, pid, message)
	if err == nil {
		q, c := p.queueForMessage(pid.Id, message), p.classOf(pid, message, len(e.Payload))
		err = q.push(&e, c)
		if err == actor.ErrMailboxFull && c == ofActors {
			err = p.pushBurst(q, &e)
		}
		if err == actor.ErrMailboxFull && actor.IsRefusal(message) { // the caller of a failed ask must not be left waiting
			err = q.pushUpTo(&e, ofActors, q.quota.limit+q.quota.limit/8)
		}
	}
	return p.releaseScratch(e.Payload, scratch, err)
}

// classOf returns the class of quota that a message uses. It skips the lookup while the queue is nearly
// empty.
func (p *peer) classOf(to *pa.PID, message any, size int) class {
	if int64(p.quota.total()+size) < p.quota.limit/16 {
		return ofActors
	}
	bare := pa.UnwrapEnvelopeMessage(message)
	if _, protocol := bare.(actor.ProtocolBytes); protocol || p.r.sys.SuppressesDeadLetter(to, bare) {
		return ofServices
	}
	return ofActors
}

func (p *peer) sendWait(ctx context.Context, pid *pa.PID, message any) error {
	var e wire.Outgoing
	scratch, err := p.encode(&e, pid, message)
	if err == nil {
		err = p.queueForMessage(pid.Id, message).pushWait(ctx, &e)
	}
	return p.releaseScratch(e.Payload, scratch, err)
}

// encode makes an envelope on the sender's goroutine, outside of any lock. Its
// payload may be in the scratch buffer.
func (p *peer) encode(e *wire.Outgoing, pid *pa.PID, message any) (scratch *[]byte, err error) {
	msg, sender := message, (*pa.PID)(nil)
	if env, ok := message.(*pa.MessageEnvelope); ok {
		e.Headers, msg, sender = env.Header, env.Message, env.Sender
	}
	scratch = p.r.scratch.Get().(*[]byte)
	e.To.S = pid.Id
	e.Type.S, e.Payload, err = p.r.codecs.encode((*scratch)[:0], msg)
	if err == nil && len(e.Payload) > p.r.cfg.MaxMessage {
		err = p.r.tooLarge(e.Payload)
	}
	if err == nil {
		p.setSender(e, sender)
	}
	return scratch, err
}

func (r *Remote) tooLarge(payload []byte) error {
	return fmt.Errorf("%w: %w: %d bytes, limit %d", actor.ErrNotPortable, ErrTooLarge, len(payload), r.cfg.MaxMessage)
}

// Package pubsub finds this method by type assertion.
var _ interface{ CheckMessage(any) error } = barrierProcess{}

// CheckMessage encodes a message, and returns why it could not be sent to any node, or nil.
func (b barrierProcess) CheckMessage(msg any) error {
	r := b.succession.current.Load()
	_, payload, err := r.codecs.encode(nil, msg)
	if err == nil && len(payload) > r.cfg.MaxMessage {
		return r.tooLarge(payload)
	}
	return err
}

// releaseScratch returns the buffer of encode to its pool, and passes err through.
func (p *peer) releaseScratch(payload []byte, scratch *[]byte, err error) error {
	if cap(payload) <= chunkBytes/2 { // the queue may have retained a larger payload
		*scratch = payload[:0]
	}
	p.r.scratch.Put(scratch)
	return err
}

func (p *peer) setSender(e *wire.Outgoing, sender *pa.PID) {
	if sender == nil {
		return
	}
	address, id := p.r.sys.Portable(sender)
	e.From.S = id
	if left, ok := actor.TimeLeft(sender); ok {
		e.SetTimeLeft(left)
	}
	switch {
	case address == p.r.self.Address:
		p.r.exposeSender(id)
	case actor.IsTunnelAddress(address) && address != p.address:
		e.From.S = viaID(address, id)
	default:
		e.FromAddress.S = address
	}
}

// SendSystemMessage sends a Watch, Unwatch, Terminated or Stop.
func (rt *route) SendSystemMessage(pid *pa.PID, message any) {
	err := rt.withPeer(func(p *peer) error { return p.sendSystem(pid, message) })
	if w, ok := message.(*pa.Watch); ok && err == errTooManyPeers { // as for a PID that cannot be resolved
		rt.p.Load().r.sendLocalSystem(w.Watcher.Id, &pa.Terminated{Who: pid, Why: pa.TerminatedReason_NotFound})
	}
	if err != nil {
		rt.p.Load().r.sys.DeadLetter(pid, nil, message, err)
	}
}

func (p *peer) sendSystem(pid *pa.PID, message any) error {
	switch m := message.(type) {
	case *pa.Watch:
		return p.watch(pid, m.Watcher)
	case *pa.Unwatch:
		return p.unwatch(pid, m.Watcher)
	case *pa.Terminated:
		return p.sendTerminated(pid, m)
	case *pa.Stop:
		return p.stop(pid)
	}
	return fmt.Errorf("%w: system message %T", actor.ErrNotPortable, message)
}

// KeepsWatchedPID is a marker for package actor: a Terminated carries the same *PID that was last watched.
func (rt *route) KeepsWatchedPID() {}

// Stop asks the actor to stop.
func (rt *route) Stop(pid *pa.PID) { rt.SendSystemMessage(pid, &pa.Stop{}) }

func (p *peer) stop(pid *pa.PID) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	switch {
	case p.forgotten:
		return errForgotten
	case !checkID(pid.Id):
		return fmt.Errorf("%w: id is empty, too long or not UTF-8", actor.ErrNotPortable)
	case p.endpoint.IsRemoved():
		return actor.ErrNodeRemoved
	case !p.control.pushSystem(systemMessage{op: remotepb.System_OP_STOP, target: pid.Id}):
		return actor.ErrMailboxFull
	}
	return nil
}
