package main

import (
	"context"
	"errors"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/ring"
	"github.com/pando-go/pando/examples/cql/cqlpb"
	"github.com/pando-go/pando/examples/cql/internal/native"
	"github.com/pando-go/pando/examples/cql/internal/row"
)

// primaryKey identifies a row by partition key and clustering key. The latter is empty without a
// clustering column.
type primaryKey struct{ partition, key string }

// storedRow is a row as it was read.
type storedRow struct {
	primaryKey
	row *cqlpb.Row
}

// mutation changes one row.
type mutation struct {
	table *table
	primaryKey
	row      *cqlpb.Row // nil: the row is removed
	written  int64      // µs
	explicit bool       // the statement has USING TIMESTAMP
}

// rowRange is a range of rows in a partition.
type rowRange struct {
	partition, from, to string // to is exclusive; "" = the end
	reverse             bool
}

// tokenRange is a token range of a table.
type tokenRange struct {
	after, upTo int64  // after is exclusive
	from        string // cursor; "" = the beginning
}

// store keeps the rows. Its errors go to clients unchanged.
type store interface {
	write(ctx context.Context, m mutation, level native.Level) error
	get(ctx context.Context, t *table, at primaryKey, level native.Level) (*cqlpb.Row, error) // nil if there is none
	rows(ctx context.Context, t *table, in rowRange, limit int, level native.Level) (rows []storedRow, more bool, err error)
	page(ctx context.Context, t *table, in tokenRange, limit int, level native.Level) (rows []storedRow, next string, err error)
}

// ringStore stores each CQL table in a table of the ring.
type ringStore struct{ node *clusterd.Node }

// table returns the ring's table. Where each write has a whole row, the newest wins by the
// timestamps of clients; else rows are merged cell by cell.
func (r ringStore) table(t *table) ring.TableAt[*cqlpb.Row] {
	if t.writesWholeRows() {
		return ring.NewTable(t.id, ring.Expiry(row.Expiry)).At(r.node)
	}
	return ring.NewTable(t.id, ring.Merge(mergeRows), ring.Expiry(row.Expiry)).At(r.node)
}

// mergeRows also drops expired values, so each write to a row frees their space.
func mergeRows(a, b *cqlpb.Row) *cqlpb.Row { return row.Compact(row.Merge(a, b), time.Now()) }

// levels has the ring's level for each of Cassandra's.
var levels = map[native.Level]ring.Level{
	native.Any: ring.Any, native.One: ring.One, native.Two: ring.Two, native.Three: ring.Three, native.Quorum: ring.Quorum, native.All: ring.All,
	native.LocalOne: ring.LocalOne, native.LocalQuorum: ring.LocalQuorum, native.EachQuorum: ring.EachQuorum,
}

func levelOf(l native.Level, write bool) (ring.Level, error) {
	level, ok := levels[l]
	if !ok {
		return level, native.Invalidf("%s: conditions, and the level for them, are not offered by this server", l)
	}
	if l == native.Any && !write {
		return level, native.Invalidf("ANY ConsistencyLevel is only supported for writes")
	}
	return level, nil
}

func (r ringStore) write(ctx context.Context, m mutation, l native.Level) error {
	level, err := levelOf(l, true)
	if err != nil {
		return err
	}
	options := []ring.WriteOption{level, ring.Part(m.partition)}
	if m.table.writesWholeRows() {
		options = append(options, ring.Stamp(time.UnixMicro(m.written)))
	}
	if m.row == nil {
		err = r.table(m.table).Delete(ctx, m.key, options...)
	} else {
		err = r.table(m.table).Put(ctx, m.key, m.row, options...)
	}
	return protocolError(err, l, native.CodeWriteTimeout)
}

func (r ringStore) get(ctx context.Context, t *table, at primaryKey, l native.Level) (*cqlpb.Row, error) {
	level, err := levelOf(l, false)
	if err != nil {
		return nil, err
	}
	row, ok, err := r.table(t).Get(ctx, at.key, level, ring.Part(at.partition))
	if !ok {
		row = nil
	}
	return row, protocolError(err, l, native.CodeReadTimeout)
}

func (r ringStore) rows(ctx context.Context, t *table, in rowRange, limit int, l native.Level) (all []storedRow, more bool, err error) {
	level, err := levelOf(l, false)
	if err != nil {
		return nil, false, err
	}
	held := 0
	for row, err := range r.table(t).Rows(ctx, ring.Range{Partition: in.partition, From: in.from, To: in.to, Limit: limit, Reverse: in.reverse}, level) {
		if err != nil {
			return nil, false, protocolError(err, l, native.CodeReadTimeout)
		}
		all = append(all, storedRow{primaryKey{row.Partition, row.Key}, row.Value})
		if held += sizeOf(row.Value); held > pageBytes {
			return all, true, nil
		}
	}
	return all, len(all) == limit, nil
}

func (r ringStore) page(ctx context.Context, t *table, in tokenRange, limit int, l native.Level) (all []storedRow, next string, err error) {
	level, err := levelOf(l, false)
	if err != nil {
		return nil, "", err
	}
	rows, next, err := r.table(t).Page(ctx, ring.Tokens{After: in.after, UpTo: in.upTo, Limit: limit, From: in.from}, level)
	for _, row := range rows {
		all = append(all, storedRow{primaryKey{row.Partition, row.Key}, row.Value})
	}
	return all, next, protocolError(err, l, native.CodeReadTimeout)
}

// protocolError converts an error of the ring to Cassandra's. late is the code for a timeout.
func protocolError(err error, l native.Level, late native.Code) error {
	var short *ring.CopiesError
	ended := errors.Is(err, context.DeadlineExceeded) || errors.Is(err, context.Canceled)
	switch {
	case err == nil:
		return nil
	case errors.Is(err, ring.ErrTooLarge), errors.Is(err, ring.ErrDiskFull):
		return native.Invalidf("%s", err)
	case errors.Is(err, clusterd.ErrStopped):
		return &native.Error{Code: native.CodeBootstrapping, Text: "this node is leaving"}
	case errors.As(err, &short) && !short.Late && !errors.Is(err, ring.ErrUnknownOutcome):
		return &native.Error{Code: native.CodeUnavailable, Text: "Cannot achieve consistency level " + l.String(), Level: l, Need: short.Need, Got: short.Have}
	case short != nil:
		return &native.Error{Code: late, Text: err.Error(), Level: l, Need: short.Need, Got: short.Have, WriteType: "SIMPLE"}
	case late == native.CodeWriteTimeout && (ended || errors.Is(err, ring.ErrTooFew)) && !errors.Is(err, ring.ErrUnknownOutcome):
		return &native.Error{Code: native.CodeOverloaded, Text: "the write was not begun: " + err.Error()}
	case ended:
		return &native.Error{Code: late, Text: err.Error(), Level: l, Need: 1, WriteType: "SIMPLE"}
	}
	return &native.Error{Code: native.CodeServer, Text: err.Error()}
}
