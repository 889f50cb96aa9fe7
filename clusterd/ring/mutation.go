package ring

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/ring/internal/replica"
	"github.com/pando-go/pando/clusterd/ring/internal/ringpb"
	"github.com/pando-go/pando/clusterd/ring/wide"
)

// Mutation is a change to one partition of a wide-column table: see [Apply].
type Mutation struct {
	Partition string               // as in [Part]
	Rows      map[string]*wide.Row // by key; each is merged into the stored row
	Deletions []Deletion           // at most 1,000
}

// Deletion is a range tombstone. It deletes the cells of the keys [From, To) with timestamps up to
// and including Written, including those that arrive later.
type Deletion struct {
	From, To  string // an empty To means the end of the partition
	Written   int64  // in microseconds since 1970
	KeepUntil int64  // as in [wide.Row]
}

// The limits of a mutation, which must fit into one message.
const (
	maxMutation  = 3 << 20
	maxDeletions = 1000
	partOverhead = 32 // bytes that encode a row or deletion, apart from its keys and value
)

// Validate reports whether [Apply] accepts the mutation, as far as that does not depend on stored
// data. It returns [ErrTooLarge] for a key over 1,024 bytes or a row over 1 MiB, and another error
// for a row that is nil or not sorted. If all rows and deletions are valid, but exceed 3 MiB or 1,000
// deletions together, it returns [ErrMutationTooLarge].
func (m Mutation) Validate() error {
	part, size := &options{inPart: true, partition: m.Partition}, 0
	if err := checkKey("", part); err != nil {
		return err
	}
	for key, row := range m.Rows {
		n := proto.Size(row)
		if err := errors.Join(checkKey(key, part), checkValue(key, n), checkCells(key, row)); err != nil {
			return err
		}
		size += len(key) + n + partOverhead
	}
	for _, d := range m.Deletions {
		if err := checkBounds(m.Partition, d.From, d.To); err != nil {
			return err
		}
		size += len(d.From) + len(d.To) + partOverhead
	}
	if size > maxMutation || len(m.Deletions) > maxDeletions {
		return fmt.Errorf("%w: the change to partition %.20q has %d bytes and %d range deletions, the limits are %d and %d",
			ErrMutationTooLarge, m.Partition, size, len(m.Deletions), maxMutation, maxDeletions)
	}
	return nil
}

func checkCells(key string, row *wide.Row) error {
	if row == nil || slices.Contains(row.Cells, nil) {
		return fmt.Errorf("ring: row %.20q is nil or has a nil cell", key)
	}
	for i := 1; i < len(row.Cells); i++ {
		if row.Cells[i-1].Column >= row.Cells[i].Column {
			return fmt.Errorf("ring: the columns of row %.20q are not strictly ascending", key)
		}
	}
	return nil
}

// Apply writes a mutation in one round trip. Each replica applies all of it or nothing, and the
// result depends only on timestamps, not on the order of arrival. Retrying is safe. Rows that Put has
// stored are merged like any others, and a Delete counts as a row tombstone.
//
// Get, Rows, Scan and Page return the merged rows, which may contain tombstones and expired cells.
//
// The errors are those of [Mutation.Validate] and Put. Replicas return [ErrTooLarge] if a merged row would
// exceed 1 MiB or the partition's range tombstones 256 KiB, and [ErrMutationTooLarge] if the stored rows to
// be changed exceed 16 MiB. Unless all of them do, the error also matches [ErrUnknownOutcome].
func Apply(ctx context.Context, t TableAt[*wide.Row], m Mutation, level Level) error {
	if err := errors.Join(level.check(true), t.table.checkName(), m.Validate()); err != nil {
		return err
	}
	_, err := t.service.call(ctx, replica.Request{Level: replica.Level(level), Write: m.entry(t.table.name)})
	return err
}

// entry encodes a valid mutation. It is marked as deleted if it adds no value, so full disks accept it.
func (m Mutation) entry(table string) *ringpb.Entry {
	e := &ringpb.Entry{Kind: ringpb.Kind_MUTATION, Table: table, Partition: []byte(m.Partition), Deleted: true}
	for _, key := range slices.Sorted(maps.Keys(m.Rows)) {
		row := replica.RowEntry(e, wide.Merge(m.Rows[key], &wide.Row{})) // applies the row's own tombstone
		e.Rows, e.Deleted = append(e.Rows, &ringpb.Entry{Key: []byte(key), Value: row.Value}), e.Deleted && row.Deleted
	}
	for _, d := range m.Deletions {
		if d.To == "" || d.From < d.To {
			e.Tombstones = append(e.Tombstones, &ringpb.RangeTombstone{
				From: []byte(d.From), To: []byte(d.To), Timestamp: d.Written, KeepUntil: replica.NanosOfSeconds(d.KeepUntil),
			})
		}
	}
	return e
}
