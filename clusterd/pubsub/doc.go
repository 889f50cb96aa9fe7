// Package pubsub provides distributed publish-subscribe. A message that is published on one node
// reaches the subscribers of its topic on all nodes of the cluster.
//
//	var Prices = pubsub.NewTopic[Price]("prices")
//
//	node, err := clusterd.Start(ctx, clusterd.Config{
//		…
//		Services: []clusterd.Service{pubsub.Host()},
//	})
//	err = Prices.Subscribe(node, ref)   // until the actor stops
//	err = Prices.Publish(node, price)   // on any node
//
// A topic can be declared without a node, and its name may be computed at run time. Every node
// knows all subscriptions, and sends a single copy of a message to each node that has subscribers.
// Within a group ([InGroup]), only one subscriber receives each message, which takes one more copy
// per group. [Topic.Members] lists the subscribers, so a topic can also serve as a registry, and a
// [Router] distributes messages among them.
//
// [Topic.Listen] reads a topic in a range loop, without an actor. [NewJSONTopic] declares a topic
// that gives each subscriber its own copy of a message.
//
// # Concurrency
//
// All functions and methods are safe for concurrent use, and only [Topic.Subscribe] and [Topic.Listen] wait
// for other nodes. Messages are queued in each subscriber's mailbox, so a slow subscriber does not delay
// publishers or other subscribers.
//
// Messages from other nodes and clients reach those mailboxes through one FIFO queue per topic and node.
// [Topic.Publish] fills the mailboxes on its own node directly, unless that queue is in use. It then
// appends to the queue and keeps pace with it, waiting at most 100 ms per group. Behind a backlog, it
// returns before the local subscribers have the message, so a later Tell may arrive first.
//
// # Guarantees
//
// Messages that one goroutine publishes to a topic reach each subscriber in order, at most once. That
// includes an entity that moves, which misses none; see [Topic.Subscribe].
//
// # Limits
//
// Delivery is not guaranteed. Messages do not cross a network partition, and are lost with a node that crashes.
// Messages to a group may be reordered while members join, leave or move.
//
// About 128 MiB of a topic's publications may wait in a subscriber's mailbox. As much may wait in the
// topic's queue on their way there, and 256 MiB in all queues of a node. A message with a custom codec counts
// as 256 bytes. The node's memory limit also applies; see [actor.System]. Further messages become dead letters
// with actor.ErrMailboxFull, and the node logs a warning. A slow subscriber loses only its own. The node also
// warns if a queue of 1,000 messages or more has grown between two checks that are ten seconds apart. A
// leaving node gives its queues one second to empty.
package pubsub
