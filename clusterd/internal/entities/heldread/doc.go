// Package heldread holds the reads of a shard until their results change, as in long polling.
//
// A read carries a digest of the result that its caller has. The [Table] evaluates the read's query, and
// answers if the digest differs. Otherwise it keeps the read, and evaluates it again after the entity's
// next change. Nothing is stored, so callers ask again after each reply, and after a move or a crash.
//
// An entity has a version while it has readers. Each change replaces the version, and each reply names
// the one at which its evaluation began. A read that arrives with the current version is held without an
// evaluation, so an idle reader costs only one round trip per [MaxHold].
//
// The table keeps these invariants:
//
//   - A result comes from an evaluation that began after its read arrived.
//   - A read that is held at an older version has an evaluation queued.
//   - Reads of equal queries share their evaluations, of which one runs at a time.
//   - Each read gets exactly one reply.
//
// The package knows nothing of handlers, guards and commits, because an evaluation is an ordinary query.
package heldread
