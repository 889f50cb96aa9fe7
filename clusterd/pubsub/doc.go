// Package pubsub provides distributed publish-subscribe. A message that is published on one node
// reaches the subscribers of its topic on all nodes of the cluster.
//
//	var Prices = pubsub.NewTopic[*shoppb.Price]("prices")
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
// Within a group ([InGroup]), only one subscriber receives each message. [Topic.Members] lists the
// subscribers, so a topic can also serve as a registry, and a [Router] distributes messages among
// them.
//
// [Topic.Listen] reads a topic in a range loop, without an actor. [NewJSONTopic] declares a topic
// whose messages are plain structs.
//
// # Concurrency
//
// All functions and methods are safe for concurrent use, and only [Topic.Listen] blocks. Messages are
// queued in each subscriber's mailbox, so a slow subscriber does not delay publishers or other
// subscribers. Give it a bounded mailbox if it may fall behind.
//
// # Guarantees
//
// Messages that one goroutine publishes to a topic reach each subscriber in order, at most once.
//
// # Limits
//
// Delivery is not guaranteed. A subscription takes a few milliseconds to reach all nodes, and
// messages do not cross a network partition. Messages to a group may be reordered while members
// join or leave. An entity that subscribes at every start may see missing, duplicate or reordered
// messages when it moves.
package pubsub
