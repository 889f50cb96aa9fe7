// Package accountpb contains the messages of the eventsourcing example.
package accountpb

//go:generate ../../../../.ci/protoc pando/examples/eventsourcing
