// Package auctionpb contains the messages of the timers example.
package auctionpb

//go:generate ../../../../.ci/protoc pando/examples/timers
