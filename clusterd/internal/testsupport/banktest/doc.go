// Package banktest runs package bank on the embedded backend, through random faults and through routine
// operations, and benchmarks typed writes. It has only tests:
//
//	go test ./clusterd/internal/testsupport/banktest -seeds 1000
//	go test ./clusterd/internal/testsupport/banktest -run '^$' -bench . -benchtime 10x
//
// A seed does not fix the order of goroutines or the placement of shards, so a failure may need several
// runs to recur:
//
//	go test ./clusterd/internal/testsupport/banktest -run TestRoutine -first 42 -seeds 1 -count 10 -logs
//
// # Random faults
//
// TestRandomizedScenarios runs the bank through brief faults of nodes, links, clocks and disks, and through
// one fault that lasts until calls have succeeded and elections have ended. Listings must always be complete.
// Some seeds also drain nodes, or restore a backup and audit it.
//
// # Routine operations
//
// TestRoutine runs the bank in virtual time on three to five nodes whose replicas are slow to copy. Each seed
// plays a rolling restart, a long reboot, scaling, and stops in turn. Calls must succeed, and a replica must
// stay on disk until it is replaced. After safe-to-stop has agreed and the node has returned, any one crash
// must leave every shard available.
//
// These restarts also deploy a seeded variant of the program and roll it back, while customers are changed,
// listed, rewritten and purged. The indexes must then equal a recomputation. One customer is purged while its
// keyed tasks, sends and a projection are unfinished, and nothing of it may reach the ID's next owner. One
// node tries a broken variant, and must not become ready.
//
// Each seed also runs workflows through a burst, repeated crashes, and a short outage of the system that they
// call. Most seeds add one of the variants, which take over ten minutes, and even seeds set every cap of a
// shard to ten. All work must complete or be named in status and stuck, and a healthy cluster must report
// nothing. To extend the test, add an entry to operations or finalChecks.
package banktest
