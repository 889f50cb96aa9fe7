package fitness

import "encoding/binary"

// Verdict is what a host has found out about itself. The values travel between nodes.
type Verdict uint8

// The verdicts.
const (
	Fit          Verdict = iota
	Unchecked            // the host has just started, or is still loading
	MissingTypes         // its program does not understand everything that is stored
	Skewed               // its clock is far from the majority's
	Unreadable           // its store is damaged, or reads of it fail
)

// Message is a probe or its reply. Times are wall clock readings, in nanoseconds since 1970.
type Message struct {
	Verdict  Verdict // of the sender
	IsReply  bool
	Sent     int64 // when the probe was sent, by the clock of its sender
	Answered int64 // when it was answered, by the clock of its receiver
}

// Encode returns the wire form of m.
func (m Message) Encode() []byte {
	data, _ := binary.Append(nil, binary.BigEndian, m) // all fields have a fixed size
	return data
}

// Decode is the inverse of [Message.Encode]. It ignores trailing bytes, which a later release may add.
func Decode(data []byte) (m Message, err error) {
	_, err = binary.Decode(data, binary.BigEndian, &m)
	return m, err
}
