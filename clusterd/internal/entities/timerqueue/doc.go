// Package timerqueue decides when the stored timers of one shard get an attempt.
//
// A timer is stored until the commit that ends it. A [Queue] holds what one run knows in addition:
// which timers were handed out, wait for capacity or have failed. It keeps these invariants:
//
//   - [Queue.Due] hands out committed timers by due time, never early, and once, unless the caller
//     defers or retries them. The caller checks [Armed], because a proposed change may replace one.
//   - A timer that was due when a message arrived gets one attempt before that message.
//   - Neither a failing timer nor one that keeps setting itself starves a message or another timer.
//   - A new failure never postpones a pending retry.
//   - Setting or removing a timer forgets its failures.
//   - A new run hands out every stored timer again.
//
// The package does no I/O, starts no goroutines and reads no clock. A Queue is not safe for concurrent
// use, except for [Queue.Number].
package timerqueue
