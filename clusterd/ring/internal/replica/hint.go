package replica

import (
	"errors"
	"fmt"
	"slices"

	"github.com/pando-go/pando/clusterd/ring/internal/ringpb"
)

// hint is a write at Any that has reached no replica (hinted hand-off). The coordinator's store keeps
// the entry, like those of a range that it has lost, until all replicas have pulled it.
type hint struct {
	entry *ringpb.Entry
	// result starts as the failure to report if the store cannot take the hint.
	result Result
	// applied is set once result is final. It is reported when batch is durable.
	applied bool
	batch   uint64
}

// storeHint starts to store a hint, or fails its request.
func (m *Machine) storeHint(h *hint) {
	if m.diskDown() || m.diskFull {
		m.out.Results = append(m.out.Results, h.result)
		return
	}
	m.hints = append(m.hints, h)
	m.startFunc(func() {
		r := m.rangeOf(PositionOf(h.entry))
		if err := m.applyHint(r, h.entry); !m.mustLoad() {
			h.result.Err, h.result.Shortfall, h.applied, h.batch = err, Shortfall{}, true, r.changeBatch
		}
	})
}

// applyHint merges a hint into a range, and restarts the hand-off of that range.
func (m *Machine) applyHint(r *keyRange, e *ringpb.Entry) error {
	switch {
	case m.cfg.off.hint:
	case r.isDropped(e):
		return ErrDropped
	case e.Kind == ringpb.Kind_MUTATION:
		changes, err := m.planMutation(r, e)
		if m.mustLoad() {
			return nil
		}
		if err != nil {
			return fmt.Errorf("%w: %w", ErrUnknownOutcome, sizeError(err.Error(), errors.Is(err, errRewritesTooMuch)))
		}
		m.setAll(r, changes)
	default:
		r.readForMerge(e)
		if m.mustLoad() {
			return nil
		}
		m.merge(r, e)
	}
	r.handedOffEpoch, r.handOffAcks = 0, nil
	if r.isScanning(scanClear) {
		r.scan = nil
	}
	return nil
}

// finishHints reports the results of the hints that are durable.
func (m *Machine) finishHints() {
	m.hints = slices.DeleteFunc(m.hints, func(h *hint) bool {
		done := h.applied && m.isDurable(h.batch)
		if done {
			m.out.Results = append(m.out.Results, h.result)
		}
		return done
	})
}

// failHints fails the requests whose hints wait for a disk that has gone down.
func (m *Machine) failHints() {
	m.finishHints()
	for _, h := range m.hints {
		if h.applied {
			h.result.Err = ErrUnknownOutcome
		}
		m.out.Results = append(m.out.Results, h.result)
	}
	m.hints = nil
}
