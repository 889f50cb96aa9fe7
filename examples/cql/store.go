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

// place is where a row of a table lies: with its partition, in the order of its key, which is
// empty in tables without a clustering column.
type place struct{ partition, key string }

// stored is a row as it was read.
type stored struct {
	place
	row *cqlpb.Row
}

// mutation changes one row.
type mutation struct {
	table *table
	place
	row     *cqlpb.Row // nil: the row is removed
	written int64      // µs
	chosen  bool       // the statement says when it was written
}

// span is a part of a partition.
type span struct {
	partition, from, to string // to is not in it; "" = the end
	reverse             bool
}

// tokens is a part of a table.
type tokens struct {
	after, upTo int64  // after is not in it
	from        string // where to go on; "" = the beginning
}

// store keeps the rows. The errors are those that clients get.
type store interface {
	write(ctx context.Context, m mutation, level native.Level) error
	get(ctx context.Context, t *table, at place, level native.Level) (*cqlpb.Row, error) // nil if there is none
	rows(ctx context.Context, t *table, in span, limit int, level native.Level) (rows []stored, more bool, err error)
	page(ctx context.Context, t *table, in tokens, limit int, level native.Level) (rows []stored, next string, err error)
}

// onRing is a store on the ring: each table of CQL is one of its tables.
type onRing struct{ node *clusterd.Node }

// of returns the ring's table. Where each write has a whole row, the newest wins by the
// timestamps of clients; else rows are merged cell by cell.
func (r onRing) of(t *table) ring.TableAt[*cqlpb.Row] {
	if t.whole() {
		return ring.NewTable(t.id, ring.Expiry(row.Expiry)).At(r.node)
	}
	return ring.NewTable(t.id, ring.Merge(row.Merge), ring.Expiry(row.Expiry)).At(r.node)
}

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

func (r onRing) write(ctx context.Context, m mutation, l native.Level) error {
	level, err := levelOf(l, true)
	if err != nil {
		return err
	}
	options := []ring.WriteOption{level, ring.Part(m.partition)}
	if m.table.whole() {
		options = append(options, ring.Stamp(time.UnixMicro(m.written)))
	}
	if m.row == nil {
		err = r.of(m.table).Delete(ctx, m.key, options...)
	} else {
		err = r.of(m.table).Put(ctx, m.key, m.row, options...)
	}
	return inWords(err, l, native.CodeWriteTimeout)
}

func (r onRing) get(ctx context.Context, t *table, at place, l native.Level) (*cqlpb.Row, error) {
	level, err := levelOf(l, false)
	if err != nil {
		return nil, err
	}
	row, ok, err := r.of(t).Get(ctx, at.key, level, ring.Part(at.partition))
	if !ok {
		row = nil
	}
	return row, inWords(err, l, native.CodeReadTimeout)
}

func (r onRing) rows(ctx context.Context, t *table, in span, limit int, l native.Level) (all []stored, more bool, err error) {
	level, err := levelOf(l, false)
	if err != nil {
		return nil, false, err
	}
	held := 0
	for row, err := range r.of(t).Rows(ctx, ring.Range{Partition: in.partition, From: in.from, To: in.to, Limit: limit, Reverse: in.reverse}, level) {
		if err != nil {
			return nil, false, inWords(err, l, native.CodeReadTimeout)
		}
		all = append(all, stored{place{row.Partition, row.Key}, row.Value})
		if held += sizeOf(row.Value); held > pageBytes {
			return all, true, nil
		}
	}
	return all, len(all) == limit, nil
}

func (r onRing) page(ctx context.Context, t *table, in tokens, limit int, l native.Level) (all []stored, next string, err error) {
	level, err := levelOf(l, false)
	if err != nil {
		return nil, "", err
	}
	rows, next, err := r.of(t).Page(ctx, ring.Tokens{After: in.after, UpTo: in.upTo, Limit: limit, From: in.from}, level)
	for _, row := range rows {
		all = append(all, stored{place{row.Partition, row.Key}, row.Value})
	}
	return all, next, inWords(err, l, native.CodeReadTimeout)
}

// inWords turns an error of the ring into Cassandra's; late is the code of what took too long.
func inWords(err error, l native.Level, late native.Code) error {
	var short *ring.CopiesError
	ended := errors.Is(err, context.DeadlineExceeded) || errors.Is(err, context.Canceled)
	switch {
	case err == nil:
		return nil
	case errors.Is(err, ring.ErrTooLarge):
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
