package durable

import (
	"errors"

	"github.com/pando-go/pando/clusterd/internal/backend/raft"
	"github.com/pando-go/pando/clusterd/internal/backend/raft/layout"
	"github.com/pando-go/pando/clusterd/internal/entities"
	"github.com/pando-go/pando/clusterd/internal/sharding/router"
)

// Errors of [Ask]. Every error that does not come from the behavior matches ErrNotDone or
// ErrUnknownOutcome, so a caller knows whether a retry can repeat an effect.
//
// Each error and the error of the same name in package sharding match each other. So do ErrNoPrimary
// and sharding.ErrNoHome.
var (
	// ErrNotDone means that the message was not handled and never will be. A retry is safe.
	ErrNotDone = entities.ErrNotDone
	// ErrUnknownOutcome means that the primary failed or no reply arrived in time. The message may
	// have been handled, or may still be handled later, even after a read or another write. Retry a
	// write only if it is idempotent. It matches clusterd.ErrUnknownOutcome.
	ErrUnknownOutcome = entities.ErrUnknownOutcome

	// ErrNoPrimary means that the shard had no primary for Config.MaxWait, for example because no
	// quorum of its replicas is reachable. It matches ErrNotDone.
	ErrNoPrimary = entities.ErrNoPrimary
	// ErrFull means that too many messages are waiting for the shard, for example more than
	// Kind.MaxQueue. It matches ErrNotDone.
	ErrFull = entities.ErrFull
	// ErrDiskFull means that the disks of the shard's replicas are full. Reads and deletions still
	// work. It matches ErrNotDone and clusterd.ErrDiskFull.
	ErrDiskFull = entities.ErrDiskFull
	// ErrMemoryFull means that the message would grow the state, and a node with a replica of the shard
	// has reached its Config.MemoryLimit. Reads, deletions and updates that do not grow the state still
	// work. It matches ErrNotDone and clusterd.ErrMemoryFull.
	ErrMemoryFull = entities.ErrMemoryFull
	// ErrStopped means that this node has stopped. It matches ErrNotDone.
	ErrStopped = entities.ErrStopped
	// ErrTooLarge means that the changes of one message exceed 3 MiB. It matches ErrNotDone.
	ErrTooLarge = entities.ErrTooLarge
	// ErrBadID means that the id is not 1 to 512 bytes of UTF-8, or that the shard's primary does not
	// host the kind; all hosts need the same kinds. It matches ErrNotDone.
	ErrBadID = entities.ErrBadID
)

// Errors that concern a node or its store.
var (
	// ErrNotInstalled means that the node has neither [Host] nor [Proxy] in clusterd.Config.Services.
	ErrNotInstalled = router.WithReason(router.ErrNotInstalled, errors.New("durable: not installed on this node: add durable.Host or Proxy to Services"))
	// ErrStandby means that the node cannot be a primary: it has Config.Standby set, lacks stored types,
	// has a wrong clock, or cannot read its store. Choose another node.
	ErrStandby = raft.ErrStandby
	// ErrNoReplica means that the node has no replica of the shard. Use another node.
	ErrNoReplica = raft.ErrNoReplica
	// ErrNotEmpty means that a target store of [Restore] is not empty. Restore into a new directory.
	ErrNotEmpty = layout.ErrNotEmpty
	// ErrForeignStore is logged, and reported in [Status], when this node's store belongs to another
	// cluster's data. The node neither uses nor changes the store. Keep the directory, because this
	// cluster has none of its data.
	ErrForeignStore = layout.ErrForeignStore
	// ErrStoreInUse is reported in [Status] while another member has the same store id as this node,
	// which then hosts no shards. Either the store is a copy of that member's, or this node has returned
	// at a new address and its former member is not removed yet. In the second case the store is the
	// original and must be kept. If the cluster has no quorum to remove the former member, call
	// clusterd.Node.Recover.
	ErrStoreInUse = raft.ErrStoreInUse
)
