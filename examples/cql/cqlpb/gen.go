// Package cqlpb defines what the CQL server stores: [Row] on the ring, [Keyspace] and [Table] on
// every node.
package cqlpb

//go:generate ../../../.ci/protoc pando/examples/cql
