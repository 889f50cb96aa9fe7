package raft

import (
	"fmt"
	"sync"

	"github.com/pando-go/pando/clusterd/internal/backend/raft/multiraft"
	"github.com/pando-go/pando/clusterd/internal/backend/raft/rows"
	"github.com/pando-go/pando/clusterd/internal/operations/health"
)

// streamPartBytes is the size of the parts of a transfer. One row may exceed it.
const streamPartBytes = 256 << 10

// rowSender reads snapshots of replicas for the machine, which sends them to other nodes. The loop owns it.
// Each snapshot is read on its own goroutine, and the machine bounds their number.
type rowSender struct {
	// open returns nil if the replica has stopped.
	open func(shard uint32) *rows.Snapshot
	// deliver passes a part to the loop.
	deliver    func(multiraft.StreamPart)
	faults     *readFaults
	goroutines *sync.WaitGroup

	// reads has the read requests of each open snapshot. Closing the channel closes the snapshot.
	reads map[uint64]chan struct{}
}

func (s *rowSender) handle(r multiraft.StreamRequest) {
	reads, isOpen := s.reads[r.ID]
	switch {
	case r.Op == multiraft.OpenStream:
		if snapshot := s.open(r.Shard); snapshot != nil {
			reads = make(chan struct{}, 1) // a snapshot has one read at a time
			s.reads[r.ID] = reads
			s.goroutines.Go(func() { s.serve(r, snapshot, reads) })
		}
	case !isOpen: // the transfer has ended with its replica
	case r.Op == multiraft.ReadStream:
		reads <- struct{}{}
	case r.Op == multiraft.CloseStream:
		close(reads)
		delete(s.reads, r.ID)
	}
}

func (s *rowSender) serve(r multiraft.StreamRequest, snapshot *rows.Snapshot, reads <-chan struct{}) {
	defer snapshot.Close()
	var at rows.Position
	for range reads {
		data, next, err := snapshot.Read(at, streamPartBytes)
		s.faults.Report(r.Shard, err)
		s.deliver(multiraft.StreamPart{Shard: r.Shard, ID: r.ID, Data: data, Last: next.Done, Failed: err != nil})
		at = next
	}
}

// closeAll is called when the machine has stopped.
func (s *rowSender) closeAll() {
	for _, reads := range s.reads { // order: the snapshots are independent
		close(reads)
	}
	clear(s.reads)
}

// transferFindings reports the progress of outgoing transfers, unless they are about to end.
func transferFindings(p multiraft.TransferProgress) []health.Finding {
	if p.BytesLeft < 1<<20 {
		return nil
	}
	return []health.Finding{{
		Condition: health.StoreReplicasBehind,
		Text:      fmt.Sprintf("it is sending %d replicas to other nodes; %d MB are left", p.Replicas, p.BytesLeft>>20),
		Remedy:    "wait; if there is no progress, free disk space on the nodes that have the least",
	}}
}
