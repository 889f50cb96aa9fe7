// Package wide defines the rows of the ring's wide-column tables, which ring.Apply writes. A [Row] is
// a CRDT with Cassandra's rules: the newest cell of each column wins, and a tombstone or an expired
// cell hides all older ones.
//
//	name := &wide.Row{Cells: []*wide.Cell{{Column: 1, Written: 10, Value: []byte("Ada")}}}
//	mail := &wide.Row{Cells: []*wide.Cell{{Column: 2, Written: 20, Value: []byte("ada@example.com")}}}
//	both := wide.Merge(name, mail)
//
// # Concurrency
//
// The functions do not modify their arguments, so any goroutine may call them. Their results share
// cells with the arguments.
//
// # Not promised
//
// Timestamps come from the writers. A writer whose clock is behind loses to earlier writes.
package wide

//go:generate ../../../.ci/protoc pando/ring/wide/v1
