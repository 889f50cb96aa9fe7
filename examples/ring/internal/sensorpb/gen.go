// Package sensorpb contains the messages of the ring example.
package sensorpb

//go:generate ../../../../.ci/protoc pando/examples/ring
