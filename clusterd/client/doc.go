// Package client connects a program to a cluster without making it a member: a web front end, a
// job, a test.
//
//	c, err := client.Connect(ctx, client.Config{Name: "hello", Nodes: []string{"10.0.0.1:7001", "10.0.0.2:7001"}})
//	…
//	defer c.Close()
//	sum, err := actor.Ask[*wrapperspb.Int64Value](ctx, Counter.Ref(c.System(), "visits").With(one))
//	err = client.Publish(c, News, hello)
//
// Refs of entities, durable ones too, are made with [Client.System] and work as on a node.
// A client has one connection, which it opens itself: it needs no port that others can dial.
// It leads to one member, the gateway, which passes on what the client sends, and what others
// answer. Before the gateway leaves, or when it is silent or reaches no quorum, another member
// that can be reached takes its place. The members have [Gateway] among their services.
//
// A client has no part in the membership: no heartbeats, no gossip, no view, and nobody
// waits for it when it goes.
//
// # Concurrency
//
// Everything may be used from any goroutine.
//
// # Not promised
//
// Delivery: a message in transit through a gateway that dies, or to an entity whose node dies, is
// lost. An ask fails with [actor.ErrNodeRemoved] when the cluster has removed that node, or times
// out if that notice is lost too. Messages of one client to one entity stay in order as long as the
// gateway is the same. Any member can reply to a client's actor, and send to it as the sender of a
// message. The text of its ref works only at the gateway. No member can watch it.
//
// That a slow client gets all that is published. Its gateway keeps 16 MiB for each subscription, and
// a send queue for each client. More become dead letters there. Ref.Send waits only for the queue
// to the gateway. A leaving gateway waits 2 s at most for that queue, and not for messages over
// 64 KiB: on a slow link the rest become dead letters.
//
// That subscriptions outlast a send queue of more than 5 s. Pings wait in it too, so the
// gateway ends the subscriptions, and the next ping makes them again.
package client
