package main

import (
	"context"
	"errors"
	"iter"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/ring"
	"github.com/pando-go/pando/clusterd/ring/wide"
	"github.com/pando-go/pando/examples/cql/internal/native"
	"github.com/pando-go/pando/examples/cql/internal/row"
)

// primaryKey identifies a row by partition key and clustering key. The latter is empty without a
// clustering column.
type primaryKey struct{ partition, key string }

// storedRow is a row as it was read.
type storedRow struct {
	primaryKey
	row *wide.Row
}

// mutation changes one partition atomically.
type mutation struct {
	ring.Mutation
	table *table
}

func rowMutation(t *table, at primaryKey, r *wide.Row) mutation {
	return mutation{ring.Mutation{Partition: at.partition, Rows: map[string]*wide.Row{at.key: r}}, t}
}

// keyBytes is the size of all keys in the mutation.
func (m mutation) keyBytes() int {
	n := len(m.Partition)
	for key := range m.Rows {
		n += len(key)
	}
	for _, d := range m.Deletions {
		n += len(d.From) + len(d.To)
	}
	return n
}

// size estimates the memory that writing the mutation takes.
func (m mutation) size() int {
	n := m.keyBytes()
	for _, r := range m.Rows {
		n += sizeOf(r)
	}
	return n
}

// rowRange is a range of rows in a partition.
type rowRange struct {
	partition, from, to string // to is exclusive; "" = the end
	reverse             bool
	keys                []string // if not nil, these rows in this order instead of the range
}

// tokenRange is a token range of a table.
type tokenRange struct {
	after, upTo int64  // after is exclusive
	from        string // cursor; "" = the beginning
}

// store keeps the rows. Its errors go to clients unchanged.
type store interface {
	write(ctx context.Context, m mutation, level native.Level) error
	drop(ctx context.Context, t *table, l ring.Level) error
	get(ctx context.Context, t *table, at primaryKey, level native.Level) (*wide.Row, error) // nil if there is none
	rows(ctx context.Context, t *table, in rowRange, limit int, level native.Level) (rows []storedRow, more bool, err error)
	page(ctx context.Context, t *table, in tokenRange, limit int, level native.Level) (rows []storedRow, next string, err error)
}

// ringStore stores each CQL table in a table of the ring.
type ringStore struct {
	node   *clusterd.Node
	schema *schema
}

// table returns the ring's table. Its options apply only to the rows that release 4e52676e, or a cluster
// below protocol version 3, has stored with Put.
func (r ringStore) table(t *table) ring.TableAt[*wide.Row] {
	return ring.NewTable(t.id, ring.Merge(mergeRows), ring.Expiry(row.Expiry)).At(r.node)
}

// mergeRows also drops expired values.
func mergeRows(a, b *wide.Row) *wide.Row { return wide.Compact(wide.Merge(a, b), time.Now()) }

// levels has the ring's level for each of Cassandra's.
var levels = map[native.Level]ring.Level{
	native.Any: ring.Any, native.One: ring.One, native.Two: ring.Two, native.Three: ring.Three, native.Quorum: ring.Quorum, native.All: ring.All,
	native.LocalOne: ring.LocalOne, native.LocalQuorum: ring.LocalQuorum, native.EachQuorum: ring.EachQuorum,
}

func levelOf(l native.Level, write bool) (ring.Level, error) {
	level, ok := levels[l]
	if !ok {
		return level, native.Invalidf("%s: lightweight transactions and their consistency levels are not supported by this server", l)
	}
	if l == native.Any && !write {
		return level, native.Invalidf("ANY ConsistencyLevel is only supported for writes")
	}
	return level, nil
}

// call runs a request on the ring and converts its error; late is the code for a timeout. If this node
// has missed a TRUNCATE or DROP, it updates its schema and repeats the request on the new table.
func (r ringStore) call(ctx context.Context, t *table, l native.Level, late native.Code, f func(ring.TableAt[*wide.Row], ring.Level) error) error {
	level, err := levelOf(l, late == native.CodeWriteTimeout)
	for err == nil {
		if err := f(r.table(t), level); !errors.Is(err, ring.ErrDropped) {
			return protocolError(err, l, late)
		}
		t, err = r.schema.successor(ctx, t)
	}
	return err
}

func (r ringStore) write(ctx context.Context, m mutation, l native.Level) error {
	return r.call(ctx, m.table, l, native.CodeWriteTimeout, func(to ring.TableAt[*wide.Row], level ring.Level) error {
		return ring.Apply(ctx, to, m.Mutation, level)
	})
}

