package wire

import (
	"encoding/binary"
	"fmt"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/remote/internal/remotepb"
)

// Magic is what each side sends first. Its CRLF detects a connection that rewrites line endings.
const Magic = "PANDO\x00\r\n"

// The limits of protocol version 1.
const (
	HeadLen        = 5         // bytes of length and kind before each body
	MaxHandshake   = 4 << 10   // bytes of a handshake frame's body
	MaxText        = 1 << 10   // bytes of an id, an address, a type or a service name
	MaxEnvelopes   = 1 << 16   // envelopes of one batch
	MaxNames       = 1 << 12   // names of one connection
	MaxNamesBytes  = 256 << 10 // bytes of all these names
	MaxHeaders     = 32        // headers of one envelope
	MaxHeaderBytes = 8 << 10   // bytes of all these headers
	MaxLanes       = 64        // user lanes of one node to another
	MaxTransfers   = 64        // incomplete envelopes of one stream
	envelopeSlack  = 64 << 10  // bytes that a frame may have in addition to its message
)

// Kind is the type of a frame.
type Kind byte

// The kinds of frames.
const (
	KindHello Kind = 1 + iota
	KindWelcome
	KindRefusal
	KindDefine
	KindBatch
	KindControl
	KindSystem
	KindAck
	KindSpawn
	KindSpawned
	KindFragment
	KindPacked
)

// kinds says for each kind how logs print it, and which message is its body.
var kinds = map[Kind]struct {
	name string
	body proto.Message
}{
	KindHello:     {"hello", &remotepb.Hello{}},
	KindWelcome:   {"welcome", &remotepb.Welcome{}},
	KindRefusal:   {"refusal", &remotepb.Refusal{}},
	KindDefine:    {"define", &remotepb.Define{}},
	KindBatch:     {"batch", &remotepb.Batch{}},
	KindControl:   {"control", &remotepb.Control{}},
	KindSystem:    {"system", &remotepb.System{}},
	KindAck:       {"ack", &remotepb.Ack{}},
	KindSpawn:     {"spawn", &remotepb.Spawn{}},
	KindSpawned:   {"spawned", &remotepb.Spawned{}},
	KindFragment:  {"fragment", &remotepb.Fragment{}},
	KindPacked:    {"packed", &remotepb.Packed{}},
	KindChallenge: {"challenge", &remotepb.Challenge{}},
	KindProof:     {"proof", &remotepb.Proof{}},
}

// String returns the kind as logs print it.
func (k Kind) String() string {
	if known, ok := kinds[k]; ok {
		return known.name
	}
	return fmt.Sprintf("kind(%d)", byte(k))
}

// MalformedError reports a protocol violation by a peer.
type MalformedError struct{ Reason string }

// Error returns the reason.
func (e *MalformedError) Error() string { return "malformed: " + e.Reason }

// Malformed returns a [*MalformedError].
func Malformed(format string, args ...any) error {
	return &MalformedError{Reason: fmt.Sprintf(format, args...)}
}

// MaxFrame returns the limit of a frame's body where one message may have
// maxMessage bytes.
func MaxFrame(maxMessage int) int {
	return max(maxMessage, MaxNamesBytes) + envelopeSlack
}

// AppendFrame appends a frame of kind k with the message m.
func AppendFrame(b []byte, k Kind, m proto.Message) ([]byte, error) {
	start := len(b)
	b = append(b, 0, 0, 0, 0, byte(k))
	b, err := proto.MarshalOptions{}.MarshalAppend(b, m)
	if err != nil {
		return b[:start], err
	}
	endFrame(b[start:])
	return b, nil
}

// endFrame writes the length into the head of the one frame that b holds.
func endFrame(b []byte) { binary.BigEndian.PutUint32(b, uint32(len(b)-4)) }

// message is a pointer to a T that is a protobuf message.
type message[T any] interface {
	*T
	proto.Message
}

// Unmarshal reads the body of a frame.
func Unmarshal[T any, M message[T]](k Kind, body []byte) (M, error) {
	m := M(new(T))
	if err := proto.Unmarshal(body, m); err != nil {
		return nil, Malformed("%v: %v", k, err)
	}
	return m, nil
}
