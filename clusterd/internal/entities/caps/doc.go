// Package caps decides whether a shard has capacity for the tasks, timers and sends of a turn.
//
// A call that is refused returns to its caller. Stored work that is refused stays in its shard, and may be
// what fills it. These rules keep such work from waiting for itself:
//
//   - A turn that does not raise a count is admitted. An unfinished task counts as the send of its outcome.
//   - Calls stop at a cap. Stored work may exceed it by one step, which is an eighth of the cap.
//   - Finished tasks do not count against stored work, because their outcomes may be queued behind it.
//     The cap on sends bounds them.
//   - A send from another shard may fill the outbox to one step above that of its sender. The fullest of
//     several shards that send to each other can therefore deliver. The same rule would not restrain the sends
//     within a shard, so they get a fixed number of steps.
//   - No turn raises the sends above twice their cap.
//
// No bounded reserve suffices for every program. Work that keeps multiplying uses it up, and then waits.
package caps
