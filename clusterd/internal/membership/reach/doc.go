// Package reach determines reachability for Pando's membership protocol. Each
// node suspects the monitored nodes that do not reply. It records its suspicions in a [Row], which only it
// writes and which spreads by gossip. A member is unreachable when enough members suspect it:
//
//	unreachable := observers.Unreachable(rows, members)
//
// One bad link therefore never makes a member unreachable. Silent members do not count against a suspicion,
// so an isolated node needs no confirmation to see all others as unreachable.
//
// [Nearest] says whom a node monitors.
//
// Everything here is a pure function of its arguments.
//
// An observer suspects a node when package phi says so and indirect probes fail too. If they
// succeed, it lists the node in [Row.Around] instead: the node is alive behind a broken link.
package reach
