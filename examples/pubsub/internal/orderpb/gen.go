// Package orderpb contains the messages of the pubsub example.
package orderpb

//go:generate ../../../../.ci/protoc pando/examples/pubsub
