package actor

import (
	"context"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"
)

// EntityAddress is the PID address of entity refs. It does not identify a node: an entity ref is
// valid on every node and is resolved on each send.
const EntityAddress = "pando"

// Ref is the address of an actor that accepts messages of type M. It is a small value that can be
// copied freely and used from any goroutine. Messages sent to the zero Ref are dropped. To compare
// refs, compare the results of [Ref.String].
//
// A ref can be part of a message to another node, or of the state of a moving entity, if that is encoded as
// JSON. It arrives ready to use, and gives no more access than its text: a named actor must still be
// exposed. A ref to an actor of a client leads through the gateway that passed it on, and works only while
// the client is connected there. Its text on that gateway differs from that on other nodes, so an entity that
// moves must keep the ref itself, and call String when it compares, as with [Gone].Ref.
//
// Typed entities and replicated data refuse to store refs, except inside a type with its own marshaler.
//
// In JSON, a ref is the object {"$actor": TEXT}, and the zero Ref is {}. A ref that your own code decodes
// acts like the zero Ref until it has passed [System.BindRefs].
type Ref[M any] struct {
	_ [0]func() // not comparable: two refs to one actor need not be equal
	// RefData is opaque. It is exported only for package encoding/json.
	RefData refData `json:"$actor,omitzero"`
}

// Addressable is a Ref of any message type.
type Addressable interface {
	// PID returns the protoactor address, or nil for the zero Ref.
	PID() *pa.PID
	// System returns the ref's system, or nil for the zero Ref.
	System() *System
}

// RefOf returns a ref for pid, without checking that the actor accepts M.
func RefOf[M any](s *System, pid *pa.PID) Ref[M] {
	if pid == nil {
		return Ref[M]{}
	}
	return Ref[M]{RefData: refData{pid: pid, sys: s}}
}

// EntityRef returns the ref of the entity with this kind and id, wherever it runs. The service that
// installed the kind resolves it.
func EntityRef[M any](s *System, kind, id string) Ref[M] {
	return Ref[M]{RefData: refData{pid: &pa.PID{Address: EntityAddress, Id: kind + "/" + id}, sys: s}}
}

// ParseRef is the inverse of String. It does not check that the actor accepts M. It returns
// ErrBadRef for malformed text or another cluster's ref.
func ParseRef[M any](s *System, text string) (Ref[M], error) {
	pid, err := s.parse(text)
	if err != nil {
		return Ref[M]{}, err
	}
	return Ref[M]{RefData: refData{pid: pid, sys: s}}, nil
}

// Tell sends m. It never waits for the receiver or the network, and never fails: an undeliverable message
// becomes a dead letter with its reason. On a client that has just switched gateways, it waits while the
// messages that were held meanwhile are encoded, for a second at most.
func (r Ref[M]) Tell(m M) {
	switch {
	case r.RefData.cell != nil:
		(*process)(r.RefData.cell).SendUserMessage(r.RefData.pid, m)
	case r.RefData.pid != nil:
		msg := any(m)
		if err := r.RefData.checkType(msg, isConcrete[M]()); err != nil {
			r.RefData.sys.ServiceHandle().DeadLetter(r.RefData.pid, nil, msg, err)
			return
		}
		r.RefData.sys.proto.Root.Send(r.RefData.pid, msg)
	}
}

// Send is like Tell, but waits for space in a local actor's bounded mailbox, or in the queue to
// another node. It returns ErrNoActor, ErrMailboxFull, ErrStopped, ErrNodeRemoved, ErrNotPortable
// or ctx's error.
//
// The mailbox of an actor on another node never makes Send wait, even with mailbox.BackPressure: a
// message that finds it full becomes a dead letter there. To keep pace with such an actor, ask with
// [Envelope.Ack] or use package remote/reliable.
//
// A nil error does not mean that the actor has handled m, and a later queue may still reject the
// message. Use [Ask] if you need confirmation. A parent cannot supervise its children while it is
// blocked in Send; see [Stop].
func (r Ref[M]) Send(ctx context.Context, m M) error {
	pid := r.PID()
	if pid == nil {
		return ErrNoActor
	}
	if err := ctx.Err(); err != nil {
		return err
	}
	msg := any(m)
	if err := r.RefData.checkType(msg, isConcrete[M]()); err != nil {
		return err
	}
	s := r.RefData.sys.startSpan(ctx, "tell", pid, msg)
	if s.header != nil {
		msg = wrapEnvelope(msg, nil, s.header)
	}
	err := r.RefData.sys.sendWait(ctx, pid, msg)
	s.end(err)
	return err
}

// sendWait passes a message on, and waits for room where that is bounded.
func (s *System) sendWait(ctx context.Context, pid *pa.PID, msg any) error {
	p, ok := s.proto.ProcessRegistry.Get(pid)
	if !ok {
		return s.notFoundReason(pid)
	}
	if w, ok := p.(Sender); ok {
		return w.SendWait(ctx, pid, msg)
	}
	p.SendUserMessage(pid, msg)
	return nil
}

// With returns an envelope that addresses m to the actor, for use with [Ask] and [AskThen].
func (r Ref[M]) With(m M) Envelope {
	return Envelope{to: r.RefData.pid, sys: r.RefData.sys, cell: r.RefData.cell, msg: m, declared: isConcrete[M]()}
}

// Envelope pairs a message with a receiver that accepts its type.
type Envelope struct {
	to   *pa.PID // may be nil if cell is set
	sys  *System
	cell *core // to's, if known
	msg  any
	// timeout is how long to wait for the answer, 0 for as long as the context says.
	timeout time.Duration
	ack     bool // see Ack
	// declared says that the type of msg is the ref's type parameter; see ServiceHandle.CheckType.
	declared bool
	// relayed says that the reply is passed on to another caller, whose ask has declared its type.
	relayed bool
}

// Within sets a timeout. The ask fails with ErrTimeout after d, unless its context is done first.
// The timeout may fire up to a millisecond late. Within has almost no overhead, whereas creating a
// context costs more than the ask itself. If d is zero or negative, the timeout has already
// expired.
func (e Envelope) Within(d time.Duration) Envelope {
	e.timeout = d
	if d <= 0 {
		e.timeout = -1
	}
	return e
}

// String returns the ref's canonical text, for messages, logs and map keys:
//
//	pando://NAME@HOST:PORT/ID        an actor on a node
//	pando://NAME@HOST:PORT/ID#UID    in that incarnation of the node only
//	pando://NAME/KIND/ID             an entity, wherever it is
//
// Any byte other than a letter, a digit or one of -._~$/:@+,;=!&()*'[] is written %XX. The text of
// the zero Ref is empty.
func (r Ref[M]) String() string {
	if r.RefData.sys == nil {
		return ""
	}
	return r.RefData.sys.format(r.PID())
}

// PID returns the ref's protoactor address, or nil for the zero Ref. The caller must not modify it.
func (r Ref[M]) PID() *pa.PID { return r.RefData.PID() }

// local is the actor's cell, nil if it is not known to have one.
func (r Ref[M]) local() *core { return r.RefData.cell }

// System returns the system in which the ref was created, or nil for the zero Ref.
func (r Ref[M]) System() *System { return r.RefData.sys }

// IsZero reports whether r is the zero Ref.
func (r Ref[M]) IsZero() bool { return r.RefData.pid == nil && r.RefData.cell == nil }
