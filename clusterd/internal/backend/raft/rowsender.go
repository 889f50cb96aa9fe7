package raft

import (
	"fmt"
	"sync"

	"github.com/pando-go/pando/clusterd/internal/backend/raft/multiraft"
	"github.com/pando-go/pando/clusterd/internal/backend/raft/rows"
	"github.com/pando-go/pando/clusterd/internal/health"
)

// viewPartBytes is the size of the parts of a transfer. One row may exceed it.
const viewPartBytes = 256 << 10

// rowSender reads views of replicas for the machine, which sends them to other nodes. The loop owns it.
// Each view is read on its own goroutine, and the machine bounds their number.
type rowSender struct {
	// open returns nil if the replica has stopped.
	open func(shard uint32) *rows.View
	// deliver passes a part to the loop.
	deliver    func(multiraft.ViewPart)
	faults     *readFaults
	goroutines *sync.WaitGroup

	// reads has the read requests of each open view. Closing the channel closes the view.
	reads map[uint64]chan struct{}
}

func (s *rowSender) handle(r multiraft.ViewRequest) {
	reads, isOpen := s.reads[r.ID]
	switch {
	case r.Op == multiraft.OpenView:
		if view := s.open(r.Shard); view != nil {
			reads = make(chan struct{}, 1) // a view has one read at a time
			s.reads[r.ID] = reads
			s.goroutines.Go(func() { s.serve(r, view, reads) })
		}
	case !isOpen: // the transfer has ended with its replica
	case r.Op == multiraft.ReadView:
		reads <- struct{}{}
	case r.Op == multiraft.CloseView:
		close(reads)
		delete(s.reads, r.ID)
	}
}

func (s *rowSender) serve(r multiraft.ViewRequest, view *rows.View, reads <-chan struct{}) {
	defer view.Close()
	var at rows.Position
	for range reads {
		data, next, err := view.Read(at, viewPartBytes)
		s.faults.Report(r.Shard, err)
		s.deliver(multiraft.ViewPart{Shard: r.Shard, ID: r.ID, Data: data, Last: next.Done, Failed: err != nil})
		at = next
	}
}

// closeAll is called when the machine has stopped.
func (s *rowSender) closeAll() {
	for _, reads := range s.reads { // order: the views are independent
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
