// Package bankpb has the messages of the manual's recipe for safe retries. Only tests use it.
package bankpb

//go:generate ../../../../.ci/protoc pando/bank/v1
