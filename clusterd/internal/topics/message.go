package topics

import (
	"encoding/json"
	"fmt"

	pa "github.com/asynkron/protoactor-go/actor"
	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/actor"
)

// Encode returns the form in which m is published. A JSON message travels as []byte, which every
// node and gateway can forward without knowing its type.
func Encode[M any](m M, asJSON bool) (any, error) {
	if !asJSON {
		return m, nil
	}
	addressable := m // for marshalers with pointer receivers; a copy, so that m does not escape
	data, err := json.Marshal(&addressable)
	if err != nil {
		return nil, fmt.Errorf("%w: %T: %w", actor.ErrNotPortable, m, err)
	}
	return data, nil
}

// Decoder decodes the messages of a JSON topic. Decoders for the same type are equal.
type Decoder interface {
	// Deliver sends the message in data to a local actor, or makes it a dead letter.
	Deliver(sys *actor.System, to *pa.PID, data []byte, header map[string]string)
}

// JSON is the [Decoder] for messages of type M.
type JSON[M any] struct{}

// Deliver implements [Decoder].
func (JSON[M]) Deliver(sys *actor.System, to *pa.PID, data []byte, header map[string]string) {
	m, err := decode[M](data)
	if err != nil {
		sys.DeadLetter(to, nil, data, err)
		return
	}
	sys.Proto().Root.Send(to, Wrap(m, header))
}

func decode[M any](data []byte) (m M, err error) {
	defer func() { // M's unmarshaler may run on a goroutine of the transport
		if r := recover(); r != nil {
			err = fmt.Errorf("%w: decode %T: panic: %v", actor.ErrMessageType, m, r)
		}
	}()
	if err := json.Unmarshal(data, &m); err != nil {
		return m, fmt.Errorf("%w: decode %T: %w", actor.ErrMessageType, m, err)
	}
	return m, nil
}

// SizeOf estimates the memory that a queued message takes, in bytes.
func SizeOf(m any) int64 {
	const slot = 16
	switch m := m.(type) {
	case proto.Message:
		return slot + int64(proto.Size(m))
	case []byte:
		return slot + int64(len(m))
	case string:
		return slot + int64(len(m))
	}
	return 256 // only its codec knows
}
