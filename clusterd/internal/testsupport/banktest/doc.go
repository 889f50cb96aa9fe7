// Package banktest runs a bank on typed entities through random faults, and benchmarks typed writes.
// It has only tests:
//
//	go test ./clusterd/internal/testsupport/banktest -seeds 1000
//	go test ./clusterd/internal/testsupport/banktest -run '^$' -bench . -benchtime 10x
package banktest
