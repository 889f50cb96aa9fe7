// Package flat reads and writes protobuf messages with the same results as package proto. It is
// several times as fast for messages that have only singular scalar fields, as most small ones do.
//
//	name, b, err := types.Append(b, message)      // types is a flat.Types
//	message, err := flat.NewDecoder(typ).Decode(b)
//
// A [Type] knows the offset of each field and writes the same bytes as package proto. It leaves
// unknown fields, invalid UTF-8 and truncated input to package proto.
//
// The fast path uses package unsafe. The purego build tag excludes it, so that package proto
// handles every message. One-way messages of 64 bytes then take about 1.6 times the CPU time, of
// which a factor of 1.3 comes from allocating messages one at a time.
package flat
