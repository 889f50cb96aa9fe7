package router

import (
	"errors"

	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor/plainjson"
	"github.com/pando-go/pando/clusterd/internal/sharding/shardpb"
)

// The snapshot of a sharding.Movable is a BytesValue with the output of plainjson.AppendState, whose links keep what
// the state shares. In two cases the value has to be JSON without links: for a saved entity, which needs the encoding
// of its copy, and before LinksProtocol is finalized. The encoding with links may then follow in linksField, which
// nodes of the previous protocol ignore. A snapshot for a restart needs both, because its slot may move first.

const (
	// LinksProtocol is the first protocol version whose nodes can read the output of plainjson.AppendState.
	LinksProtocol = 5

	linksField protowire.Number = 2
)

// ErrLinksNotFinalized is part of the error of a snapshot that fails for want of LinksProtocol.
var ErrLinksNotFinalized = errors.New("such a state can move once the upgrade is finalized; run pandoctl finalize")

func (t *Tokens) movesLinks() bool { return t.cfg.Finalized() >= LinksProtocol }

// withLinks completes the result of a snapshot of m that has no links, if its state needs them.
func (e *entity) withLinks(m mover, plain *shardpb.Entity, err error) (*shardpb.Entity, error) {
	q := e.queue
	state := q.slot.host.StateOf(m)
	onlyLinks := errors.Is(err, ErrLinksNotFinalized)
	if state == nil || plain.GetType() != movableType && !onlyLinks {
		return plain, err
	}
	var data []byte
	_ = catchPanic(func() (err error) { data, err = plainjson.AppendState(nil, state, true); return err })
	if data == nil { // it needs no links, or they cannot be encoded
		return plain, err
	}
	if onlyLinks {
		plain = &shardpb.Entity{Id: q.id, Type: movableType}
		if q.saver == nil { // an older node starts this entity empty; without a value, it returns to a saved one's copy
			plain.State, _ = proto.Marshal(wrapperspb.Bytes([]byte("null"))) // bytes are always valid
		}
	}
	plain.State = protowire.AppendBytes(protowire.AppendTag(plain.State, linksField, protowire.BytesType), data)
	return plain, nil
}

// ExactState returns the most exact encoding in a Movable's snapshot.
func ExactState(snapshot *wrapperspb.BytesValue) []byte {
	unknown := snapshot.ProtoReflect().GetUnknown()
	if number, _, n := protowire.ConsumeTag(unknown); number == linksField {
		data, _ := protowire.ConsumeBytes(unknown[n:]) // nil if it is malformed, which no decoder accepts
		return data
	}
	return snapshot.GetValue()
}
