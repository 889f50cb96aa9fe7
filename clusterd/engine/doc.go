// Package engine has the timings of the membership protocol, and the types by which a node describes its cluster.
//
// Set clusterd.Config.Timing to [Fast], [Lan] or [Wan], or to a modified [Timing]. A node reports [Member],
// [Snapshot] and the types of [Event], the most common of which have aliases in package clusterd. Packages
// downing and gossip, below this one, have the protocol's strategies.
//
// All values are immutable once published, and any goroutine may read them.
//
// clusterd/internal/membership/protocol.md describes the protocol.
package engine
