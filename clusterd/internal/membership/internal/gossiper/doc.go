// Package gossiper is one node's gossip: it sends the news in rounds, and finds by digests
// what the news did not reach (anti-entropy). The facts, and the strategies that say who is
// told next, are those of package gossip, whose comment shows the exchange of digests.
//
//	g.Announce(facts) // this node is the first to know them
//	g.Tick()          // at g.Due(): a round, or what cannot wait for one
//	g.OnDigest(from, digest, behind)
//
// Which of the facts that come in are believed is for the owner to say: it merges them into
// the table, and then calls [Gossiper.OnDelta].
//
// A Gossiper is owned by one goroutine. It has no clock and no network of its own.
package gossiper