func (r ringStore) drop(ctx context.Context, t *table, l ring.Level) error {
	if err := r.table(t).Drop(ctx, l); err != nil {
		return &native.Error{Code: native.CodeTruncate, Text: "the schema has changed, but too few replicas have confirmed that: " + err.Error()}
	}
	return nil
}

func (r ringStore) get(ctx context.Context, t *table, at primaryKey, l native.Level) (found *wide.Row, err error) {
	err = r.call(ctx, t, l, native.CodeReadTimeout, func(from ring.TableAt[*wide.Row], level ring.Level) (err error) {
		found, _, err = from.Get(ctx, at.key, level, ring.Part(at.partition))
		return err
	})
	return found, err
}

func (r ringStore) rows(ctx context.Context, t *table, in rowRange, limit int, l native.Level) (all []storedRow, more bool, err error) {
	err = r.call(ctx, t, l, native.CodeReadTimeout, func(from ring.TableAt[*wide.Row], level ring.Level) (err error) {
		rows := from.Rows(ctx, ring.Range{Partition: in.partition, From: in.from, To: in.to, Limit: limit, Reverse: in.reverse}, level)
		if in.keys != nil {
			rows = from.GetMany(ctx, in.partition, in.keys, level)
		}
		all, more, err = collect(rows, limit)
		return err
	})
	return all, more, err
}

// collect returns rows up to a limit or the size of a page, and whether more may follow.
func collect(rows iter.Seq2[ring.Row[*wide.Row], error], limit int) (all []storedRow, more bool, err error) {
	held := 0
	for row, err := range rows {
		if err != nil {
			return nil, false, err
		}
		all = append(all, storedRow{primaryKey{row.Partition, row.Key}, row.Value})
		held += sizeOf(row.Value)
		if held > pageBytes || len(all) == limit {
			return all, true, nil
		}
	}
	return all, false, nil
}

func (r ringStore) page(ctx context.Context, t *table, in tokenRange, limit int, l native.Level) (all []storedRow, next string, err error) {
	var rows []ring.Row[*wide.Row]
	err = r.call(ctx, t, l, native.CodeReadTimeout, func(from ring.TableAt[*wide.Row], level ring.Level) (err error) {
		rows, next, err = from.Page(ctx, ring.Tokens{After: in.after, UpTo: in.upTo, Limit: limit, From: in.from, EndEarly: true}, level)
		return err
	})
	for _, row := range rows {
		all = append(all, storedRow{primaryKey{row.Partition, row.Key}, row.Value})
	}
	return all, next, err
}

// protocolError converts an error of the ring to Cassandra's. late is the code for a timeout.
func protocolError(err error, l native.Level, late native.Code) error {
	var short *ring.CopiesError
	ended := errors.Is(err, context.DeadlineExceeded) || errors.Is(err, context.Canceled)
	switch {
	case err == nil:
		return nil
	case errors.Is(err, ring.ErrTooLarge) && errors.Is(err, ring.ErrUnknownOutcome):
		return errors.Join(&native.Error{Code: late, Text: err.Error(), Level: l, Need: 1, WriteType: "SIMPLE"}, err)
	case errors.Is(err, ring.ErrTooLarge), errors.Is(err, ring.ErrDiskFull):
		return errors.Join(native.Invalidf("%s", err), err)
	case errors.Is(err, clusterd.ErrStopped):
		return &native.Error{Code: native.CodeBootstrapping, Text: "this node is leaving"}
	case errors.As(err, &short) && !short.Late && !errors.Is(err, ring.ErrUnknownOutcome):
		return &native.Error{Code: native.CodeUnavailable, Text: "Cannot achieve consistency level " + l.String(), Level: l, Need: short.Need, Got: short.Have}
	case short != nil:
		return &native.Error{Code: late, Text: err.Error(), Level: l, Need: short.Need, Got: short.Have, WriteType: "SIMPLE"}
	case late == native.CodeWriteTimeout && (ended || errors.Is(err, ring.ErrTooFew)) && !errors.Is(err, ring.ErrUnknownOutcome):
		return &native.Error{Code: native.CodeOverloaded, Text: "the write was not started: " + err.Error()}
	case ended:
		return &native.Error{Code: late, Text: err.Error(), Level: l, Need: 1, WriteType: "SIMPLE"}
	}
	return &native.Error{Code: native.CodeServer, Text: err.Error()}
}
