// Package router takes each message for an entity to the node that runs it, and
// runs the entities of this node.
//
// A node has one [Router]. It serves all entity refs and the process ids to which other nodes forward
// messages. Its table says on which node each slot of a kind is, and under which epoch. That node is the
// slot's home, and messages are sent there immediately. While the slot has no home, or its entity is about
// to start or to stop, they are buffered in a queue.
//
// An owner decides where slots are. There are two owners. [Tokens] gives each slot a token that is handed
// from node to node. [Groups] follows the replica groups of durable entities.
//
// # Order
//
// Messages of one sender to one entity stay in order, also while it moves: one goroutine at a time works
// on a queue, and messages to the new node do not overtake those sent to the old one. The sender may be an
// entity that moves too. Typed entities are exempt, because their protocol does not rely on the router for order.
//
// # Concurrency
//
// Methods are safe for concurrent use unless they say otherwise. The router neither calls user code
// nor sends to another node while it holds a lock.
//
// The node's goroutine sends the heartbeats. So sweeps, passivation, large moves and a halt,
// whose cost grows with the entities, run on other goroutines, for which Stop waits.
package router
