// Package member defines the data types of cluster membership, of which applications mainly use [Status],
// [Node] and [Info]. They appear in clusterd.Member: Node is a member's address and UID, Status is its
// place in the lifecycle, such as [Up] or [Leaving], and Info holds its roles, zone, version and metadata.
// [Identity] identifies a cluster.
//
// # Records and views
//
// The membership protocol also uses gossiped records ([Record]) and decided views ([View]).
//
// Merging records gives the same result in any order and any number of times, so the network may
// lose, duplicate and reorder them:
//
//	r := member.Merge(mine, theirs) // commutative, associative and idempotent
//
// Views do not merge. View k+1 is decided when a quorum of the voters of view k acknowledges it;
// see package engine.
//
// All values are immutable once published, so pointers to them may be shared and read concurrently.
//
// The package is pure and imports only the standard library and xxhash.
package member
