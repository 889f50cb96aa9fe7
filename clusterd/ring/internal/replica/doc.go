// Package replica keeps copies of tables on the nodes of a ring, with no node in charge.
//
//	m := replica.New(replica.Config{Self: store, Copies: 3, Expect: 3, Rand: rng})
//	m.Follow(now, view)
//	m.Do(now, replica.Request{ID: 1, Level: replica.Quorum, Deadline: soon, Write: entry})
//	rd := m.Ready() // records to store, then packets to send and results
//
// The ring is cut into [Ranges] equal parts by the tokens of keys. Any node coordinates a
// request: it asks all copies of the key's range and answers once as many have answered as
// the level says. protocol.md has the rules and what happens without each of them.
//
// Messages and stored records have older names for some things: Mend is read repair, Leftover is
// hand-off, Census is the agreement on the ring's identity, and Floor is the low watermark of
// tombstones. A copy is a replica, and a phase is the epoch of a range's set of replicas.
//
// # Concurrency
//
// A [Machine] is a plain value for one goroutine, without I/O, clock or lock. Entries and
// states are immutable once they were handed over.
//
// # Not promised
//
// Who wins of two writes that did not know of each other. What was written at less than
// Quorum and only a lost store had. A range waits for most of its copies, but for those in
// the memory of processes that are known to have ended.
package replica
