package raft

import (
	"context"
	"errors"
	"slices"

	"github.com/pando-go/pando/clusterd/internal/backend/raft/layout"
)

// backupShare is the shards that a node has frozen for one backup.
type backupShare struct {
	identity *layout.Identity
	protocol uint32
	faults   *readFaults

	// reading is a lock that guards what follows. It is held while a shard is read, but not while the backup's
	// reader blocks. Unlike a mutex, a channel lets virtual time pass during a slow read.
	reading chan struct{}
	shards  []layout.FrozenShard // those that are not exported yet
	closed  bool
}

func newBackupShare(id *layout.Identity, protocol uint32, faults *readFaults, shards []layout.FrozenShard) *backupShare {
	return &backupShare{identity: id, protocol: protocol, faults: faults, reading: make(chan struct{}, 1), shards: shards}
}

func (s *backupShare) lock()   { s.reading <- struct{}{} }
func (s *backupShare) unlock() { <-s.reading }

var errShareClosed = errors.New("its frozen shards were released")

// export implements cut.Frozen.Export.
func (s *backupShare) export(put func(key, value []byte) error) error {
	putErr := layout.ExportHead(s.identity, s.protocol, put)
	putUnlocked := func(key, value []byte) error {
		s.unlock()
		defer s.lock()
		putErr = put(key, value)
		return putErr
	}
	s.lock()
	defer s.unlock()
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
	s.lock()
	defer s.unlock()
	for _, f := range s.shards {
		f.Close()
	}
	s.shards, s.closed = nil, true
}
