package raft

import (
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/engine/member"
)

// What waits in the inbox.
type (
	// viewChanged is a view that became active, with its number over all clusters.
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
	// batchWritten tells that a batch of the groups is durable.
	batchWritten struct {
		batch       uint64
		checkpoints []checkpoint
	}
	// identityWritten tells that an identity is durable.
	identityWritten struct{ answer func() }
	// dataGivenUp tells that an operator has given up the data here.
	dataGivenUp struct {
		keepsData func(service, id string) error
	}
	// protocolWritten tells that a version of the protocol is on the disk.
	protocolWritten struct{ protocol uint32 }
	// transferRequest is a call of Transfer.
	transferRequest struct {
		shard int
		to    string
		done  chan<- error
	}
	leaving struct{ deadline time.Time }
	removed struct{}
)

// put queues what the loop is to do. Only packets of other nodes have a size: proposals are
// bounded by their shard actors, and all else is rare.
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
