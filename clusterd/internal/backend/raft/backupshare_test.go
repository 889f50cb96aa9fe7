package raft

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pando-go/pando/clusterd/internal/backend/raft/layout"
	"github.com/pando-go/pando/clusterd/internal/backend/raft/rows"
	"github.com/pando-go/pando/clusterd/internal/testsupport/faultydisk"
	"github.com/pando-go/pando/clusterd/store"
)

// If the wait for the read stopped the virtual clock, this test would hang.
func TestBackupShareClosesAfterItsSlowRead(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const delay = time.Second
		disk := faultydisk.New(new(store.Memory))
		shard := rows.New(rows.Config{Store: faultydisk.Viewer{Disk: disk}, Generation: 1})
		share := newBackupShare(new(layout.Identity), 0, new(readFaults), []layout.FrozenShard{{Rows: shard.Snapshot()}})
		disk.Inject(faultydisk.Fault{Kind: faultydisk.SlowToRead, Delay: delay, Until: time.Now().Add(time.Hour)})
		began, exported, quit := time.Now(), make(chan error), make(chan struct{})
		go func() { exported <- share.export(func(_, _ []byte) error { return nil }) }()
		time.Sleep(delay / 2)

		close(quit)
		share.closeAfter(t.Context(), quit)
		if took := time.Since(began); took < delay {
			t.Errorf("the share was closed after %v, during a read of %v", took, delay)
		}
		if err := <-exported; !errors.Is(err, errShareClosed) {
			t.Errorf("got %v from the export, want %v", err, errShareClosed)
		}
	})
}
