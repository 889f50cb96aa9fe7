// Package removal decides which members the leader removes, and when.
//
// [Timers] keeps a timer per unreachable member, so that downing waits until reachability is stable. [Cover]
// selects the members to remove when links are broken between members that others can still reach.
//
// All functions are pure. Timers is not safe for concurrent use.
package removal
