// Package admission decides whether a node may share shards with the others, and in which [Role].
//
// A copy of a database has everything that identifies the original, and a logical subscriber also receives
// its new rows. Two nodes therefore know that they share a database only when each has read a fresh write
// of the other, which they establish with a [Proof]. The result holds for as long as both processes live.
//
// A [Roster] extends that to the cluster: a node is admitted once it shares a database with one admitted
// member. The oldest member admits itself if all others report that they are pending in the same view.
// Members whose metadata has no room for their process number take no part, and are trusted.
//
// The package has no I/O, clocks or goroutines, and is not safe for concurrent use. Package gatekeeper runs it.
package admission
