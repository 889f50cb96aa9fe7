// Package member defines the data types of cluster membership: nodes and their incarnations,
// statuses, the cluster's identity, gossiped records ([Record]) and decided views ([View]).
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
