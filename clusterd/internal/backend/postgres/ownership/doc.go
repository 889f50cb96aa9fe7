// Package ownership decides which cluster may use a schema, and which node may serve each shard.
//
// [Lease] and [Table] are state machines without I/O, clocks or goroutines. The caller runs the SQL,
// carries the reports and passes in the time. They are not safe for concurrent use. The page
// clusterd/entity/postgres/protocol.md explains the rules.
package ownership
