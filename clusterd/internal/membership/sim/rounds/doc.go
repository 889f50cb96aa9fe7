// Package rounds is a tool for comparing Pando's gossip strategies. It spreads
// one update through a cluster in synchronous rounds, and counts the rounds and messages until every node
// has it. This is how the literature measures gossip. clusterd/internal/membership/gossip/protocol.md has the results.
//
//	sum := rounds.Repeat(rounds.Setup{Way: rounds.Delegate, Nodes: 1000, Fanout: 2}, 1, 100)
//	fmt.Println(sum.Rounds.Mean, sum.Messages.Mean)
//
// It runs the same strategies from package gossip as the engine. For comparison, it also models two other
// algorithms: delegation that is confirmed hop by hop, and the broadcast of hashicorp/memberlist.
//
// In a round every informed node sends what its strategy says, based on what it knew when the round
// began. Then the messages are delivered and answered. A report that an answer triggers is sent in
// the next round. Loss affects every kind of message. Dead nodes stay on all member lists.
//
// # Concurrency
//
// Run and Repeat may be called by any goroutine; they share nothing.
package rounds
