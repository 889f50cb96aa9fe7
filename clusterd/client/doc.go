// Package client connects a program, such as a web front end, batch job or test, to a cluster
// without making it a member.
//
//	c, err := client.Connect(ctx, client.Config{Name: "bank", Nodes: []string{"10.0.0.1:7001", "10.0.0.2:7001"}})
//	…
//	defer c.Close()
//	balance, err := Withdraw.Call(ctx, c, "ada", 500)
//	reply, err := actor.Ask[string](ctx, actor.EntityRef[string](c.System(), "greeter", "en").With("Ada"))
//
// If the nodes use [github.com/pando-go/pando/clusterd/app], its Config.Connect returns a client with the
// settings of their environment.
//
// Calls of typed entities take the client in place of a node, and [Publish] and [Listen] use topics.
// Refs to other entities, including durable ones, are created with [Client.System] and work as they do on
// a node. A client opens one outgoing connection and needs no listening port. It connects to one
// member, its gateway, which relays messages and replies. The client switches to another reachable
// member when its gateway is about to leave, stops responding or loses its quorum. Members must
// list [Gateway] among their services.
//
// A client does not take part in the membership protocol. It sends no heartbeats or gossip and
// appears in no view, so the cluster does not wait for it when it exits.
//
// # Concurrency
//
// All functions and methods are safe for concurrent use.
//
// # Limits
//
// A message in transit is lost if the gateway or the entity's node crashes. An ask fails with
// [actor.ErrNodeRemoved] once the cluster has removed that node, or times out if that notification
// is lost too.
//
// Any member can reply to a client's actor, and can send to it through the sender of a message. The
// text form of the actor's ref works only on the gateway. A ref to it in a message leads through the
// gateway that passed it on, so it stops working when that gateway does, and its watchers then receive
// Terminated. Use a topic for updates that must continue after a switch, or send the ref again from time
// to time. Messages through a new ref may overtake those through the old one.
//
// A slow client may miss published messages. The gateway buffers 16 MiB per subscription and has a
// send queue per client; further messages become dead letters on the gateway. Ref.Send waits only
// for the queue to the gateway.
//
// If a gateway receives no keepalive ping for 5 s, it cancels the client's subscriptions, and the next
// ping restores them. That is an interruption too.
//
// # Switching gateways
//
// If its gateway leaves gracefully, a client switches first. Its messages to each entity and its
// publications to each topic stay in order, and none is dropped: it holds new ones, up to
// Transport.QueueBytes, until the earlier ones have arrived. That usually takes a few round trips.
// Its subscribers miss nothing either. A gateway that makes no progress for 2 s meanwhile counts as silent.
// Once the gateway has handed off its entities, it stays until the client has the replies to its asks, for up to
// 45% of its LeaveTimeout, or less if the leave would fail otherwise. A reply can return only through that gateway,
// so the remaining asks, such as long polls, then fail with [actor.ErrNodeRemoved], and can be repeated immediately.
// The last gateway of a cluster does not wait.
//
// A client also switches if the gateway loses its quorum or is silent for a second. Messages in flight
// may then be lost, and those to entities may arrive late. A publication that a later one to its topic has
// overtaken becomes a dead letter, so subscribers still receive the others in order.
//
// The client's own subscribers may then miss messages, and [Listen] ends with [ErrInterrupted]. Nodes
// drop messages that have waited 5 s for an unreachable client. Calls of typed entities are retried
// through all of these events.
package client
