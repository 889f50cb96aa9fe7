package actor

import (
	"strings"

	pa "github.com/asynkron/protoactor-go/actor"
)

// Inlet delivers messages from other nodes to one local id. It caches the registry lookup until the
// actor stops. An Inlet is not safe for concurrent use.
//
// It is for Pando's own packages.
type Inlet struct {
	sys      *System
	id       string
	to       *pa.PID // what processes are told that the message was sent to
	cached   *core   // nil: to be looked up
	slowPath bool    // the id needs the special cases of System.Deliver
}

// Inlet returns an inlet for a local id.
//
// It is for Pando's own packages.
func (s *System) Inlet(id string) *Inlet {
	_, _, pinned := CutUID(id)
	return &Inlet{
		sys: s, id: id, to: &pa.PID{Address: s.proto.ProcessRegistry.Address, Id: id},
		slowPath: pinned || strings.HasPrefix(id, askPrefix) || isInternal(id) || s.prefixes.find(id) != nil,
	}
}

// Deliver is [System.DeliverWith] for the inlet's id.
func (in *Inlet) Deliver(from *pa.PID, header map[string]string, msg any) {
	s := in.sys
	if c := in.core(); c == nil || header != nil || isSystem(msg) {
		s.DeliverWith(in.id, from, header, msg)
	} else {
		s.sendAs(c, in.to, msg, replyTarget{asker: s.localizeAsker(from)})
	}
}

// DeliverAll delivers several messages of one type in one call, without a sender or headers. It
// does not retain the slice. If it returns false, it has delivered none, and the caller must use
// [Inlet.Deliver].
//
// Deprecated: Call [Inlet.Deliver] for each message.
func (in *Inlet) DeliverAll(msgs []any) bool {
	c := in.core()
	return c != nil && c.hasDefaultMailbox() && !isSystem(msgs[0]) && !isBatch(msgs[0]) && c.box.PostAll(msgs)
}

// Turn is a pending run of an idle actor that got a message: see [Inlet.Lend]. The zero Turn has
// nothing to run.
//
// Deprecated: Use [Inlet.Deliver], which schedules the actor itself.
type Turn struct{ c *core }

// IsZero reports whether there is nothing to run.
func (t Turn) IsZero() bool { return t.c == nil }

// Run handles the message and later ones, up to the dispatcher's throughput. The actor may block.
//
// Deprecated: Use [Inlet.Deliver], which schedules the actor itself.
func (t Turn) Run() { t.c.box.RunHeld() }

// Lend is like Deliver, but lets the caller run an idle actor, which saves a wake-up. The caller
// must run a non-zero Turn promptly. The Turn is zero if the actor is busy, has a custom mailbox,
// or was not created by this package.
//
// Deprecated: Use [Inlet.Deliver].
func (in *Inlet) Lend(from *pa.PID, header map[string]string, msg any) Turn {
	c := in.core()
	if c == nil || header != nil || !c.hasDefaultMailbox() || isSystem(msg) || isBatch(msg) {
		in.Deliver(from, header, msg)
		return Turn{}
	}
	q := replyTarget{asker: in.sys.localizeAsker(from)}
	if !q.isEmpty() {
		msg = in.sys.requests.get(msg, q)
	}
	if c.box.PostHeld(msg) {
		return Turn{c}
	}
	return Turn{}
}

// core finds the actor; nil if there is none, or it is not one of ours.
func (in *Inlet) core() *core {
	if in.slowPath {
		return nil
	}
	if c := in.cached; c != nil && !c.dead.Load() {
		return c
	}
	in.cached = in.sys.coreOf(in.to)
	return in.cached
}
