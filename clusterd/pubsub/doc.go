// Package pubsub is distributed publish-subscribe: a message published on one node reaches the
// subscribers of its topic on all nodes of the cluster.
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
// Declaring a topic needs no node, and its name may be computed at run time. Each node knows all
// subscriptions, and sends one message to each node with subscribers, however many it has. A group
// ([InGroup]) gets each message once. [Topic.Members] lists the subscribers, so a topic is also a
// registry. A [Router] distributes messages among them.
//
// # Concurrency
//
// Everything may be used from any goroutine, and nothing blocks: a message is put into
// the subscriber's mailbox, and a slow subscriber delays nobody. Give it a bounded mailbox
// if it may fall behind.
//
// # Promises
//
// What one goroutine publishes to a topic arrives in order at each subscriber, at most once.
//
// # Not promised
//
// Delivery is not guaranteed. A subscription takes some milliseconds to reach all nodes, and no message
// crosses a network partition. In a group the order may change while members come and go. An entity
// that subscribes at each start may, around a move, miss messages or get them twice or out of order.
package pubsub
