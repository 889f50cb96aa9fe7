// Package clustertest runs a whole cluster inside one test, with real nodes on an in-memory network
// and in virtual time. A test can partition the network, kill and restart nodes, and wait for
// minutes of timeouts, and still finish in milliseconds.
//
//	func TestRoomSurvivesItsNode(t *testing.T) {
//		host := func(int) clusterd.Config {
//			return clusterd.Config{Services: []clusterd.Service{sharding.Host(Room)}}
//		}
//		clustertest.Run(t, 3, host, func(k *clustertest.Kit) {
//			room := sharding.Ref(k.Node(2), Room, "go")
//			k.Kill(1)
//			k.Settle()
//			_, err := actor.Ask[*Joined](k.T.Context(), room.With(&Join{User: "ada"}))
//			…
//		})
//	}
//
// [RunApp] does the same for a program of package app, from the Config that its main function runs.
//
// Nodes are numbered from 1. The test runs in a [testing/synctest] bubble, where time advances only
// while all goroutines are blocked, so time.Sleep in the test or in an actor takes no real time.
//
// # Concurrency
//
// Use a Kit only from the test's goroutine. All nodes stop when the test function returns, and any
// goroutines that use a node must have exited by then.
//
// # Limits
//
// The network behaves like TCP: a link can work, be slow or be silent, but it never loses
// individual bytes.
//
// Unlike kill -9, Kill stops the node's actors, so their stop hooks run. They may handle more
// messages before they stop, and Kill waits up to five seconds for a busy actor, but nothing that
// they send or log leaves the node. A frozen node pauses between messages, so a running handler
// finishes. Log output from protoactor itself is not shown.
package clustertest
