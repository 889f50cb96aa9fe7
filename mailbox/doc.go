// Package mailbox provides actors' message queues and the dispatchers that run them. Choose a
// mailbox when you spawn an actor:
//
//	ref, err := actor.Spawn(sys, "resizer", newResizer,
//		actor.WithMailbox(mailbox.Bounded(1000, mailbox.BackPressure)))
//
// Mailboxes and dispatchers implement the interfaces of protoactor-go (pa), so a plain protoactor
// actor can use them too:
//
//	pool := mailbox.NewPool(0, 0)
//	defer pool.Close()
//	props := pa.PropsFromFunc(receive,
//		pa.WithMailbox(mailbox.Bounded(1000, mailbox.DropOldest)),
//		pa.WithDispatcher(pool))
//
// An actor with a struct of its own can embed a mailbox by value:
//
//	type cell struct {
//		mailbox.Box
//		…
//	}
//	c.Init(c, pool) // the cell is the MessageInvoker; it may be a [Refuser] too
//	c.Start()
//
// The available mailboxes are [Unbounded], [Bounded] with a [Policy], [StablePriority],
// [StablePriorityFunc] and [ControlAware]. A [Pool] runs mailboxes on a fixed set of workers. An
// [Inline] runs them synchronously, for tests.
//
// # Order
//
// Messages from one goroutine are received in the order of posting; in a priority mailbox this
// holds within each level. System messages overtake user messages. A protoactor MessageBatch is
// received as its members, contiguously except in a bounded or priority mailbox. The batch itself
// follows only if it is an AutoRespond sent by an ask.
//
// # Concurrency
//
// Any goroutine may post at any time after Init. Nothing runs before Start, so an actor's first
// message is Started. A mailbox runs on one goroutine at a time. It catches an actor's panic or
// runtime.Goexit and passes it to protoactor's supervision. No lock is held while user code runs,
// except in [Box.Discard].
//
// A [Pool] limits the number of running workers. To prevent starvation, a worker that blocks in an
// actor is replaced after one to two milliseconds. When it returns, the pool has an extra worker
// until some turn ends. An idle pool has only parked goroutines and no ticker, so it works in a
// testing/synctest bubble.
//
// # Closing
//
// An actor that stops calls [Box.Close] and gets the remaining messages. protoactor's own actors do
// not call it. Their mailbox, unless suspended, passes the remaining messages to the invoker.
//
// # Limitations
//
// An unbounded mailbox has no limit of its own; package actor refuses messages when memory runs out.
// Messages from different senders are handled in arrival order. An actor in a long computation counts
// as blocked, but spare workers start slowly while all processors are overloaded. Two actors that wait
// for space in each other's full mailboxes are deadlocked until one of their contexts is done. A less
// function that panics during a dequeue fails the actor repeatedly.
package mailbox
