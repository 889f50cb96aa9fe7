package legacy

import (
	"math"

	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/internal/backend/raft/multiraft"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/storeformat"
)

// IncomingSnapshot is a snapshot on its way here, whose state is built part by part. All at once that takes
// seconds for a million entities, in which no shard of the node would renew its lease. On another
// goroutine the replica would count as up to date, and get the lead, before it has a state.
//
// It only saves time: whatever it cannot make out is left to [layout.LoadState].
type IncomingSnapshot struct {
	Index   uint64
	data    []byte // all parts so far
	at      int    // how far they are decoded
	kindEnd uint64 // where the fields of kind end
	kind    durablepb.Kind
	rest    durablepb.Shard   // all but the kinds
	state   *shardstate.State // nil: it has given up
}

// kindsField is the number of Shard.kinds.
const kindsField = 3

// NewIncomingSnapshot starts to decode the snapshot at an index into an empty state.
func NewIncomingSnapshot(index uint64, empty *shardstate.State) *IncomingSnapshot {
	return &IncomingSnapshot{Index: index, state: empty}
}

// Add decodes a part, if it is the next one of this snapshot. in may be nil.
func (in *IncomingSnapshot) Add(p *multiraft.StagedPart) {
	if in != nil && in.Index == p.Index && uint64(len(in.data)) == p.Offset {
		for in.data = append(in.data, p.Data...); in.state != nil && in.next(); {
		}
	}
}

// next decodes a field; false if its end is still to come. It steps into a kind, whose fields are
// its name and then the entities.
func (in *IncomingSnapshot) next() bool {
	b, inKind := in.data[in.at:], uint64(in.at) < in.kindEnd
	if field, typ, tag := protowire.ConsumeTag(b); !inKind && field == kindsField && typ == protowire.BytesType {
		size, n := protowire.ConsumeVarint(b[tag:])
		if n > 0 {
			in.at += tag + n
			in.kindEnd, in.kind.Name = uint64(in.at)+min(size, math.MaxInt64), ""
		}
		return n > 0
	}
	_, _, n := protowire.ConsumeField(b)
	if n < 0 {
		return false
	}
	in.at += n
	var into proto.Message = &in.rest
	if inKind {
		into = &in.kind
	}
	err := proto.UnmarshalOptions{Merge: true}.Unmarshal(b[:n], into)
	if err != nil || inKind && (in.kind.GetName() == "" || uint64(in.at) > in.kindEnd) || in.state.PutAll(&in.kind) != nil {
		in.state = nil
	}
	in.kind.Entities = in.kind.Entities[:0]
	return true
}

// Finish returns the state of a snapshot; nil unless all of that one has come and is intact. in may be nil.
func (in *IncomingSnapshot) Finish(meta multiraft.SnapshotMeta) *shardstate.State {
	if in == nil || in.state == nil || in.Index != meta.Index || uint64(in.at) != meta.Size || in.kindEnd > meta.Size {
		return nil
	}
	if _, err := storeformat.Unseal(in.data); err != nil {
		return nil
	}
	in.state.RestoreMetadata(&in.rest)
	return in.state
}
