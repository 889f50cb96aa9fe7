// Package shardstate holds the committed state of one shard: the records of its entities, their timers,
// the outbox of sends, and the numbers of the sends that it has taken.
//
// A [State] is a function of the commands applied to it. The package does no I/O and reads no clock.
// One goroutine applies commands, and any goroutine may read meanwhile.
package shardstate
