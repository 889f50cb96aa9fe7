package pebblestore

import (
	"errors"
	"os"
	"slices"
	"time"

	"github.com/cockroachdb/pebble/v2"
)

const fileCheckInterval = 5 * time.Second

// OnDamage implements store.DamageReporter.
func (s *Store) OnDamage(f func(error)) { s.alarm.Notify(f) }

// reportDamage raises the alarm for an error that no caller may receive.
func (s *Store) reportDamage(err error) { _ = s.wrap(asDamage(err)) }

// watchFiles finds files that were deleted or truncated. Pebble keeps files open and caches their
// blocks, so it might not notice until the next start.
func (s *Store) watchFiles(se *session) {
	for sleep(se.guard.stopped, fileCheckInterval) {
		s.checkFiles(se)
	}
}

// checkFiles reports a file only if two searches find it lost, because Pebble may have replaced it
// during the first.
func (s *Store) checkFiles(se *session) {
	first := s.lostFiles(se)
	if len(first) == 0 {
		return
	}
	for _, fault := range s.lostFiles(se) {
		// A failed session lists files that it never wrote, and a disk that is not mounted may return.
		if slices.Contains(first, fault) && se.guard.err() == nil && s.marker.checkPath() == nil {
			s.reportDamage(errors.New(fault))
			return
		}
	}
}

// lostFiles describes the files that the session needs and the directory lacks. Other errors of the
// disk are left to reads and writes.
func (s *Store) lostFiles(se *session) (faults []string) {
	check := func(name string, size int64) {
		if info, err := s.fs.Stat(s.fs.PathJoin(s.pebbleDir(), name)); errors.Is(err, os.ErrNotExist) {
			faults = append(faults, name+" is missing")
		} else if err == nil && info.Size() < size {
			faults = append(faults, name+" is truncated")
		}
	}
	levels, _ := se.db.SSTables() // it cannot fail without options
	for _, table := range slices.Concat(levels...) {
		if table.Virtual { // its size is an estimate
			table.Size = 1
		}
		check(table.BackingSSTNum.String()+".sst", int64(table.Size))
	}
	if db, err := pebble.Peek(s.pebbleDir(), s.fs); err == nil && db.Exists {
		check(s.fs.PathBase(db.ManifestFilename), 1)
	} else if err == nil {
		faults = append(faults, "the marker of the manifest is missing")
	}
	return faults
}
