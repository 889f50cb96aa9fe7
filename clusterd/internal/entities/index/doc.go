// Package index brings the existing entities of a node's shards into their indexes, after a program has
// added, changed or removed one. A turn updates the entries of its own entity without this package: see
// typed.Index.
//
// The runtime creates one [Host] per node, and from it an [Indexer] for each run of a [Shard]. The indexer
// records its progress in the shard's notes, and starts a backfill for each index that is not up to date.
// A backfill calls typed.ReindexMethod on each entity, and the host surveys the other shards to learn when
// an index is complete. See ../typed/protocol.md for the rules.
package index
