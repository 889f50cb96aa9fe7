package raft

import (
	"context"
	"errors"
	"slices"
	"sync"

	"github.com/pando-go/pando/clusterd/internal/backend/raft/layout"
)

// backupShare is the shards that a node has frozen for one backup.
type backupShare struct {
	identity *layout.Identity
	protocol uint32
	faults   *readFaults

	mu     sync.Mutex           // held while a shard is read, but not while the backup's reader blocks
	shards []layout.FrozenShard // those that are not exported yet
	closed bool
}

var errShareClosed = errors.New("its frozen shards were released")

// export implements cut.Frozen.Export.
func (s *backupShare) export(put func(key, value []byte) error) error {
	putErr := layout.ExportHead(s.identity, s.protocol, put)
	putUnlocked := func(key, value []byte) error {
		s.mu.Unlock()
		defer s.mu.Lock()
		putErr = put(key, value)
		return putErr
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	for putErr == nil && len(s.shards) > 0 {
		f := s.shards[0]
		if err := f.Export(s.identity, putUnlocked); err != nil && putErr == nil {
			s.faults.Report(f.Shard, err)
			return err
		}
		f.Close()
		if !s.closed {
			s.shards = slices.Delete(s.shards, 0, 1)
		}
	}
	if s.closed {
		return errShareClosed
	}
	return putErr
}

// closeAfter closes the row snapshots once released is done or quit is closed. When it returns, the share no
// longer reads the store.
func (s *backupShare) closeAfter(released context.Context, quit <-chan struct{}) {
	select {
	case <-released.Done():
	case <-quit:
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, f := range s.shards {
		f.Close()
	}
	s.shards, s.closed = nil, true
}
