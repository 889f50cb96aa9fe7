// Package engine is the pure membership core of one node: who is a member, who
// leads, who is reachable, which view is decided and which is active.
//
// An [Engine] is a function of its state, the input and now. Its caller owns
// the clock, the network and the goroutine:
//
//	e, err := engine.New(engine.Config{Self: self, Rand: rng})
//	err = e.Step(now, engine.Bootstrap{ID: id}) // or Expect, then a peer's Welcome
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
// Facts travel by gossip and merge in any order: who is joining, who wants to leave or is to be
// removed, who suspects whom. What is decided is a chain of numbered views. The leader, whom each
// node derives by itself, proposes the next one; it is decided by the acknowledgements of a quorum
// of the last view's voters and active when all its own voters know it. Members become Up, Leaving,
// Exiting and Removed in a view and nowhere else; events tell of active views.
// clusterd/engine/protocol.md has the states, the messages and the rules; what comments call rule
// V4 or L2 is explained there.
//
// # Where to look
//
// Each question has a package below, most of them in internal. They share the views, the
// facts and a clock; the engine itself passes messages on and joins the answers:
//
//	who is there?                     roster, of member and gossip; state for each: peers
//	who is told what, and when?       gossiper
//	who is silent, who unreachable?   detector and phi, reach; for links brokenlink
//	who leads?                        leader
//	what is the next view?            proposal
//	how is it decided?                consensus; what is known of the views: viewchain
//	who may act?                      quorumlease, externallease; after a partition: downing
//	what do nodes say to each other?  message
//
// # The lease
//
// What must run once in the cluster runs under a [Lease], which is made of a
// quorum's heartbeats. Check it against the real clock before each such step,
// and publish [Ready].Lease before sending [Ready].Messages:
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
// Messages may be lost, repeated, late and out of order. SendFailed is a hint.
// Events tell of states: a member that went through two statuses between two
// calls of Ready may be told of once. A node that was cut off until nobody that
// it knows is a member any more learns nothing from its engine; its join
// machine asks the seeds.
package engine
