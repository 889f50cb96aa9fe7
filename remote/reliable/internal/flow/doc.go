// Package flow implements reliable delivery as state machines without clock, network or goroutine.
// A [Producer] keeps unconfirmed messages, a [Consumer] accepts each message once, and a [Pool]
// distributes one backlog to many consumers.
//
//	seq := p.Offer(now, payload)
//	letters, wake := p.Ready() // send these; call Tick at wake
//	...
//	take := c.Receive(now, letter) // true: hand it to the application, then
//	c.Confirm(producer, stream, seq)
//	acks := c.Acks()              // send these
//	...
//	p.Ack(now, ack)
//
// remote/reliable/protocol.md draws the protocol. Each machine belongs to one goroutine. The
// same inputs in the same order give the same outputs.
//
// # Flow control and retransmission
//
// The consumer grants a window, which limits the producer's messages in flight. Only the producer
// has a timer. It resends the oldest unconfirmed message with backoff, and the ack says what else
// is missing. So an idle consumer costs nothing, and producers with pending messages detect its
// restart.
package flow
