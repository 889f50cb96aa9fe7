// Package commitlog turns the changes of one shard into commands, and holds back outputs until the
// commands that they depend on are committed.
//
// Handlers work on state that may be ahead of the committed one. A [Log] makes that safe during one
// run, by keeping these invariants:
//
//   - Commands are numbered from 1 without gaps, and are proposed in that order.
//   - Applying the commands has the same result as applying the changes one by one.
//   - A change and its receipt are in the same command.
//   - An output is released only when all earlier changes of its entity have reached its level.
//   - The outputs of an entity are released in order, and never wait for an absent replica because
//     another entity has asked for [All].
//   - Each held output is returned exactly once: released, with an unknown outcome, or to be repeated.
//     It is repeated only if its change can never commit.
//   - The shard's time never goes back.
//   - A closed log uses nothing of its node's [Budget].
//
// The package does no I/O, starts no goroutines and reads no clock. A Log is not safe for concurrent use.
package commitlog
