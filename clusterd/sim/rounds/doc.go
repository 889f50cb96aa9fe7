// Package rounds spreads one piece of news through a cluster in synchronous
// rounds and counts: how many rounds until everybody knows, and how many
// messages that takes. It is how the literature measures gossip, and what
// clusterd/engine/gossip/protocol.md compares strategies by.
//
//	sum := rounds.Repeat(rounds.Setup{Way: rounds.Delegate, Nodes: 1000, Fanout: 2}, 1, 100)
//	fmt.Println(sum.Rounds.Mean, sum.Messages.Mean)
//
// The strategies are those of package gossip, the very code that the engine
// runs. Beside them stand two models of what is not ours: delegation that is
// confirmed hop by hop, and the broadcast of hashicorp/memberlist.
//
// In a round every informed node sends what its strategy says, based on what it knew when the round
// began. Then the messages are delivered and answered. A report that an answer triggers is sent in
// the next round. Loss affects every kind of message. Dead nodes stay on all member lists.
//
// # Concurrency
//
// Run and Repeat may be called by any goroutine; they share nothing.
package rounds
