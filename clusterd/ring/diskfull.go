package ring

import (
	"cmp"
	"errors"
	"math"
	"slices"
	"sync/atomic"
	"time"

	"github.com/pando-go/pando/clusterd/ring/internal/replica"
	"github.com/pando-go/pando/clusterd/store"
)

// manageSpace tells the machine how much room there is, or that the batch under way does not fit.
func (s *service) manageSpace() {
	if space, ok := s.disk.measure(); ok {
		s.machine.SetSpace(s.Now(), space.Used, usableBytes(space))
	}
	if b := s.batch; b != nil && b.noRoom.Load() && b.rest.Load() == nil {
		rest := s.machine.ReportNoRoom(s.Now(), b.records)
		slices.SortStableFunc(rest, func(a, b replica.Record) int { return cmp.Compare(a.Range, b.Range) })
		b.rest.Store(&rest)
	}
}

// measure returns the store's space if it may have changed, by a write or by other programs. A store
// that cannot tell counts as endless.
func (d *disk) measure() (space store.Space, ok bool) {
	const every = 100 * time.Millisecond
	if d.store == nil || d.writing != nil || !d.readable() || time.Since(d.measuredAt) < every {
		return space, false
	}
	d.measuredAt, space = time.Now(), store.Space{Free: math.MaxInt64}
	if r, reports := d.store.(store.SpaceReporter); reports {
		latency := d.reads.lastLatency.Load()
		d.read(func() error { // it may hang like any read
			if s, err := r.Space(); err == nil {
				space = s
			}
			return nil
		})
		d.reads.lastLatency.Store(latency) // a slow disk tells its space quickly
	}
	return space, true
}

// usableBytes estimates the room for entries. Most fit where others were deleted, so gaps count, but
// only as a multiple of Free: if entries do not fit there, Free shrinks, and the estimate with it. The
// multiple grows with the gaps, so that deleting more helps.
func usableBytes(s store.Space) int64 {
	free := min(s.Free, 1<<60)
	multiple := 5 * float64(s.Fragmented) / float64(s.Used+s.Fragmented+1)
	return free + min(s.Fragmented/2, int64(multiple*float64(free)))
}

// batch is the records of one Ready on their way to the store.
type batch struct {
	records []replica.Record
	upgrade bool                             // the store must get wideFormat first
	noRoom  atomic.Bool                      // the store has answered ErrFull
	rest    atomic.Pointer[[]replica.Record] // what is left to store after that, sorted by range
}

// writeTo is one try to store the batch.
func (b *batch) writeTo(s store.Store) error {
	if b.upgrade {
		if err := s.Apply([]store.Op{store.Put(keyFormat, []byte(wideFormat))}, true); err != nil {
			return err
		}
		b.upgrade = false
	}
	if rest := b.rest.Load(); rest != nil {
		return applyInParts(s, *rest)
	}
	err := apply(s, b.records)
	b.noRoom.Store(errors.Is(err, store.ErrFull))
	return err
}

// applyInParts halves records that do not fit, down to single ranges. A store that copies on write
// needs room for all that a batch touches, even to delete it.
func applyInParts(s store.Store, sorted []replica.Record) error {
	if len(sorted) == 0 {
		return nil
	}
	err := apply(s, sorted)
	first, last := sorted[0].Range, sorted[len(sorted)-1].Range
	formsRing := func(r replica.Record) bool { return r.Identity != nil }
	if !errors.Is(err, store.ErrFull) || first == last || slices.ContainsFunc(sorted, formsRing) {
		return err
	}
	half := slices.IndexFunc(sorted, func(r replica.Record) bool { return r.Range > (first+last)/2 })
	return cmp.Or(applyInParts(s, sorted[:half]), applyInParts(s, sorted[half:])) // either may make room for the other
}

func apply(s store.Store, records []replica.Record) error {
	ops, err := opsOf(records)
	if err != nil {
		return err
	}
	return s.Apply(ops, true)
}
