package entities

import (
	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/internal/entities/nocopy"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
)

// A large state is encoded behind some headroom, and the rest of its command is written there. One
// buffer then is both the entity's state and the entry of the log, as on a follower (see nocopy).
// With groups' withhold this leaves one copy for each follower, into its packet. A write of 64 KiB to
// three replicas takes a tenth less time, and a quarter less memory (BenchmarkReplicated).

// headroom has space for a command's numbers, the entity's kind and id, and a timer or two.
const headroom = 256

// The numbers of Command.changes and Change.state.
const (
	changesField = 3
	stateField   = 5
)

// encodeState encodes the state of a Stateful. frame is the whole buffer of a large one, else nil.
func encodeState(m proto.Message) (state, frame []byte, err error) {
	encode := proto.MarshalOptions{Deterministic: true}
	size := encode.Size(m)
	encode.UseCachedSize = true
	if size < nocopy.MinSize {
		state, err = encode.MarshalAppend(make([]byte, 0, size), m)
		return state, nil, err
	}
	if frame, err = encode.MarshalAppend(make([]byte, headroom, headroom+size), m); err != nil {
		return nil, nil, err
	}
	return frame[headroom:], frame, nil
}

// encode returns the batch's command in the form in which it is stored. It does not copy the state
// of the last change if that has a frame, and all else fits into its headroom.
func (d *pendingBatch) encode() []byte {
	if d.frame == nil || d.Changes[len(d.Changes)-1] != d.framed || proto.Size(d.Command)-len(d.framed.State) > headroom {
		return shardstate.Marshal(d.Command)
	}
	changes, state := d.Changes, d.framed.State
	d.Changes, d.framed.State = changes[:len(changes)-1], nil
	change := nocopy.AppendFieldHeader(shardstate.Marshal(d.framed), stateField, len(state))
	head := append(nocopy.AppendFieldHeader(shardstate.Marshal(d.Command), changesField, len(change)+len(state)), change...)
	d.Changes, d.framed.State = changes, state
	data := d.frame[headroom-len(head):]
	copy(data, head)
	return data
}
