// Package entities is the runtime of typed and durable entities. It runs their handlers, turns their
// changes into commands, fires timers, delivers and deduplicates sends, and holds back replies until
// the changes that they depend on are committed.
//
// The runtime does not know how commands are stored or replicated. It proposes them to a [Backend],
// which reports runs and their progress through [Shard]. The backends of a node are backend/raft and
// backend/postgres, and [Alone] is that of tests. Neither backend imports the other, except that pgimport
// reads the Raft backend's layout and rows. The methods of [Runtime] may be called from any goroutine unless
// they say otherwise.
//
// # The parts of a shard
//
// Each part refers only to those below it:
//
//	shardActor        reads signals, calls the parts and sets one timer
//	behaviorExecutor  runs the behaviors of package durable (behavior_*.go, context*.go)
//	standIn           drives the parts below while a behavior is slow
//	turnExecutor      loads and runs typed entities (turn*.go, store*.go)
//	projection.Feed   numbers their events, and runs the projections
//	index.Indexer     adds the existing entities to indexes
//	taskRun, notes    post their results to the executor's workQueue
//	cache.Cache       decides which entities stay in memory
//	courier           transmits the packets of the outbox, through the shard's relay
//	run               joins a commitlog.Log, a timerqueue.Queue and an outbox.Outbox
//	shard             queues what the router and the backend pass in, and signals the actor
//
// The actor and the shard last as long as the node. The other parts are created for each run, so
// nothing uncommitted can reach the next one. While a behavior runs, its executor lends its waiting
// calls to the shard's watchdog, which forwards them if the behavior blocks after the run has ended.
//
// The cache, the tasks and the notes do not refer to the turn executor. Its workQueue is cleared with
// the run, so a task that hangs does not keep its shard in memory. Packages commitlog, timerqueue and outbox
// state their own invariants. They have no I/O, clock or goroutines, so their tests need no actor system.
package entities
