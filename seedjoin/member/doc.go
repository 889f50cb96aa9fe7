// Package member defines the data types of cluster membership, of which applications mainly use [Status],
// [Node] and [Info]. They appear in clusterd.Member: Node is a member's address and UID, Status is its
// place in the lifecycle, such as [Up] or [Leaving], and Info holds its roles, zone, version and metadata.
// [Identity] identifies a cluster.
//
// An [Entry] is a member as a downing strategy sees it. The other names are for Pando's own packages.
//
// All values are immutable once published, so pointers to them may be shared and read concurrently.
package member
