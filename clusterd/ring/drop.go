package ring

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/pando-go/pando/clusterd/ring/internal/replica"
)

// dropLifetime is how long replicas remember that a table was dropped.
const dropLifetime = 10 * 24 * time.Hour

// Drop deletes a whole table and retires its name. Once it returns, calls at [Quorum] fail with
// [ErrDropped] on every node, as does any call that an informed replica answers. Replicas free the
// space in the background, and refuse the name for at least 10 days; continue under a new one.
//
// Drop needs a majority of the replicas of every range. With the level [All] it needs all of them, and
// then no replica acknowledges a later write. Other levels have no effect. The errors are those of Put. After
// [ErrUnknownOutcome] a part of the table may be dropped: call Drop again.
func (t TableAt[M]) Drop(ctx context.Context, level ...Level) error {
	if err := t.table.checkName(); err != nil {
		return err
	}
	needed := replica.Quorum
	if slices.Contains(level, All) {
		needed = replica.All
	}
	markers := replica.DropMarkers(t.table.name, time.Now().Add(dropLifetime).UnixNano())
	errs := make([]error, len(markers))
	var writes sync.WaitGroup
	for i, e := range markers {
		writes.Go(func() { _, errs[i] = t.service.call(ctx, replica.Request{Level: needed, Write: e}) })
	}
	writes.Wait()
	err := cmp.Or(errs...)
	if err != nil && slices.ContainsFunc(errs, func(err error) bool { return err == nil || errors.Is(err, ErrUnknownOutcome) }) {
		return unknownOutcome{err}
	}
	return err
}
