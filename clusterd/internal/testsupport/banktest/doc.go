// Package banktest runs package bank on the embedded backend, through random faults and through routine
// operations, and benchmarks typed writes. It has only tests:
//
//	go test ./clusterd/internal/testsupport/banktest -seeds 1000
//	go test ./clusterd/internal/testsupport/banktest -run '^$' -bench . -benchtime 10x
package banktest
