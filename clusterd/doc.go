// Package clusterd turns a Go process into a cluster node. A [Node] combines an actor system, the
// transport that connects it to other nodes, and the protocol by which all nodes agree on the
// cluster's membership. It runs inside your program and needs no daemon or external coordinator.
//
// Most programs start their node with [github.com/pando-go/pando/clusterd/app], which adds TLS, health probes and
// an admin page, and keep their stored state in [github.com/pando-go/pando/clusterd/entity]. This directory's README
// says who needs the other packages.
//
// To assemble a node yourself, call [Start]. This one asks an actor that the first seed has spawned:
//
//	node, err := clusterd.Start(ctx, clusterd.Config{
//		Name:   "chat",
//		Listen: "127.0.0.1:7002",
//		Seeds:  []string{"127.0.0.1:7001", "127.0.0.1:7002"},
//		Expose: []string{"greeter"}, // on the node that has the actor
//	})
//	if err != nil {
//		return err
//	}
//	defer node.Close()
//	if err := node.Ready(ctx); err != nil {
//		return err
//	}
//	greeter, err := actor.ParseRef[string](node.System(), "pando://chat@127.0.0.1:7001/greeter")
//	if err != nil {
//		return err
//	}
//	reply, err := actor.Ask[string](ctx, greeter.With("Ada").Within(time.Second))
//
// With [github.com/pando-go/pando/clusterd/sharding], the cluster chooses an actor's node. [Node.Events] reports
// the members that join and leave. For all this on three processes, see
// https://github.com/pando-go/pando/blob/main/docs/start/cluster.md.
//
// # Concurrency
//
// All methods of [Node] are safe for concurrent use. A context limits only the call that it is
// passed to. Canceling the context of [Start] does not stop the node; use [Node.Leave] or
// [Node.Close] for that.
//
// # Limits
//
// Messages between actors are delivered at most once. [Node.View] and [Node.Events] report this
// node's knowledge of the cluster, which may lag behind that of other nodes.
//
// # Removal
//
// The cluster removes a node that has been unreachable for too long, or that an operator has
// downed. The node then stops its entities and rejoins in the same process under a new UID.
// [Node.Events] delivers a [SelfRemoved] followed by a new [Snapshot], and [Node.Ready] blocks
// until the node is Up again. The actor system and the program's own actors keep running. Watches
// between those actors and actors on other nodes deliver Terminated on both sides.
//
// The node stops instead of rejoining if Config.StopWhenRemoved is set, or if the handler of a
// hosted actor does not return within Config.LeaveTimeout. [Node.Err] then returns [ErrRemoved].
//
// # Fencing
//
// Entities, and any other work that must run on only one node, run under a lease that is renewed by
// heartbeats from a quorum. When a node is partitioned or paused, its lease expires on its own
// clock before other nodes take over its work. [Node.MayAct] reports whether the lease is valid.
//
// # Leaving
//
// [Node.Run] waits for SIGINT or SIGTERM and then leaves gracefully. The node runs the
// [BeforeLeave] hooks, hands off its entities, runs the [HandedOver] hooks, lets its actors finish
// their queued work, stops those that have a Stopped method, waits for the leader to remove it, and runs the
// [AfterLeave] hooks. If time runs out first, Run returns an error. [Node.Shutdown] does the same on all nodes, without the
// hand-off. For each step and its timeout, see
// https://github.com/pando-go/pando/blob/main/clusterd/leaving.md.
//
// # Services
//
// Sharding, pub/sub and the data stores are services, which a program lists in Config.Services. To
// write your own, implement [Service] and use the node's [ServiceHandle]. The methods of an
// [Attached] service are called on the node's goroutine, one at a time, and must not block.
//
// # Implementation
//
// All protocol decisions are made by pure state machines: clusterd/internal/membership for membership and
// seedjoin for bootstrap, combined in clusterd/internal/membership/core. This package performs their I/O. One
// goroutine waits for a packet, timer or command, passes it to the state machines, and acts on
// their output.
package clusterd
