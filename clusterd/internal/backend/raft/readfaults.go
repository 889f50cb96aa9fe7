package raft

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"sync/atomic"
	"time"

	"github.com/pando-go/pando/clusterd/internal/backend/raft/rows"
	"github.com/pando-go/pando/clusterd/internal/operations/health/damage"
	"github.com/pando-go/pando/clusterd/internal/operations/health/ioerrors"
	"github.com/pando-go/pando/clusterd/internal/storage/storeformat"
	"github.com/pando-go/pando/clusterd/store"
)

// readFaultDuration is how long a store counts as faulty after a read error that is not damage.
const readFaultDuration = 2 * time.Minute

var errReadHangs = errors.New("the store does not respond")

// readFaults collects the failed reads of the store. Damage lasts until the node stops, but other errors
// may pass. It is safe for concurrent use.
type readFaults struct {
	log       *slog.Logger
	damage    *damage.Watcher
	outcomes  *ioerrors.Series
	toRecheck chan uint32 // a shard that could not be read, for the janitor
	latest    atomic.Pointer[readFault]
}

type readFault struct {
	err error
	at  time.Time
}

// Report records the result of a read. It ignores nil, and errors that say nothing about the disk.
func (f *readFaults) Report(shard uint32, err error) {
	if err == nil {
		return
	}
	for _, harmless := range []error{rows.ErrClosed, os.ErrClosed, store.ErrFull, context.Canceled, context.DeadlineExceeded} {
		if errors.Is(err, harmless) {
			return
		}
	}
	if err = fmt.Errorf("shard %d: %w", shard, err); errors.Is(err, storeformat.ErrDamaged) {
		f.damage.Report(err)
	} else {
		f.outcomes.Record(err)
		f.record(err)
		select {
		case f.toRecheck <- shard:
		default:
		}
	}
}

// record notes a fault that may pass.
func (f *readFaults) record(err error) {
	if previous := f.latest.Swap(&readFault{err, time.Now()}); !previous.recent() {
		f.log.Error("the store cannot be read; other nodes take over its shards", "error", err)
	}
}

func (r *readFault) recent() bool { return r != nil && time.Since(r.at) < readFaultDuration }

// faulty reports whether other nodes should serve this node's shards.
func (f *readFaults) faulty() bool { return f.damage.Found() || f.recentError() != nil }

// recentError returns the latest error that was not damage, or nil if there was none for a while.
func (f *readFaults) recentError() error {
	if latest := f.latest.Load(); latest.recent() {
		return fmt.Errorf("a read failed: %w", latest.err)
	}
	return nil
}
