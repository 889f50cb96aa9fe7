package main

import (
	"cmp"
	"context"
	"math"
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/ring"
	"github.com/pando-go/pando/clusterd/ring/wide"
	"github.com/pando-go/pando/examples/cql/internal/native"
	"github.com/pando-go/pando/examples/cql/internal/row"
	"github.com/pando-go/pando/examples/cql/internal/syntax"
	"github.com/pando-go/pando/examples/cql/internal/value"
)

// maxTTL is Cassandra's limit: 20 years, in seconds.
const maxTTL = 630_720_000

// change is INSERT, UPDATE or DELETE.
type change struct {
	table          *table
	partition      operand
	key            *operand // nil: the table has no clustering column, or a part of a partition is deleted
	from, to       bound    // the range to delete, if key is nil
	cells          []cell
	rowMarker      bool // keeps the row live without values
	deletesRow     bool // the row
	ttl, timestamp *operand
}

type cell struct {
	column int
	operand
}

// change looks up the names of a statement.
func (c *compiler) change(s syntax.Statement) (*change, error) {
	switch q := s.(type) {
	case *syntax.Insert:
		return c.insert(q)
	case *syntax.Update:
		ch, err := c.changeOf(q.Table, q.Using)
		if err != nil {
			return nil, err
		}
		for _, a := range q.Set {
			if err := c.set(ch, a.Column, a.Value); err != nil {
				return nil, err
			}
		}
		return ch, c.changeWhere(ch, q.Where)
	case *syntax.Delete:
		ch, err := c.changeOf(q.Table, q.Using)
		if err != nil {
			return nil, err
		}
		ch.deletesRow = len(q.Columns) == 0
		for _, name := range q.Columns {
			if err := c.set(ch, name, syntax.Term{Kind: syntax.Null}); err != nil {
				return nil, err
			}
		}
		return ch, c.changeWhere(ch, q.Where)
	}
	return nil, native.Invalidf("this statement cannot be in a batch")
}

func (c *compiler) changeOf(n syntax.Name, u syntax.Using) (*change, error) {
	t, err := c.table(n)
	if err != nil {
		return nil, err
	}
	if t.rows != nil {
		return nil, &native.Error{Code: native.CodeUnauthorized, Text: t.keyspace + " keyspace is not user-modifiable."}
	}
	ch := &change{table: t}
	if u.Timestamp != nil {
		o, err := c.operand(t, "[timestamp]", value.Bigint, *u.Timestamp)
		ch.timestamp = &o
		if err != nil {
			return nil, err
		}
	}
	if u.TTL != nil {
		o, err := c.operand(t, "[ttl]", value.Int, *u.TTL)
		ch.ttl = &o
		if err != nil {
			return nil, err
		}
	}
	return ch, nil
}

func (c *compiler) insert(q *syntax.Insert) (*change, error) {
	if len(q.Columns) != len(q.Values) {
		return nil, native.Invalidf("Unmatched column names/values")
	}
	ch, err := c.changeOf(q.Table, q.Using)
	if err != nil {
		return nil, err
	}
	ch.rowMarker = true
	named := map[int]bool{}
	for i, name := range q.Columns {
		at, err := ch.table.find(name)
		switch {
		case err != nil:
		case named[at]:
			err = native.Invalidf("The column names contains duplicates")
		case at < ch.table.keyColumns():
			err = c.equals(ch, at, q.Values[i])
		default:
			err = c.set(ch, name, q.Values[i])
		}
		if err != nil {
			return nil, err
		}
		named[at] = true
	}
	for i := range ch.table.keyColumns() {
		if !named[i] {
			return nil, native.Invalidf("Some partition key parts or clustering keys are missing: %s", ch.table.columns[i].name)
		}
	}
	return ch, nil
}

// set gives a column a value.
func (c *compiler) set(ch *change, name string, term syntax.Term) error {
	at, err := ch.table.find(name)
	if err != nil {
		return err
	}
	if at < ch.table.keyColumns() {
		return native.Invalidf("PRIMARY KEY part %s found in SET part", name)
	}
	if slices.ContainsFunc(ch.cells, func(other cell) bool { return other.column == at }) {
		return native.Invalidf("Multiple incompatible setting of column %s", name)
	}
	o, err := c.operand(ch.table, name, ch.table.columns[at].typ, term)
	ch.cells = append(ch.cells, cell{at, o})
	return err
}

// equals gives a column of the primary key its value.
func (c *compiler) equals(ch *change, at int, term syntax.Term) error {
	o, err := c.operand(ch.table, ch.table.columns[at].name, ch.table.columns[at].typ, term)
	if at == 1 {
		ch.key = &o
		return err
	}
	ch.partition = o
	if o.marker > 0 {
		c.key = []int{o.marker - 1}
	}
	return err
}

// changeWhere compiles the WHERE clause of a change.
func (c *compiler) changeWhere(ch *change, where []syntax.Relation) error {
	w, err := c.where(ch.table, where)
	switch t := ch.table; {
	case err != nil:
		return err
	case w.partitions.given() && len(w.partitions.terms) != 1:
		return native.Invalidf("IN on the partition key of a write is not supported by this server")
	case !w.partitions.given():
		return native.Invalidf("Some partition key parts are missing: %s", t.columns[0].name)
	case w.keys.given() && len(w.keys.terms) != 1: // also IN (), which must not delete the partition
		return native.Invalidf("IN on the clustering column of a write is not supported by this server")
	case t.clustered && len(w.keys.terms) == 0 && !ch.deletesRow:
		return native.Invalidf("Some clustering keys are missing: %s", t.columns[1].name)
	}
	ch.partition, ch.from, ch.to = w.partitions.terms[0], w.from, w.to
	if len(w.keys.terms) == 1 {
		ch.key = &w.keys.terms[0]
	}
	return nil
}

