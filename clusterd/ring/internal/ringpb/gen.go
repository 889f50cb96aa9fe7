// Package ringpb holds what the ring's nodes send each other and store.
package ringpb

//go:generate ../../../../.ci/protoc pando/ring

// Body is the payload of a [Packet].
type Body = isPacket_Body
