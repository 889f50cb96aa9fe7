// Package slots maps keys to 16384 slots; applications mainly use [Of], which returns the slot of a key or
// an entity id. [Member] and [Movement] appear in sharding.Preview. The rest of the package assigns slots
// to nodes for Pando's services. All its functions are pure.
//
// [Of] is Redis Cluster's function, hash tags included: keys that share the
// text between the first "{" and the next "}" share a slot.
//
// [Planner] decides which nodes hold which slots, or which shards of consecutive slots. It balances them by
// weight to within one, puts replicas on different nodes and in different zones, and moves as little of the
// current placement as it can.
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
