package ring

import (
	"errors"
	"time"

	"github.com/pando-go/pando/clusterd/internal/operations/health/ioerrors"
	"github.com/pando-go/pando/clusterd/internal/storage/storeformat"
	"github.com/pando-go/pando/clusterd/internal/storage/storewriter"
	"github.com/pando-go/pando/clusterd/ring/internal/replica"
	"github.com/pando-go/pando/clusterd/ring/internal/ringpb"
	"github.com/pando-go/pando/clusterd/store"
)

// diskReader executes the machine's reads on its own goroutine, and retries them until they succeed.
type diskReader struct {
	store    store.Store
	monitor  ioMonitor
	outcomes *ioerrors.Series
	requests chan []replica.DiskRead // has room for the one list that the machine has in flight
	deliver  func(readsDone)
	exited   chan struct{}
}

// readsDone carries the results of reads to the event loop.
type readsDone []replica.DiskResult

const (
	// maxResultDelay is how long finished reads may wait for the next ones in their list.
	maxResultDelay = 2 * time.Millisecond
	// rowsPerTimeout is how many entries of a long read count as one operation for the timeout.
	rowsPerTimeout = 512
)

func (r *diskReader) run(quit <-chan struct{}) {
	defer close(r.exited)
	for {
		select {
		case <-quit:
			return
		case reads := <-r.requests:
			r.deliver(r.execute(quit, reads))
		}
	}
}

// execute returns the results of the first reads, as many as the limits on time and memory allow.
func (r *diskReader) execute(quit <-chan struct{}, reads []replica.DiskRead) (results readsDone) {
	started, bytes := time.Now(), 0
	for _, read := range reads {
		ok := storewriter.Retry(quit, func() bool {
			res, err := read.Execute(r)
			r.outcomes.Record(err)
			if err != nil {
				r.monitor.fail(err)
				return false
			}
			results, bytes = append(results, res), bytes+res.Bytes
			return true
		})
		if !ok || bytes >= replica.MaxReadBytes || time.Since(started) >= maxResultDelay {
			break
		}
	}
	return results
}

var errStopScan = errors.New("scan stopped")

// Range implements replica.Disk.
func (r *diskReader) Range(from, to string, back bool, f func(pos string, e *ringpb.Entry) bool) error {
	rows := 0
	visit := func(key, value []byte) error {
		rows++
		if rows%rowsPerTimeout == 0 {
			r.monitor.begin()
		}
		for _, rec := range entriesOf(key, value) {
			if !f(rec.Position, rec.Entry) {
				return errStopScan
			}
		}
		return nil
	}
	r.monitor.begin()
	err := recoverDamage(func() error {
		if back {
			return store.RangeBack(r.store, entryKey(from), entryKey(to), visit)
		}
		return r.store.Range(entryKey(from), entryKey(to), visit)
	})
	if err != nil && !errors.Is(err, errStopScan) {
		return storeformat.NodeError(err)
	}
	r.monitor.succeed()
	return nil
}
