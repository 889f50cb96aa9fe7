// Package gossipstore replicates small, eventually consistent tables to all members of a cluster. The last
// write of a key wins. Packages replicated and pubsub are built on it.
//
//	m := gossipstore.New(gossipstore.Config{Self: self, Rand: rng})
//	m.SetView(now, view)
//	err := m.Write(now, gossipstore.Write{Table: "limits", Key: "tenant7", Value: "12"})
//	rd := m.Ready() // packets to send, events, and when Tick is due
//
// A change is pushed at once down a [gossip.Tree]. Anti-entropy repairs lost pushes: each second a node
// compares its Merkle tree with one peer's and pulls what it lacks. The tree grows with the tables.
// protocol.md has the rules and what happens without each of them.
//
// # Concurrency
//
// A [Machine] is a plain value for one goroutine, without I/O, clock or lock. Entries are
// immutable and may be shared.
//
// # Not promised
//
// Either of two concurrent writes may win. A write is lost if all processes that had it are lost.
package gossipstore
