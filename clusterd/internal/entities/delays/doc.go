// Package delays records why the stored work of one shard fails or waits, and decides when it is overdue.
//
// A [Ledger] holds only delayed work, only in memory, and only for one run. It never affects when work is
// attempted. Work is overdue in two cases:
//
//   - It has failed at least [OverdueAfter] after it was due, and its failed attempts span at least 30
//     seconds. A brief failure after a long queue or a downtime is therefore not overdue, and neither is a
//     long attempt after an early failure. The longest pause that the work has requested counts toward
//     neither time.
//   - It has waited for [OverdueAfter], or for its [Wait.Patience] if that is longer.
//
// The package does no I/O, starts no goroutines and reads no clock.
package delays
