// Package pgbanktest runs package bank on the PostgreSQL backend, in real processes, and audits its books
// after faults of the nodes, the connections and the database. It has only a long test:
//
//	PANDO_TEST_LONG=1 go test -v ./clusterd/internal/testsupport/pgbanktest -rounds 3
package pgbanktest
