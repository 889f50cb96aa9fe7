// Package benchpb has the protobuf messages of peerbench.
package benchpb

//go:generate ../../../../../.ci/protoc pando/examples/peerbench load.proto order.proto
