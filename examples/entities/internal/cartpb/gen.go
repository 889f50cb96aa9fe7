// Package cartpb contains the messages of the entities example.
package cartpb

//go:generate ../../../../.ci/protoc pando/examples/entities
