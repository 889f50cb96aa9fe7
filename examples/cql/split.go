package main

import (
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/pando-go/pando/clusterd/ring"
	"github.com/pando-go/pando/clusterd/ring/wide"
	"github.com/pando-go/pando/examples/cql/internal/native"
)

// writeOrSplit writes a mutation. If that is too large for the ring, it writes its parts one after
// the other, so that only one part at a time takes memory, and reports that it has split it.
func (s *server) writeOrSplit(ctx context.Context, m mutation, level native.Level) (split bool, err error) {
	err = s.store.write(ctx, m, level)
	if !m.needsSplit(err) {
		return false, err
	}
	begun := mayHaveApplied(err)
	for _, part := range m.parts() {
		if _, err := s.writeOrSplit(ctx, part, level); begun && !mayHaveApplied(err) {
			return true, partialWriteError(level, err)
		} else if err != nil {
			return true, err
		}
		begun = true
	}
	return true, nil
}

// needsSplit reports whether to split a mutation that was refused with err. One with range deletions
// is never split: a failure could leave a range deleted without the rows that replace it.
func (m mutation) needsSplit(err error) bool {
	return errors.Is(err, ring.ErrMutationTooLarge) && len(m.Rows) > 1 && len(m.Deletions) == 0
}

// parts divides the rows of a mutation by key. If the stored rows are what is too large, their size is
// unknown, and every refused attempt reads 16 MiB of them. Such a mutation gets many small parts.
func (m mutation) parts() []mutation {
	count := 2
	if m.Validate() == nil {
		count = min(len(m.Rows), 64)
	}
	parts := slices.Repeat([]mutation{m}, count)
	for i := range parts {
		parts[i].Rows = map[string]*wide.Row{}
	}
	for i, key := range slices.Sorted(maps.Keys(m.Rows)) {
		parts[count*i/len(m.Rows)].Rows[key] = m.Rows[key]
	}
	return parts
}
