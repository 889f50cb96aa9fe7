// Package contain limits the harm of user code that hangs or crashes its process.
//
// Turns, attempts of tasks and projections all run as a [Call]:
//
//  1. [Call.Init] names the handler.
//  2. [Call.Begin] waits until the work is admitted, and checks the bound on abandoned calls.
//  3. The caller runs the code on a goroutine, which ends with [Call.Returned].
//  4. If that takes too long, [Call.Abandon] or [Call.Await] gives it up. Deadlines belong to the caller.
//
// A [Node] holds what all shards share. A [Recovery] admits the work that one run of a shard has inherited,
// by the rules of package suspects. A projection's calls do not correspond to its records, because shards
// share transactions, so its records are admitted separately as a [Batch].
//
// # Invariants
//
//   - A call either returns in time or is abandoned, never both. Whoever learns which frees what it holds.
//   - An abandoned call is counted until it returns.
//   - Inherited work is recorded, and the record is committed, before the work runs.
//   - Seats are released exactly once. An attempt keeps them until its end or its acquittal is committed.
//   - Work without a crash of its own waits for suspects during at most one short period per run.
//   - Work that is not inherited never waits, and costs no commit, timer or allocation.
//
// All types are safe for concurrent use. None keeps an ended run in memory.
package contain
