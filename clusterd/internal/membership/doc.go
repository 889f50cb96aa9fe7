// Package membership is the pure core of the membership protocol, which each node runs. It determines the
// members, the leader, which members are reachable, and which views are decided and active. Package engine has
// the timings and events that applications see.
//
// An [Engine] is a function of its state, the input and now. Its caller owns
// the clock, the network and the goroutine:
//
//	e, err := membership.New(membership.Config{Self: self, Rand: rng})
//	err = e.Step(now, membership.Bootstrap{ID: id}) // or Expect, then a peer's Welcome
//	for {
//		rd := e.Ready()
//		// send rd.Messages, publish rd.Events, arm a timer for rd.Wake
//		// then wait for the next input, or the timer:
//		err = e.Step(now, input) // refused inputs change nothing
//		e.Tick(now)
//	}
//
// # Facts and views
//
// Facts spread by gossip, and merge in any order. They say which nodes are joining, want to leave or are to
// be removed, and which nodes suspect which. Decisions form a chain of numbered views. The leader, which
// each node derives independently, proposes the next view. A view is decided when a quorum of the previous
// view's voters has acknowledged it, and is active when all its own voters know it. Members become Up,
// Leaving, Exiting and Removed only through a view, and events report active views.
// clusterd/internal/membership/protocol.md describes the states, the messages, and the rules that comments refer to by
// names such as V4 or L2.
//
// # Where to look
//
// Each question has a package below, most of them in internal. They share the views, the
// facts and a clock; the engine itself passes messages on and joins the answers:
//
//	who is there?                     roster, of memberstate and gossip; state for each: peers
//	who receives what, and when?      gossiper
//	who is silent, who unreachable?   detector and phi, reach; for links brokenlink
//	who is removed, and when?         removal
//	who leads?                        leader
//	what is the next view?            proposal
//	how is it decided?                consensus; what is known of the views: viewchain
//	who may act?                      quorumlease, externallease; after a partition: downing
//	what do nodes say to each other?  message
//
// Package core joins an Engine with the join machine, wire encodes their packets, and sim simulates clusters.
//
// # The lease
//
// Work that must run on only one node needs an [engine.Lease], which the heartbeats of a quorum grant. Check it
// against the real clock before each step of such work, and publish [Ready].Lease before sending
// [Ready].Messages:
//
//	if !lease.Valid(time.Now()) { /* pause until LeaseBack */ }
//
// # Concurrency
//
// An Engine is owned by one goroutine; it starts none and holds no lock. What
// it hands out (messages, events, snapshots, inspections) is immutable and may
// be shared with anybody. The same inputs in the same order give the same
// outputs to the byte.
//
// # Not promised
//
// Messages may be lost, duplicated, delayed and reordered. SendFailed is only a hint. Events report states,
// so a member that passes through two statuses between two calls of Ready may cause a single event. If a
// node is partitioned until none of the nodes that it knows is still a member, its engine learns nothing
// more, and its join machine contacts the seeds.
package membership
