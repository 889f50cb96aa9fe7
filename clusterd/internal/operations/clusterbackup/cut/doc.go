// Package cut is the protocol that captures all durable shards at one moment: a consistent cut.
//
// A [Coordinator] makes one attempt, in three rounds with the [Participant] of each host:
//
//  1. Survey. The hosts report the shards that they serve. Nothing is paused unless every shard has a
//     primary that responds.
//  2. Pause. Each primary holds back new proposals, waits until those that it has accepted are
//     applied, and reports the positions of its shards.
//  3. Freeze. Each primary checks that it is still paused, holds its leases, and is at the reported
//     positions. It then freezes the states and resumes.
//
// A shard that passes the check did not change between its report and the check, because a change
// needs either another command or another run. All these intervals contain the moment at which the
// coordinator began the third round, so the frozen states existed together. A send that was in flight
// is still in its sender's outbox, and the receiver's state records whether it was taken.
//
// A participant resumes by itself after a time limit, so a failed coordinator cannot block writes.
// Messages may be lost, delayed, duplicated or reordered; at worst the attempt fails.
//
// The package has no I/O, clock or goroutines. Its types are not safe for concurrent use.
package cut
