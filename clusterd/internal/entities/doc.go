// Package entities is the runtime of durable entities. It runs behaviors one message at a time, turns
// their changes into commands, fires timers, delivers and deduplicates sends, and holds back replies
// until the changes that they depend on are committed.
//
// The runtime does not know how commands are stored or replicated. It proposes them to a [Backend],
// which reports runs and their progress through [Shard]. Package raft is the backend of a
// node, and [Alone] is that of tests.
//
// Each shard that a node serves has one actor, which owns the shard's live entities. The methods of
// [Runtime] may be called from any goroutine unless they say otherwise.
package entities
