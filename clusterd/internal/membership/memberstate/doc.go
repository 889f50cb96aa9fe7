// Package memberstate defines the state that the membership protocol spreads: gossiped records ([Record]) and
// decided views ([View]).
//
// Merging records gives the same result in any order and any number of times, so the network may
// lose, duplicate and reorder them:
//
//	r := memberstate.Merge(mine, theirs) // commutative, associative and idempotent
//
// Views do not merge. View k+1 is decided when a quorum of the voters of view k acknowledges it;
// see package membership.
//
// All values are immutable once published, so pointers to them may be shared and read concurrently.
package memberstate
