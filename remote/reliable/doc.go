// Package reliable delivers messages at least once between two actors on any nodes,
// with flow control, and survives broken connections and the restart of either side.
//
// Tell delivers at most once: messages in flight are lost when a node dies. A [Producer] keeps each
// message until its consumer has confirmed it, and resends it until then:
//
//	ledger, err := actor.Spawn(sys, "ledger", reliable.Consumer(reliable.Func(
//		func(c *reliable.Context, m *shoppb.Payment) error {
//			return book(m) // nil confirms
//		}), reliable.ConsumerConfig{}))
//	...
//	payments, err := reliable.NewProducer[*shoppb.Payment](sys, "shop", ledger, reliable.Config{})
//	...
//	err = payments.Send(ctx, &shoppb.Payment{Cents: 1250}) // waits while the ledger is behind
//
// The two sides may live on different nodes; actor.ParseRef then makes the ledger's ref from its
// name. [NewPool] sends each message to one of many workers, which pull.
// remote/reliable/protocol.md describes the protocol.
//
// # What is promised
//
//   - A message for which Send returned nil is handled at least once, if its queue
//     survives and a consumer of that name keeps coming back.
//   - As long as the consumer's actor lives, it is given each message of a producer
//     once, in the order of sending. After it has restarted, what it had not
//     confirmed is delivered again, in that order.
//   - At most Config.Buffer messages wait at the producer, at most
//     ConsumerConfig.Window of them are in flight or at the consumer.
//
// # Concurrency
//
// A Producer and a [Confirmation] may be used from any goroutine; a [Context] during
// the call that it is passed to. Handlers and queues are called by one goroutine at
// a time. Producers and consumers are actors, and no goroutine outlives them.
//
// # Not promised
//
// Delivery is not exactly once: if a consumer dies between handling and confirming, the message is
// handled again. There is no order between workers. Messages survive the producer's process only in
// a durable [Queue]. Two producers must not share an id at one consumer. Only the transport
// authenticates senders: an admitted node may confirm or send in another's name.
//
// A message of a type that the consumer does not know or accept is a dead letter there, and counts as
// confirmed: upgrade consumers first. A consumer's restart holds up all its producers, so one with many
// should have a supervisor that resumes. A [NewProducer] that takes over a pool's queue needs another id.
package reliable
