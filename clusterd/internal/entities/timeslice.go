package entities

import "time"

// timeSlice limits how long a shard actor works on calls, timers, starts or sends before it returns to its
// mailbox, where it learns of commits and gives the other kinds of work their turn.
type timeSlice struct {
	began time.Time
	items int
}

const (
	sliceTime  = 2 * time.Millisecond
	sliceItems = 256
)

// next reports whether the slice has room for another item. The first item always fits.
func (s *timeSlice) next() bool {
	s.items++
	if s.items == 1 {
		s.began = time.Now()
		return true
	}
	return s.items <= sliceItems && time.Since(s.began) < sliceTime
}
