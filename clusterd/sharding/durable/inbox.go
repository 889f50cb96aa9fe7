package durable

import (
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/engine/member"
	"github.com/pando-go/pando/clusterd/sharding/durable/internal/durablepb"
)

// What waits in the inbox.
type (
	// viewed is a view that became active, with its number over all clusters.
	viewed struct {
		clusterd.ViewActive
		epoch uint64
	}
	// packet is a control message of another node's service.
	packet struct {
		from    member.Node
		payload []byte
	}
	// data is a packet of another node's groups.
	data struct {
		from    uint64
		payload []byte
	}
	// proposal is a home's.
	proposal struct {
		shard int
		level Level
		cmd   *durablepb.Command
		data  []byte // cmd, encoded
	}
	// written tells that a batch of the groups is durable.
	written struct{ batch uint64 }
	// snapshotWritten is a snapshot that is durable.
	snapshotWritten struct {
		shard uint32
		index uint64
		size  uint64
	}
	// identityWritten tells that an identity is durable.
	identityWritten struct{ answer func() }
	// yielded tells that an operator has given up the data here.
	yielded struct {
		keepsData func(service, id string) error
	}
	// told tells that the store tells a version of the protocol.
	told struct{ protocol uint32 }
	// moving is an operator's wish.
	moving struct {
		shard int
		to    string
		done  chan<- error
	}
	leaving struct{}
	removed struct{}
)

// put queues what the loop is to do. Only packets of other nodes have a size: proposals are
// bounded by their homes, and all else is rare.
func (sh *shell) put(item any) {
	size := 0
	switch in := item.(type) {
	case packet:
		size = len(in.payload) + 64
	case data:
		size = len(in.payload) + 64
	}
	sh.inbox.Put(item, size)
}
