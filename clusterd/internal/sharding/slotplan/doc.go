// Package slotplan assigns slots to nodes. All its functions are pure.
//
// [Planner] decides which nodes hold which slots, or which shards of consecutive slots. It balances them by
// weight to within one, puts replicas on different nodes and in different zones, and moves as little of the
// current placement as it can.
//
//	next := slotplan.Planner{Copies: 3}.Plan(current, members)
//
// [Placement] is the interface that slots share with other schemes, such as a token ring.
//
// Values of this package are not safe for concurrent change; a [Placed] never
// changes and may be shared.
//
// # Not promised
//
// [Planner] moves the least possible for single copies. For more copies it stays within 2 % of a
// lower bound in random histories of joins and departures. With zones of different sizes the spread
// over zones comes before balance.
package slotplan
