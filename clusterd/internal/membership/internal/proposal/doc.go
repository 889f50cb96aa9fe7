// Package proposal makes the next view of a cluster: whom it removes, who moves on from Up
// to Leaving to Exiting, who becomes Up, who votes, and which version of the protocol is
// finalized. Only the leader asks for one, and whether it is decided is up to the voters.
//
//	next, due := builder.Next(&config, &situation)
//
// next is nil when there is nothing to decide yet, and due when that may change by itself.
//
// Removals of members need no more than a quorum and are always due. Everything else waits
// until the last view is active and nobody is unreachable: a view that some voter cannot
// acknowledge would only wait in its turn.
//
// It is a function of the last view, the facts and the time.
package proposal