// writeTime returns the timestamp of the statement, else the client's, else the server's.
func (ch *change) writeTime(r *request) (written int64, chosen bool, err error) {
	switch {
	case ch.timestamp.isSet(r):
		chosen = true
		written, err = ch.timestamp.number(r, "timestamp")
	case r.HasTimestamp:
		written = r.Timestamp
	default:
		written = r.written
	}
	if written < minTimestamp || written > maxTimestamp {
		err = native.Invalidf("the timestamp %d is out of range: it must be in microseconds since 1970", written)
	}
	return written, chosen, err
}

// The timestamps that the ring takes.
var (
	minTimestamp = time.Date(1701, 1, 1, 0, 0, 0, 0, time.UTC).UnixMicro()
	maxTimestamp = time.Date(2200, 1, 1, 0, 0, 0, 0, time.UTC).UnixMicro()
)

// ttlSeconds returns the TTL in seconds, 0 for none.
func (ch *change) ttlSeconds(r *request) (uint32, error) {
	if !ch.ttl.isSet(r) {
		return ch.table.ttl, nil
	}
	if v, err := ch.ttl.value(r); err != nil || v.Bytes == nil { // null means no TTL, as in the result of ttl()
		return 0, err
	}
	n, err := ch.ttl.number(r, "TTL")
	if err == nil && (n < 0 || n > maxTTL) {
		err = native.Invalidf("A TTL must be greater or equal to 0 and at most %d, but was %d", maxTTL, n)
	}
	return uint32(n), err
}

// deletesRange reports whether the change deletes a partition or a range of its rows.
func (ch *change) deletesRange() bool { return ch.table.clustered && ch.key == nil }

// gcGrace is how long tombstones with USING TIMESTAMP stay: Cassandra's default for gc_grace_seconds.
// Programs that choose timestamps may send older writes much later. Other tombstones only have to
// outlast the requests in flight, which the ring ensures.
const gcGrace = 10 * 24 * time.Hour

// keepUntil returns when the tombstones of a change with USING TIMESTAMP may be purged. In a table with
// several value columns, programs may rely on a deleted row staying deleted. Tombstones for a part of
// a partition cannot stay forever, because their number is limited.
func (ch *change) keepUntil(now time.Time) int64 {
	valueColumns := len(ch.table.columns) - ch.table.keyColumns()
	if ch.deletesRow && valueColumns > 1 && ch.from.value == nil && ch.to.value == nil {
		return math.MaxInt64
	}
	return now.Add(gcGrace).Unix()
}

// mutation evaluates the change with the values of a request.
func (ch *change) mutation(r *request) (m mutation, err error) {
	var at primaryKey
	if at.partition, err = partitionOf(ch.table, &ch.partition, r); err != nil {
		return m, err
	}
	if ch.key != nil {
		if at.key, err = keyOf(ch.table, ch.key, r); err != nil {
			return m, err
		}
	}
	written, explicit, err := ch.writeTime(r)
	if err != nil {
		return m, err
	}
	var keepUntil int64
	if explicit {
		keepUntil = ch.keepUntil(r.now)
	}
	switch {
	case ch.deletesRange():
		in, err := rowRangeOf(ch.table, at.partition, ch.from, ch.to, r)
		deletion := ring.Deletion{From: in.from, To: in.to, Written: written, KeepUntil: keepUntil}
		return mutation{ring.Mutation{Partition: at.partition, Rows: map[string]*wide.Row{}, Deletions: []ring.Deletion{deletion}}, ch.table}, err
	case ch.deletesRow:
		return rowMutation(ch.table, at, &wide.Row{Deleted: &written, KeepUntil: keepUntil}), nil
	}
	changed, err := ch.row(r, written)
	if err == nil && slices.ContainsFunc(changed.Cells, (*wide.Cell).GetDeleted) {
		changed.KeepUntil = keepUntil
	}
	return rowMutation(ch.table, at, changed), err
}

// row returns the cells that a change writes.
func (ch *change) row(r *request, written int64) (*wide.Row, error) {
	ttl, err := ch.ttlSeconds(r)
	if err != nil {
		return nil, err
	}
	var expires int64
	if ttl > 0 {
		expires = r.now.Unix() + int64(ttl)
	}
	all := &wide.Row{}
	if ch.rowMarker {
		all.Cells = append(all.Cells, &wide.Cell{Column: row.Marker, Written: written, Expires: expires, Ttl: ttl})
	}
	for _, c := range ch.cells {
		v, err := c.value(r)
		switch to := (&wide.Cell{Column: uint32(c.column) + 1, Written: written}); {
		case err != nil:
			return nil, err
		case v.Unset:
		case v.Bytes == nil:
			to.Deleted = true
			all.Cells = append(all.Cells, to)
		default:
			to.Value, to.Expires, to.Ttl = v.Bytes, expires, ttl
			all.Cells = append(all.Cells, to)
		}
	}
	slices.SortFunc(all.Cells, func(a, b *wide.Cell) int { return cmp.Compare(a.Column, b.Column) })
	return all, nil
}

func (ch *change) run(ctx context.Context, s *server, r *request) (native.Response, error) {
	m, err := ch.mutation(r)
	if err != nil {
		return nil, err
	}
	return native.Void{}, s.store.write(ctx, m, r.Level)
}
