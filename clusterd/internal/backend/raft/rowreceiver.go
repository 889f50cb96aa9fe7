package raft

import (
	"github.com/pando-go/pando/clusterd/internal/backend/raft/layout"
	"github.com/pando-go/pando/clusterd/internal/backend/raft/multiraft"
	"github.com/pando-go/pando/clusterd/internal/backend/raft/rows"
	"github.com/pando-go/pando/clusterd/store"
)

// rowReceiver stages the rows that other nodes send, each transfer in an unused generation. It decodes the
// resident rows as they arrive, so installing a replica does not read the store. The loop owns it.
type rowReceiver struct {
	layout *layout.Layout
	config func(shard uint32, generation uint64) rows.Config

	staging map[uint32]*stagedReplica
}

type stagedReplica struct {
	stager *rows.Stager
	// replica is nil until the last part has arrived.
	replica *rows.Shard
}

// stage returns the operations that store a part. After an error the transfer must be aborted.
func (r *rowReceiver) stage(shard uint32, part *multiraft.StagedRows) ([]store.Op, error) {
	s := r.staging[shard]
	if s == nil {
		generation := r.layout.NewGeneration()
		s = &stagedReplica{stager: rows.NewStager(r.config(shard, generation))}
		r.staging[shard], r.layout.Staged[shard] = s, generation
	}
	ops, err := s.stager.Add(part.Data)
	if err == nil && part.Last {
		s.replica, err = s.stager.Shard()
	}
	return ops, err
}

// discard returns the operations that delete the rows of an aborted transfer.
func (r *rowReceiver) discard(shard uint32) []store.Op {
	if r.staging[shard] == nil {
		return nil // layout.Staged may name the current generation
	}
	delete(r.staging, shard)
	return rows.DropGeneration(shard, r.layout.Staged[shard])
}

// take ends a transfer whose rows were installed, and returns its replica. It returns nil if there is none.
func (r *rowReceiver) take(shard uint32) *rows.Shard {
	s := r.staging[shard]
	if s == nil {
		return nil
	}
	delete(r.staging, shard)
	return s.replica
}
