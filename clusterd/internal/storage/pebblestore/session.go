package pebblestore

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"math"
	"sync"
	"sync/atomic"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/bloom"

	"github.com/pando-go/pando/actor/proclimit"
)

// session is an open Pebble database. The store replaces it after a failed write.
type session struct {
	db         *pebble.DB
	guard      *guard
	writable   bool
	background sync.WaitGroup
	views      sync.Map // the open *view values, as keys

	written   atomic.Int64 // the total size of the session's batches
	sublevels atomic.Int32 // the depth of level 0, which grows when compactions fall behind
	// reclaimed is true if nothing has become obsolete since the last full compaction began.
	reclaimed atomic.Bool
}

func (s *Store) openSession(writable bool) (*session, error) {
	g := newGuard(s.fs, s.marker, &s.reserve)
	changed := make(chan struct{}, 1)
	options := pebbleOptions(g, s.cacheSize, s.reportDamage, func() {
		select {
		case changed <- struct{}{}:
		default:
		}
	})
	options.ReadOnly, options.ErrorIfNotExists = !writable, s.marker.watermark > 0
	db, err := pebble.Open(s.pebbleDir(), options)
	if err != nil {
		g.removeOrphans()
		return nil, cmp.Or(g.err(), err)
	}
	se := &session{db: db, guard: g, writable: writable}
	if g.err() != nil { // Pebble may have taken a directory that it could not list for an empty one
		return nil, se.close()
	}
	se.measure()
	if writable {
		se.background.Go(func() { se.monitor(changed) })
		se.background.Go(se.reclaim)
		se.background.Go(func() { s.watchFiles(se) })
	}
	return se, nil
}

func pebbleOptions(g *guard, cacheSize int64, damaged func(error), tablesChanged func()) *pebble.Options {
	unit := g.reserve.unit
	o := &pebble.Options{
		FS:     g,
		Logger: quietLogger{},
		Merger: tallyMerger,
		// The format is fixed, so that a newer Pebble does not prevent a rollback. It excludes value
		// separation, because Pebble 2.1 does not check at Open that the files with the values exist.
		FormatMajorVersion:          pebble.FormatTableFormatV6,
		CacheSize:                   cacheSize + 2*unit, // Pebble charges memtables to the cache
		MemTableSize:                uint64(unit),
		MemTableStopWritesThreshold: 3,
		LBaseMaxBytes:               2 * unit,
		// Pebble would block writes for as long as compactions fail. See session.throttle.
		L0StopWritesThreshold: math.MaxInt32,
		FlushDelayDeleteRange: time.Minute,
		EventListener: &pebble.EventListener{
			FlushEnd:       func(pebble.FlushInfo) { tablesChanged() },
			CompactionEnd:  func(pebble.CompactionInfo) { tablesChanged() },
			TableDeleted:   func(pebble.TableDeleteInfo) { tablesChanged() },
			DataCorruption: func(info pebble.DataCorruptionInfo) { damaged(info.Details) },
			BackgroundError: func(err error) {
				if !errors.Is(err, errCompactionAborted) && !errors.Is(err, pebble.ErrCancelledCompaction) {
					g.fail(err)
				}
			},
		},
	}
	if proclimit.Files().IsLow() {
		o.MaxOpenFiles = 74 // Pebble's minimum; its default is 1000
	}
	// The other levels inherit these. A compaction makes about two system calls per block.
	o.Levels[0].FilterPolicy, o.Levels[0].BlockSize = bloom.FilterPolicy(10), 16<<10
	// Small tables and single-level compactions bound the space that a compaction needs.
	o.Experimental.MultiLevelCompactionHeuristic = pebble.NoMultiLevel{}
	// Pebble's default scheduler wakes up ten times a second, only to notice that more concurrent compactions are
	// allowed. With a fixed limit, the end of one compaction starts the next. This constructor omits only that timer.
	o.CompactionConcurrencyRange = func() (lower, upper int) { return 1, 1 }
	o.Experimental.CompactionScheduler = pebble.NewConcurrencyLimitSchedulerWithNoPeriodicGrantingForTest()
	for i := range o.TargetFileSizes {
		o.TargetFileSizes[i] = unit / 4
	}
	return o
}

// get returns the value of a key, or nil if there is none.
func (se *session) get(key []byte) ([]byte, error) {
	value, closer, err := se.db.Get(key)
	if errors.Is(err, pebble.ErrNotFound) {
		return nil, nil
	}
	if err != nil {
		return nil, cmp.Or(se.guard.err(), err)
	}
	defer closer.Close()
	return bytes.Clone(value), nil
}

// lastBatch returns the number of the newest batch. It fails if that is less than atLeast, or if an
// earlier batch is missing.
func (se *session) lastBatch(atLeast uint64) (uint64, error) {
	var t tally
	value, err := se.get(tallyKey)
	if value != nil {
		err = t.MergeNewer(value)
	}
	if want := max(t.last, atLeast); err == nil && t.count != want {
		err = damagedf("it has %d of %d batches", t.count, want)
	}
	return t.last, err
}

func (se *session) close() error {
	se.guard.stop()
	se.background.Wait()
	se.endViews(0, errViewAborted)
	err := se.db.Close()
	se.guard.removeOrphans()
	return cmp.Or(se.guard.err(), err)
}

// quietLogger discards Pebble's log. Errors reach the caller through the guard.
type quietLogger struct{}

// Infof does nothing.
func (quietLogger) Infof(string, ...any) {}

// Errorf does nothing.
func (quietLogger) Errorf(string, ...any) {}

// Fatalf reports a broken invariant of Pebble.
func (quietLogger) Fatalf(format string, args ...any) {
	panic("pebblestore: " + fmt.Sprintf(format, args...))
}
