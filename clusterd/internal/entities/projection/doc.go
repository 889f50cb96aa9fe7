// Package projection passes the events and state changes of a node's shards to the program's projections.
//
// The runtime creates one [Host] per node, and from it a [Feed] for each run of a [Shard]. The turn executor
// gives the feed the entries of each turn, with [Feed.Prepare] before the turn joins a command, and with
// [Feed.Add] after that. The feed numbers them, also for histories, and runs one projector per projection.
// A projector reads the committed entries in batches. It calls the handlers itself, or has the projection's
// sinkWriter call them in a transaction of the sink.
//
// See ../typed/protocol.md for the rules.
package projection
