// Package bank is the program and the audit of the fault tests of typed entities, on both backends.
//
// Nodes host a [Program], which moves money through sends, timers and limited tasks, and keeps histories,
// maps and an index. A test makes its calls through [Books], injects its own faults, and ends with
// [Books.Audit]. No handler checks for duplicates, so the audit finds every lost or repeated step.
//
// Accounts are few and permanent. To check listings and deletions, a test also hosts [CardHandlers], and
// makes its calls through [Cards].
//
// A test of progress also hosts [Provider.Handlers]. Each [Payout] is a workflow whose steps call a system that
// can have outages. That test ends with [Provider.Settled].
//
// # Concurrency
//
// Any goroutine may make calls. The audits, and the function that finishes the readers, must run on the
// test's goroutine after all calls have returned.
package bank
