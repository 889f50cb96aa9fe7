package ring

import (
	"errors"
	"fmt"
	"slices"

	"github.com/pando-go/pando/clusterd/internal/health"
	"github.com/pando-go/pando/clusterd/ring/internal/replica"
	"github.com/pando-go/pando/clusterd/store"
)

// wideProtocol is the version of the cluster's protocol that added wide rows, drop markers, the write
// times of merged values, bundles and the limits of reads. Messages use it once all members speak it.
// Stored entries use it once it is finalized, and their store then has wideFormat.
const wideProtocol = 3

var errNotFinalized = fmt.Errorf("ring: %w until the cluster's upgrade is finalized: call Node.FinalizeUpgrade, or set FinalizeUpgrades", errors.ErrUnsupported)

// checkFinalized returns nil if this node may write entries that older releases cannot read.
func (s *service) checkFinalized() error {
	switch {
	case s == nil:
		return ErrNotInstalled
	case s.Node.Finalized() < wideProtocol:
		return errNotFinalized
	}
	return nil
}

// requireFinalized is checkFinalized for a call that fails otherwise. It records the refusal for the
// operator.
func (s *service) requireFinalized() error {
	err := s.checkFinalized()
	if errors.Is(err, errNotFinalized) {
		s.needed.Store(wideProtocol)
	}
	return err
}

func (s *service) protocolFindings() []health.Finding {
	return health.Unfinalized("the ring", s.needed.Load(), s.Node.Finalized())
}

// needsWideFormat reports whether older releases would misread any of the records.
func needsWideFormat(records []replica.Record) bool {
	return slices.ContainsFunc(records, func(rec replica.Record) bool { return replica.IsExtended(rec.Entry) })
}

// hasWideFormat reports whether a store is closed to older releases.
func hasWideFormat(s store.Store) (has bool, err error) {
	err = readStore(s, keyFormat, slices.Concat(keyFormat, []byte{0}), func(_, value []byte) error {
		has = string(value) == wideFormat
		return nil
	})
	return has, err
}
