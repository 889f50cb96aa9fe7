// Package cqlpb defines what the CQL server stores on every node, [Keyspace] and [Table], and its
// paging state.
package cqlpb

//go:generate ../../../.ci/protoc pando/examples/cql
