package raft

import (
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/seedjoin/member"
)

// The items of the inbox.
type (
	// viewChanged is a view that has become active. For its epoch, see epochOf.
	viewChanged struct {
		clusterd.ViewActive
		epoch uint64
	}
	// controlPacket is a control message of another node's service.
	controlPacket struct {
		from    member.Node
		payload []byte
	}
	// groupPacket is a packet of another node's groups.
	groupPacket struct {
		from    uint64
		payload []byte
	}
	// batchWritten reports that a batch of the groups is durable.
	batchWritten struct {
		batch       uint64
		checkpoints []checkpoint
	}
	// identityWritten reports that an identity is durable.
	identityWritten struct{ answer func() }
	// dataGivenUp reports that an operator has given up this node's data.
	dataGivenUp struct {
		keepsData func(service, id string) error
	}
	// transferRequest is a call of Transfer.
	transferRequest struct {
		shard int
		to    string
		done  chan<- error
	}
	// drainRequest is a call of DrainFor.
	drainRequest struct{ lifetime time.Duration }
	leaving      struct{}
	removed      struct{}
)

// put queues an item for the loop. Only packets count against the inbox's limit: the shard actors bound their
// proposals, and other items are rare.
func (dr *Driver) put(item any) {
	size := 0
	switch in := item.(type) {
	case controlPacket:
		size = len(in.payload) + 64
	case groupPacket:
		size = len(in.payload) + 64
	}
	dr.inbox.Put(item, size)
}
