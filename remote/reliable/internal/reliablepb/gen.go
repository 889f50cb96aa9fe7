// Package reliablepb defines the messages between producers and consumers. See
// remote/reliable/protocol.md.
package reliablepb

//go:generate ../../../../.ci/protoc pando/remote/reliable
