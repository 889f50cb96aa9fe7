// Package actor provides typed actors, with request-reply messaging, supervision, timers and dead
// letters. It is built on protoactor-go, whose actor package is called pa in this documentation.
//
//	type Hello struct{ Name string }
//
//	sys, err := actor.NewSystem(actor.Config{})
//	if err != nil {
//		return err
//	}
//	defer sys.Close(ctx)
//	greeter, err := actor.Spawn(sys, "greeter", actor.Func(func(c *actor.Context[Hello], m Hello) error {
//		c.Reply("hello " + m.Name)
//		return nil
//	}))
//	if err != nil {
//		return err
//	}
//	answer, err := actor.Ask[string](ctx, greeter.With(Hello{"Ada"}))
//
// # What to use
//
// Write a [Behavior], or a function for [Func], and start it with [Spawn]. Send it messages through
// its [Ref] with [Ref.Tell] or [Ask]. A handler replies with [Context.Reply], rejects a request with
// [Context.Fail], and waits without blocking through [Go] or [AskThen]. A [Kind] describes actors that
// a cluster starts by ID.
//
// # Order and delivery
//
// A message is delivered at most once. Messages from one sender to one receiver arrive in order,
// locally and across nodes. An undeliverable message becomes a [DeadLetter] with a reason, and its
// [Ask] fails with that reason. Messages from different senders are not ordered, and a reply to a
// caller outside an actor is not ordered with tells. All exceptions to order are listed in
// https://github.com/pando-go/pando/blob/main/docs/start/guarantees.md#order-of-messages.
//
// # Concurrency
//
// An actor handles one message at a time. A [Ref], a [System], a [Replier] and a [Timer] may be
// used from any goroutine; a [Context] is valid only during the call that it was passed to. An
// actor may block: another goroutine takes its place in the pool. Messages are not copied: the
// sender must not modify a message after sending it.
//
// # Interoperating with protoactor-go
//
// [System.Proto] returns the protoactor system; typed and untyped actors can exchange messages. A
// Ref has a PID, and [RefOf] makes a Ref from a PID. [Props] makes a typed actor for protoactor's
// Spawn. [CellProps] runs an untyped actor on this package's runtime instead of protoactor's
// context. A protoactor actor replies to an Ask with Respond. Typed actors accept a raw message, or
// a *pa.MessageEnvelope for an ask. A message of the wrong type becomes a dead letter.
//
// # Limitations
//
// If an ask gets no reply, the caller cannot know whether the message was handled. A message lost
// just as the system closes leaves no dead letter. Names are not reserved: a stopped actor's name
// can be reused. Forward and AskThen receive no reply through a ref that belongs to another System.
//
// # See also
//
// [Pool] and [Group] route messages to many actors behind one ref. [Adapt] converts messages.
// Package actortest tests actors without sleeping. For an introduction, see
// https://github.com/pando-go/pando/blob/main/docs/building-blocks/actors.md.
//
// # For Pando's own packages
//
// Applications need neither [System.ServiceHandle] nor the names whose comments end with "It is for Pando's own
// packages." The transport and the cluster's services are built on them, and they may change in any release.
//
// # Out of scope
//
// This package does not persist state or collect metrics per kind. For persistent actors, see
// [github.com/pando-go/pando/clusterd/entity]. [github.com/pando-go/pando/clusterd/app] runs a cluster.
package actor
