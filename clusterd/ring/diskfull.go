package ring

import (
	"cmp"
	"errors"
	"math"
	"slices"

	"github.com/pando-go/pando/clusterd/ring/internal/replica"
	"github.com/pando-go/pando/clusterd/store"
)

// reportSpace gives the machine the latest measurement, if there is a new one. A store that cannot
// report its space counts as unlimited.
func (s *service) reportSpace() {
	switch stats := s.disk.stats.Swap(nil); {
	case stats == nil:
	case stats.SpaceKnown:
		s.machine.SetSpace(s.Now(), stats.Space.Used, min(stats.Space.Free, 1<<60)) // the cap prevents overflows
	default:
		s.machine.SetSpace(s.Now(), 0, math.MaxInt64)
	}
}

// writeRest replaces a batch that does not fit with the records that the machine cannot undo.
func (s *service) writeRest() {
	rest := s.machine.ReportNoRoom(s.Now())
	slices.SortStableFunc(rest, func(a, b replica.Record) int { return cmp.Compare(a.Range, b.Range) })
	s.write(&batch{records: rest, inParts: true})
}

// batch is a list of records on their way to the store. The writer owns it until it is in the inbox.
type batch struct {
	records []replica.Record
	upgrade bool // the store must get the current format first
	inParts bool // the records are sorted by range, and are retried until they fit
	noRoom  bool // the batch was abandoned because it does not fit
}

// writeTo makes one attempt to store the batch.
func (b *batch) writeTo(s store.Store) error {
	if b.upgrade {
		if err := s.Apply([]store.Op{store.Put(keyFormat, []byte(format))}, true); err != nil {
			return err
		}
		b.upgrade = false
	}
	if b.inParts {
		return applyInParts(s, b.records)
	}
	err := apply(s, b.records)
	b.noRoom = errors.Is(err, store.ErrFull)
	if b.noRoom {
		return nil
	}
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
