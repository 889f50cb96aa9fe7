// Package replica is the ring's leaderless replication protocol, as a pure state machine.
//
//	m := replica.New(replica.Config{Self: store, Copies: 3, Expect: 3, Rand: rng})
//	m.SetView(now, view)
//	m.Submit(now, replica.Request{ID: 1, Level: replica.Quorum, Deadline: soon, Write: entry})
//	rd := m.Ready() // records to store, entries to read, packets to send and results
//
// The ring is cut into [Ranges] equal parts by the tokens of keys. Any node coordinates a
// request: it asks all replicas of the key's range and answers once as many have answered as
// the level says. protocol.md has the rules and what happens without each of them.
//
// An epoch numbers the successive replica sets of a range. The protobuf messages call it a phase, and
// call a replica set Copies.
//
// # Concurrency
//
// A [Machine] is a plain value for one goroutine, without I/O, clock or lock. Entries and
// states are immutable once they have been passed in or out.
//
// # Not promised
//
// Either of two concurrent writes may win. A write below Quorum is lost if only a lost store had it. A
// range waits for a majority of its replicas, except for in-memory replicas whose processes are known to
// have ended.
package replica
