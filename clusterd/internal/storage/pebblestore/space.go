package pebblestore

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/internal/primitives/tickgrid"
	"github.com/pando-go/pando/clusterd/store"
)

const (
	smallBatch      = 64 << 10 // a batch up to this size may use a part of the reserve
	reclaimInterval = time.Second
	ampleSpace      = 4 << 30 // with this much free space, Pebble's own compactions suffice
	maxSublevels    = 20      // a deeper level 0 slows writes down
)

// Space implements store.SpaceReporter. Free excludes the reserve. Deleted data counts as used
// until it is compacted, which starts within seconds when the disk is nearly full.
func (s *Store) Space() (store.Space, error) {
	if s.closed.Load() {
		return store.Space{}, s.wrap(os.ErrClosed)
	}
	space, err := s.reserve.space()
	return space, s.wrap(err)
}

func (r *reserve) space() (store.Space, error) {
	available, err := r.available()
	return store.Space{Used: r.used.Load(), Free: max(0, available-r.target())}, err
}

// admit returns store.ErrFull if a batch would take more of the reserve than it may. Callers hold
// writeMu.
func (s *Store) admit(ops []store.Op, size int64) error {
	available, err := s.reserve.available()
	if err != nil {
		return err
	}
	left, target := available-2*size, s.reserve.target() // a batch is written to the log and to a table
	if left >= target {
		return nil
	}
	if s.session != nil {
		s.session.endViews(s.reserve.unit, errViewEvicted)
	}
	if size <= smallBatch && left >= target-2*s.reserve.floor() || left >= s.reserve.floor() && s.session != nil && s.session.shrinks(ops) {
		return nil
	}
	return fmt.Errorf("%w for %d bytes: the disk has %d bytes left, and %d are reserved for compactions", store.ErrFull, size, available, target)
}

// shrinks reports whether a batch deletes or overwrites at least as many bytes as it adds.
func (se *session) shrinks(ops []store.Op) bool {
	growth := 0
	for _, op := range ops {
		if op.To == nil {
			growth += len(op.Key) + len(op.Value)
		}
	}
	for i := 0; i < len(ops) && growth > 0; i++ {
		op := ops[i]
		if op.To == nil {
			op = store.Delete(op.Key)
		}
		// Data that cannot be read counts as not deleted.
		_, _ = se.scan(se.db, spanOf(op), false, func(key, value []byte) error {
			growth -= len(key) + len(value)
			if growth <= 0 {
				return errStop
			}
			return nil
		})
	}
	return growth <= 0
}

// errStop ends a scan early.
var errStop = errors.New("stop")

// throttle delays a batch in proportion to its size while compactions are behind.
func (se *session) throttle(size int64) {
	if excess := int64(se.sublevels.Load()) - maxSublevels; excess > 0 {
		sleep(se.guard.stopped, min(time.Duration(excess*size)*10*time.Nanosecond, 250*time.Millisecond))
	}
}

// monitor measures the store whenever its tables have changed.
func (se *session) monitor(changed <-chan struct{}) {
	for {
		select {
		case <-changed:
		case <-time.After(tickgrid.Wait(time.Now(), reclaimInterval)): // Pebble updates some metrics after the event
		case <-se.guard.stopped.Done():
			return
		}
		se.measure()
	}
}

func (se *session) measure() {
	m := se.db.Metrics()
	// One compaction may rewrite all of level 0 and the next level in use. Both grow beyond their
	// intended size during a burst of writes.
	backlog := m.Levels[0].TablesSize
	for _, level := range m.Levels[1 : len(m.Levels)-1] {
		if level.TablesSize > 0 {
			backlog += int64(float64(level.TablesSize) * (1 - 1/max(1, level.FillFactor)))
			break
		}
	}
	se.guard.reserve.backlog.Store(backlog)
	se.guard.reserve.used.Store(int64(m.DiskSpaceUsage()))
	se.sublevels.Store(m.Levels[0].Sublevels)
}

// reclaim compacts the whole store while the disk is nearly full, for at most a third of the time.
// Pebble's own compactions are driven by new writes, which a full disk does not receive.
func (se *session) reclaim() {
	for pause := reclaimInterval; sleep(se.guard.stopped, pause); {
		start := time.Now()
		space, err := se.guard.reserve.space()
		if err == nil && space.Free < min(space.Used/2, ampleSpace) && !se.reclaimed.Swap(true) {
			if !se.compactAll(se.guard.stopped) {
				se.reclaimed.Store(false)
			}
		}
		pause = max(tickgrid.Wait(time.Now(), reclaimInterval), 2*time.Since(start))
	}
}

// compactAll compacts a few tables at a time, so that each step fits into the reserve. It reports
// whether all steps succeeded. One that fails may fit once later steps have freed space.
func (se *session) compactAll(ctx context.Context) bool {
	if se.db.Flush() != nil {
		return false
	}
	levels, err := se.db.SSTables()
	if err != nil {
		return false
	}
	bounds := [][]byte{dataEnd}
	for _, table := range slices.Concat(levels...) {
		bounds = append(bounds, table.Smallest.UserKey)
	}
	slices.SortFunc(bounds, bytes.Compare)
	bounds = slices.CompactFunc(bounds, bytes.Equal)
	const tablesPerStep = 4
	ok := true
	for i, last := 0, len(bounds)-1; i < last && ctx.Err() == nil; i += tablesPerStep {
		// Compact can block writes until it returns. After the timeout, a compaction that has
		// started continues in the background.
		step, cancel := context.WithTimeout(ctx, reclaimInterval)
		err := se.db.Compact(step, bounds[i], bounds[min(i+tablesPerStep, last)], false)
		cancel()
		if err != nil {
			ok = false
			sleep(ctx, reclaimInterval)
		}
	}
	return ok
}

// sleep waits for d or until ctx is canceled, and reports whether ctx is still active.
func sleep(ctx context.Context, d time.Duration) bool {
	select {
	case <-ctx.Done():
	case <-time.After(d):
	}
	return ctx.Err() == nil
}
