// Package kindspb has messages with generated methods, for tests.
package kindspb

//go:generate ../../../../../.ci/protoc pando/remote/protocodec kinds.proto
