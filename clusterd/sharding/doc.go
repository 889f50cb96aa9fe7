// Package sharding distributes entities, also known as virtual actors, across a cluster. An entity
// is an actor that is identified by a kind and an id. It starts on one node when it receives its
// first message, and every node reaches it through the same ref.
//
//	type Join struct{ User string }
//
//	var Room = actor.NewKind("room", func(id string) actor.Behavior[Join] { return &room{} })
//
//	node, err := clusterd.Start(ctx, clusterd.Config{
//		…
//		Services: []clusterd.Service{sharding.Host(Room)},
//	})
//	lobby := sharding.Ref(node, Room, "lobby")
//	members, err := actor.Ask[int](ctx, lobby.With(Join{User: "ada"}))
//
// [Host] makes a node run the entities of a kind. [Proxy] lets a node send to entities without
// hosting any. On a node that has neither among its services, messages to entities become dead
// letters.
//
// These entities keep their state in memory. A behavior that embeds [Movable] takes its state along
// when it changes nodes. With the option of [github.com/pando-go/pando/clusterd/sharding/saved], it also
// survives a crash. For state that is committed at every message, see [github.com/pando-go/pando/clusterd/entity].
//
// # Placement
//
// Each id hashes to a slot ([slots.Of]). Ids with the same text between braces, such as
// {user7}.cart and {user7}.orders, share a slot and move together. For each membership view, one
// node assigns the slots to the members that are Up and host the kind. Each member gets a share
// proportional to its weight ([WeightKey]), to within one slot, and as few slots as possible move.
// Kinds with the same hosts are colocated, unless they have different numbers of [Numbered]
// entities.
//
// Ownership of a slot is a token that is passed from node to node, so two nodes never run the same
// entity, even if their membership views differ. The protocol is described in
// https://github.com/pando-go/pando/blob/main/clusterd/internal/sharding/placement/protocol.md.
//
// # Rebalancing
//
// Slots move automatically, a few at a time, when a node joins or leaves. With Settings.Rebalance, they
// also move when some nodes are much busier than others. An entity finishes its current message and stops,
// and its queued messages are forwarded in order. Its state moves with it if the behavior embeds [Movable] or
// implements [Mover]; otherwise it starts with empty state. When a node is removed without leaving
// gracefully, its entities start on other nodes with empty state, or with their last save.
//
// Only a leave moves an entity that would lose its state. Otherwise its slot stays, for all colocated
// kinds, and another slot moves instead if there is one. That applies to the running entities of a kind that
// lacks [Mover], unless the kind accepts a restart anyway: it has [PassivateAfter], [AtMost], [Remember] or
// [Always], or its behavior is an empty struct without Become, timers, watches, subscriptions and children.
// A kind that has Mover stays once an entity on the node has called Become, unless Always lists several entities.
// If this leaves a node with less than half its share of a kind's entities, pandoctl status has the warning
// node_underused.
//
// A node refuses states that would fill its heap beyond 90% of its limit; see actor.System. Those entities stay
// where they are, until the members change again. A leaving node offers them to every other host instead. If none has
// room, a saved entity is saved and stops, as in a passivation. Any other loses its state, and the leave returns an
// error. Queued messages move in any case, and start their entity. A leave also returns an error if a node crashes
// during it with states that it has taken over, unless those are saved.
//
// An entity that is slow to stop delays the other entities of its slot by a few seconds. They then
// continue on the old node until it has stopped, or move ahead of it if the node is leaving. A move
// also waits up to five seconds for work started with actor.Go.
//
// The children of an entity that moves or is passivated finish their queued messages first, for as long as
// one of them finishes a message every five seconds. A leave gives them three quarters of its remaining time, and
// fails if that is not enough.
//
// Inside an entity, Context.Self refers only to its current actor on this node. Give other actors a
// [Ref], which follows the entity when it moves.
//
// # Options and queries
//
//   - [Always] and [Singleton] keep entities running without messages. [Term] describes how to
//     fence their external writes.
//   - [WithSupervisor] decides what follows an error or a panic.
//   - [MaxQueue] bounds the messages that wait for an entity.
//   - [PassivateAfter] and [AtMost] stop idle entities.
//   - [Remember] restarts running entities after a move.
//   - [OnRole] restricts a kind to some nodes, and [Settings] controls the pace of rebalancing.
//   - [Preview] predicts moves, and [Events] reports their progress.
//   - [Table], [Locate] and [IDs] report the current placement.
//
// # Overload
//
// An entity skips an ask whose deadline has passed while it waited. That applies to asks that are
// addressed to the entity's ref from any node or client, and needs no synchronized clocks. It does not
// apply to stashed asks, to those that an ordinary actor has forwarded, or to those with
// [actor.Envelope.Ack], which include the sends of durable entities. Time on the network is not counted
// and a running handler is not interrupted, so an ask that has timed out may still take effect.
//
// After skipping one, the entity also refuses asks with [ErrFull] if others wait behind them and their
// remaining time is too short for the handler and a margin of up to 250 ms. That ends once 100 asks
// in a row have had enough time. [Stats] counts both.
//
// # Concurrency
//
// All functions are safe for concurrent use. The methods of a behavior, including those of [Mover],
// run on the entity's goroutine.
//
// Tell never blocks. Messages that cannot be delivered yet are buffered. The node's memory limit bounds
// them like a mailbox; see [actor.System]. After 10 seconds, or 3 if no member hosts the kind, they become
// dead letters that give the reason. Ref.Send blocks while the slot buffers 16384 messages, or the send
// queue to the entity's node lacks space. Messages that wait for a slow entity to stop do not expire.
// Neither do those of a mailbox that is moving, as long as the link to the new node accepts some of them.
//
// # Guarantees
//
// At any time, at most one node can start handling a message for a given entity, even during a
// network partition or a process pause. A node that loses its lease buffers messages in order and
// cancels the contexts of running handlers. Delivery is at most once, and a planned move neither loses
// nor duplicates messages. Messages from one sender to one entity arrive in order, even while the entity
// or the sender moves. The exceptions to order, such as a node that fails, are listed in
// https://github.com/pando-go/pando/blob/main/docs/start/guarantees.md#order-of-messages.
//
// # Limits
//
// In-memory state survives a crash only with package saved. [Mover] describes what a move keeps. Asks that wait more
// than a second for actor.Go or actor.AskThen fail with actor.ErrAnswerLost in a move. A leaving node waits only a
// limited time for a full link, and then loses what it has not sent, with a warning.
//
// A handler that started under the lease may finish after the lease has expired. The children of an
// entity do not pause when the lease expires, so fence their writes too. Stopped also runs without the
// lease, with the cause actor.ErrLeaseLost, and must not save state then.
//
// In a graceful stop, even of the last nodes, Stopped can call typed and durable entities, provided
// that their hosts have not all begun to leave earlier.
package sharding
