// Package slots places keys: a key has one of 16384 slots, and a slot has a
// place among a set of nodes. It is pure: functions of their arguments alone.
//
// [Of] is Redis Cluster's function, hash tags included: keys that share the
// text between the first "{" and the next "}" share a slot.
//
// [Planner] decides which nodes hold which slots, or which shards of
// neighbouring slots: evenly to within one, by weight, copies on different
// nodes and in different zones, and with as little to move from what is there
// now as can be.
//
//	next := slots.Planner{Copies: 3}.Plan(current, members)
//
// [Placement] is the interface that slots share with other schemes, such as a token ring. [Set] is
// a set of slots that fits in a message.
//
// Values of this package are not safe for concurrent change; a [Placed] never
// changes and may be shared.
//
// # Not promised
//
// [Planner] moves the least possible for single copies. For more copies it stays within 2 % of a
// lower bound in random histories of joins and departures. With zones of different sizes the spread
// over zones comes before balance.
package slots
