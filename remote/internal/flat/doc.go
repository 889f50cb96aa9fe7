// Package flat reads and writes protobuf messages with the same results as package proto. It is
// several times as fast for messages that have only singular scalar fields, as most small ones do.
//
//	name, b, err := types.Append(b, message)      // types is a flat.Types
//	message, err := flat.NewDecoder(typ).Decode(b)
//
// A [Type] knows where in the struct each field is and writes the bytes that package
// proto writes. It gives up wherever there is something that it does not know or like:
// unknown fields, text that is not UTF-8, an end in the middle. What that means is
// left to package proto.
//
// Without it, one-way messages of 64 bytes take 1.6 times as much of the processor, those
// of 1 KiB 1.4 times. Of what it does, allocating several messages at a time makes 1.3
// for small ones, and arenas for texts make 1.2 for those of 1 KiB.
package flat
