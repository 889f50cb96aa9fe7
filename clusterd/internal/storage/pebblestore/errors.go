package pebblestore

import (
	"errors"
	"fmt"

	"github.com/cockroachdb/pebble/v2"

	"github.com/pando-go/pando/clusterd/internal/storage/storedir"
	"github.com/pando-go/pando/clusterd/internal/storage/storeformat"
	"github.com/pando-go/pando/clusterd/store"
)

var errReadOnly = errors.New("the store is open read-only")

func damagedf(format string, args ...any) error {
	return fmt.Errorf("the store is %w (%w)", storeformat.ErrDamaged, fmt.Errorf(format, args...))
}

func isDamage(err error) bool {
	return errors.Is(err, storeformat.ErrDamaged) || pebble.IsCorruptionError(err)
}

// asDamage makes an error match storeformat.ErrDamaged, and removes Pebble's internal marker from it.
func asDamage(err error) error {
	if errors.Is(err, storeformat.ErrDamaged) {
		return err
	}
	if info := pebble.ExtractDataCorruptionInfo(err); info != nil {
		err = info.Details
	}
	return damagedf("%w", err)
}

// wrap adds the directory to an error, and makes it match the sentinel error for its cause. It
// raises the alarm for damage.
func (s *Store) wrap(err error) error {
	switch {
	case err == nil:
		return nil
	case storedir.IsFull(err):
		err = fmt.Errorf("%w: %w", store.ErrFull, err)
	case isDamage(err):
		err = asDamage(err)
	}
	err = fmt.Errorf("pebblestore: %s: %w", s.dir, err)
	s.alarm.Observe(err)
	return err
}
