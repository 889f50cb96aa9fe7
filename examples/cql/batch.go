package main

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"

	"golang.org/x/sync/semaphore"

	"github.com/pando-go/pando/clusterd/ring/wide"
	"github.com/pando-go/pando/examples/cql/internal/native"
	"github.com/pando-go/pando/examples/cql/internal/syntax"
)

// The limits of one request's writes.
const (
	maxBatch            = 10_000 // rows; slow disks still write them within requestTimeout
	maxConcurrentWrites = 256
	maxWriteBytes       = 2 << 20 // in flight; a larger mutation is written alone
)

// batch is several changes.
type batch struct {
	changes  []*change
	unlogged bool
}

func (c *compiler) batch(q *syntax.Batch) (*batch, error) {
	all := &batch{unlogged: q.Unlogged}
	for _, s := range q.Statements {
		ch, err := c.change(s)
		if err != nil {
			return nil, err
		}
		using, err := c.changeOf(syntax.Name{Keyspace: ch.table.keyspace, Table: ch.table.name}, q.Using)
		if err != nil {
			return nil, err
		}
		ch.timestamp, ch.ttl = cmp.Or(ch.timestamp, using.timestamp), cmp.Or(ch.ttl, using.ttl)
		all.changes = append(all.changes, ch)
	}
	return all, nil
}

func (b *batch) run(ctx context.Context, s *server, r *request) (native.Response, error) {
	requests := make([]*request, len(b.changes))
	for i := range requests {
		requests[i] = r
	}
	return native.Void{}, s.apply(ctx, r, b.changes, requests, b.unlogged)
}

// mutationSet merges the changes of a request into one mutation per partition.
type mutationSet struct {
	all   []mutation
	index map[mutationID]int
	rows  int
}

type mutationID struct{ table, partition string }

// add adds the mutation of one statement.
func (set *mutationSet) add(m mutation) {
	id := mutationID{m.table.id, m.Partition}
	i, ok := set.index[id]
	if !ok {
		set.index[id], set.all, set.rows = len(set.all), append(set.all, m), set.rows+len(m.Rows)
		return
	}
	into := &set.all[i]
	into.Deletions = append(into.Deletions, m.Deletions...)
	for key, row := range m.Rows {
		if old := into.Rows[key]; old != nil {
			row = wide.Merge(old, row)
		} else {
			set.rows++
		}
		into.Rows[key] = row
	}
}

// apply executes a batch, each change with its own values. It writes nothing until all changes are
// validated and their memory is charged to whole.
func (s *server) apply(ctx context.Context, whole *request, changes []*change, with []*request, unlogged bool) error {
	set := mutationSet{index: map[mutationID]int{}}
	for i, ch := range changes {
		m, err := ch.mutation(with[i])
		if err != nil {
			return err
		}
		if err := whole.reserve(m.keyBytes()); err != nil { // one bound value may become many keys
			return err
		}
		set.add(m)
	}
	if set.rows > maxBatch {
		return native.Invalidf("Batch too large: it changes %d rows, the limit is %d", set.rows, maxBatch)
	}
	size := 0
	for _, m := range set.all {
		if err := m.Validate(); err != nil && !m.needsSplit(err) {
			return native.Invalidf("%s", err)
		}
		size += m.size()
	}
	if err := whole.reserve(min(size, maxWriteBytes)); err != nil {
		if !s.memory.spare.TryLock() {
			return err
		}
		defer s.memory.spare.Unlock()
	}
	split, err := s.writeAll(ctx, set.all, whole.Level)
	if split && err == nil {
		whole.warn("the batch was not atomic: it writes more than 3 MiB to a partition, or changes more than 16 MiB of its rows, so it was applied in parts")
	}
	if fault := (*native.Error)(nil); errors.As(err, &fault) && fault.Code == native.CodeWriteTimeout {
		fault.WriteType = "BATCH"
		if unlogged {
			fault.WriteType = "UNLOGGED_BATCH"
		}
	}
	return err
}

// writeAll writes mutations concurrently. It reports whether any was split, and one of the errors.
func (s *server) writeAll(ctx context.Context, all []mutation, level native.Level) (split bool, err error) {
	var wait sync.WaitGroup
	splits, errs := make([]bool, len(all)), make([]error, len(all))
	room := semaphore.NewWeighted(maxWriteBytes)
	for i, m := range all {
		cost := int64(min(max(m.size(), maxWriteBytes/maxConcurrentWrites), maxWriteBytes))
		_ = room.Acquire(context.WithoutCancel(ctx), cost) // it cannot fail, and the writes end with ctx
		wait.Go(func() {
			defer room.Release(cost)
			splits[i], errs[i] = s.writeOrSplit(ctx, m, level)
		})
	}
	wait.Wait()
	err = cmp.Or(errs...)
	if !mayHaveApplied(err) && slices.ContainsFunc(errs, mayHaveApplied) {
		err = partialWriteError(level, err)
	}
	return slices.Contains(splits, true), err
}

// partialWriteError reports a statement that has begun only some of its writes. Clients would take
// the original error to mean that nothing was written.
func partialWriteError(level native.Level, others error) error {
	return &native.Error{Code: native.CodeWriteTimeout, Text: "some rows were not written: " + others.Error(), Level: level, Need: 1, WriteType: "SIMPLE"}
}

// mayHaveApplied reports whether a write that returned err may have been applied.
func mayHaveApplied(err error) bool {
	var fault *native.Error
	return !errors.As(err, &fault) || fault.Code != native.CodeOverloaded && fault.Code != native.CodeUnavailable && fault.Code != native.CodeInvalid
}
