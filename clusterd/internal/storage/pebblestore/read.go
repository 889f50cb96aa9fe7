package pebblestore

import (
	"errors"

	"github.com/cockroachdb/pebble/v2"
)

// Range implements store.Store. A range that can hold only one key, from key to key+"\x00", is a
// point lookup, which uses the Bloom filters of all levels but the last.
func (s *Store) Range(from, to []byte, f func(key, value []byte) error) error {
	return s.scan(dataSpan(from, to), false, f)
}

// RangeBack implements store.ReverseRanger.
func (s *Store) RangeBack(from, to []byte, f func(key, value []byte) error) error {
	return s.scan(dataSpan(from, to), true, f)
}

func (s *Store) scan(keys span, reverse bool, f func(key, value []byte) error) (stopped error) {
	err := s.read(func(se *session) (err error) {
		stopped, err = se.scan(se.db, keys, reverse, f)
		return err
	})
	return s.scanResult(stopped, err)
}

// scanResult combines the results of session.scan.
func (s *Store) scanResult(stopped, err error) error {
	if err != nil {
		return s.wrap(err)
	}
	s.alarm.Observe(stopped) // the caller may have found a record with a wrong checksum
	return stopped
}

// errSessionFailed means that a read returned nothing and must be repeated in a new session.
var errSessionFailed = errors.New("the store is recovering from a failed write")

// read calls f with a session that has not failed.
func (s *Store) read(f func(*session) error) error {
	for {
		if err := s.tryRead(f); err != errSessionFailed {
			return err
		}
		s.writeMu.Lock()
		err := s.ensureReadable()
		s.writeMu.Unlock()
		if err != nil {
			return err
		}
	}
}

func (s *Store) tryRead(f func(*session) error) error {
	s.mu.RLock()
	defer s.mu.RUnlock()
	if s.session == nil || s.session.guard.err() != nil {
		return errSessionFailed
	}
	return f(s.session)
}

// scan calls f for the pairs in a span. It returns the error of f separately from its own.
func (se *session) scan(r pebble.Reader, keys span, reverse bool, f func(key, value []byte) error) (stopped, err error) {
	if keys.isEmpty() {
		return nil, nil
	}
	if keys.isPoint() {
		return se.lookup(r, keys.from, f)
	}
	it, err := r.NewIter(&pebble.IterOptions{LowerBound: keys.from, UpperBound: keys.to})
	if err != nil {
		return nil, err
	}
	defer it.Close()
	// An iterator that was created before a failure uses only files that reached the disk.
	if se.guard.err() != nil {
		return nil, errSessionFailed
	}
	first, next := it.First, it.Next
	if reverse {
		first, next = it.Last, it.Prev
	}
	for ok := first(); ok; ok = next() {
		value, err := it.ValueAndErr()
		if err != nil {
			return nil, err
		}
		stopped = f(it.Key()[1:], nonNil(value))
		if stopped != nil {
			return stopped, nil
		}
	}
	return nil, it.Error()
}

// lookup reads about one block of the last level even if the key is missing. An iterator with UseL6Filters
// avoids that only while the filters fit into the cache. In a larger store, it doubles what a hit reads.
func (se *session) lookup(r pebble.Reader, key []byte, f func(key, value []byte) error) (stopped, err error) {
	value, closer, err := r.Get(key)
	if err == nil {
		defer closer.Close()
	}
	switch {
	case se.guard.err() != nil:
		return nil, errSessionFailed
	case errors.Is(err, pebble.ErrNotFound):
		return nil, nil
	case err != nil:
		return nil, err
	}
	return f(key[1:], nonNil(value)), nil
}

// nonNil makes an empty value distinguishable from a missing one.
func nonNil(value []byte) []byte {
	if value == nil {
		return []byte{}
	}
	return value
}
