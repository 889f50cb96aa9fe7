// Package outbox decides when the stored sends of one shard are transmitted and retransmitted.
//
// The sender's shard stores each send until it is confirmed. The receiver's shard stores the last
// number that it has taken from each shard, and recognizes a duplicate by its number. An [Outbox]
// schedules the attempts of one run, and keeps these invariants:
//
//   - Send numbers increase, also across runs.
//   - Only committed sends are transmitted, and parked ones never are.
//   - Every other send is retransmitted until it is confirmed or abandoned.
//   - A packet begins with its receiver's first unconfirmed send, so no send overtakes another.
//   - A confirmation counts once, and only for sends that this run has transmitted.
//   - The unanswered packets of a period are bounded in bytes; see [Windows].
//
// The package does no I/O, starts no goroutines and reads no clock. An Outbox is not safe for
// concurrent use.
package outbox
