// Package spreadpb holds the wire form of what the spread tables of two nodes send each
// other.
package spreadpb

//go:generate ../../../../.ci/protoc pando/spread

// Body is the payload of a [Packet].
type Body = isPacket_Body
