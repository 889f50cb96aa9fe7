package commitlog

import (
	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/internal/entities/nocopy"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
)

// A large state is encoded behind some headroom, and the rest of its command is written there. One
// buffer then is both the entity's state and the entry of the log, as on a follower (see nocopy).
// This leaves one copy for each follower, into its packet, which saves time and memory for large
// writes (see BenchmarkReplicated of durable).

// Headroom has space for a command's numbers, the entity's kind and id, and a timer or two.
const Headroom = 256

// The numbers of Command.changes and Change.state.
const (
	changesField = 3
	stateField   = 5
)

// EncodeState encodes the state of an entity. frame is the whole buffer of a large state, or nil.
func EncodeState(m proto.Message) (state, frame []byte, err error) {
	encode := proto.MarshalOptions{Deterministic: true}
	size := encode.Size(m)
	encode.UseCachedSize = true
	if size < nocopy.MinSize {
		state, err = encode.MarshalAppend(make([]byte, 0, size), m)
		return state, nil, err
	}
	if frame, err = encode.MarshalAppend(make([]byte, Headroom, Headroom+size), m); err != nil {
		return nil, nil, err
	}
	return frame[Headroom:], frame, nil
}

// encode returns the batch's command in the form in which it is stored. It does not copy the state
// of the last change if that has a frame, and all else fits into its headroom.
func (b *batch) encode() []byte {
	if b.frame == nil || b.Changes[len(b.Changes)-1] != b.framed || proto.Size(b.Command)-len(b.framed.State) > Headroom {
		return shardstate.Marshal(b.Command)
	}
	changes, state := b.Changes, b.framed.State
	b.Changes, b.framed.State = changes[:len(changes)-1], nil
	change := nocopy.AppendFieldHeader(shardstate.Marshal(b.framed), stateField, len(state))
	head := append(nocopy.AppendFieldHeader(shardstate.Marshal(b.Command), changesField, len(change)+len(state)), change...)
	b.Changes, b.framed.State = changes, state
	data := b.frame[Headroom-len(head):]
	copy(data, head)
	return data
}
