// Package clusterd makes a Go process a node of a cluster: one [Node] is an
// actor system, the transport that connects it to other nodes, and the
// membership protocol that keeps all of them agreed on who is there. It runs in
// the user's process; there is no daemon to install and no outside coordinator.
//
//	node, err := clusterd.Start(ctx, clusterd.Config{
//		Name:   "chat",
//		Listen: "127.0.0.1:7001",
//		Seeds:  []string{"127.0.0.1:7001", "127.0.0.1:7002"},
//	})
//	if err != nil {
//		return err
//	}
//	defer node.Close()
//	if err := node.Ready(ctx); err != nil {
//		return err
//	}
//	for ev := range node.Events(ctx) {
//		fmt.Println(ev)
//	}
//
// # Shape
//
// Everything that decides is a pure state machine: clusterd/engine for
// membership, seedjoin for bootstrap, joined in clusterd/internal/core. This
// package is the shell around them: one goroutine that waits for a packet, a
// timer or a command, steps the core, and carries out what the core hands back.
//
// # Concurrency
//
// All methods of [Node] may be called from any goroutine. A context bounds the
// call that it is passed to and never what was started; a node lives until
// [Node.Leave], [Node.Close] or its removal. The methods of an [Attached]
// service are called on the node's own goroutine, one at a time, and must not
// block.
//
// # Not promised
//
// Messages between actors are delivered at most once. [Node.View] and
// [Node.Events] tell what this node knows, which may be behind what others know.
//
// # Removal
//
// A node is removed when it was cut off for too long or an operator downed it. It then stops what
// it hosts and rejoins in the same process under a new UID. [Node.Events] delivers a SelfRemoved
// and then a new Snapshot; [Node.Ready] waits until the node is Up again. Its actor system and the
// program's actors keep running. Watches between them and actors of other nodes end with Terminated
// on both sides. With Config.StopWhenRemoved, or if a hosted actor's handler does not return within
// Config.LeaveTimeout, the node ends instead, and [Node.Err] is [ErrRemoved].
//
// # Fencing
//
// What must run once in the cluster runs under a lease that a quorum's heartbeats renew. A node
// that is cut off or paused loses the lease by its own clock, before the others start what it
// hosted. [Node.MayAct] reports this, and services are notified by [Attached].Fenced.
//
// # Leaving
//
// [Node.Run] waits for SIGINT or SIGTERM and then leaves: the program's tasks of
// [BeforeLeave], hand-off, [HandedOver], removal by the leader, [AfterLeave].
// [Node.Shutdown] does it on all nodes, without hand-off. clusterd/leaving.md has
// each step and what bounds it.
package clusterd
