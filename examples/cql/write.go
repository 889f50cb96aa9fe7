package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/pando-go/pando/examples/cql/cqlpb"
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
		ch.rowMarker = ch.table.writesWholeRows()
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
		ch.deletesRow, ch.rowMarker = len(q.Columns) == 0, len(q.Columns) > 0 && ch.table.writesWholeRows()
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
		if ch.timestamp = &o; err != nil {
			return nil, err
		}
	}
	if u.TTL != nil {
		o, err := c.operand(t, "[ttl]", value.Int, *u.TTL)
		if ch.ttl = &o; err != nil {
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
	if ch.partition = o; o.marker > 0 {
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
		return native.Invalidf("IN for the partition key of a change is not offered by this server")
	case !w.partitions.given():
		return native.Invalidf("Some partition key parts are missing: %s", t.columns[0].name)
	case w.keys.given() && len(w.keys.terms) != 1: // also IN (), which must not delete the partition
		return native.Invalidf("IN for the clustering column of a change is not offered by this server")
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
		err = native.Invalidf("the timestamp %d is out of range: it is in microseconds since 1970", written)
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

// mutation is the change to one row.
func (ch *change) mutation(r *request) (m mutation, err error) {
	m.table = ch.table
	if m.partition, err = partitionOf(ch.table, &ch.partition, r); err != nil {
		return m, err
	}
	if ch.key != nil {
		if m.key, err = keyOf(ch.table, ch.key, r); err != nil {
			return m, err
		}
	}
	if m.written, m.explicit, err = ch.writeTime(r); err != nil || ch.deletesRow {
		return m, err
	}
	ttl, err := ch.ttlSeconds(r)
	if err != nil {
		return m, err
	}
	m.row, err = ch.row(r, m.written, ttl)
	return m, err
}

// row has the cells that a change writes.
func (ch *change) row(r *request, written int64, ttl uint32) (*cqlpb.Row, error) {
	var expires int64
	if ttl > 0 {
		expires = r.now.Unix() + int64(ttl)
	}
	all := &cqlpb.Row{}
	if ch.rowMarker {
		all.Cells = append(all.Cells, &cqlpb.Cell{Column: row.Marker, Written: written, Expires: expires, Ttl: ttl})
	}
	for _, c := range ch.cells {
		v, err := c.value(r)
		switch to := (&cqlpb.Cell{Column: uint32(c.column) + 1, Written: written}); {
		case err != nil:
			return nil, err
		case v.Unset && ch.table.writesWholeRows(): // the write would erase the stored value
			return nil, native.Invalidf("%s has no value: in a table with one value column a row is written as a whole; null removes what is there", ch.table.columns[c.column].name)
		case v.Unset:
		case v.Bytes == nil:
			to.Deleted = true
			all.Cells = append(all.Cells, to)
		default:
			to.Value, to.Expires, to.Ttl = v.Bytes, expires, ttl
			all.Cells = append(all.Cells, to)
		}
	}
	slices.SortFunc(all.Cells, func(a, b *cqlpb.Cell) int { return cmp.Compare(a.Column, b.Column) })
	return all, nil
}

func (ch *change) run(ctx context.Context, s *server, r *request) (native.Response, error) {
	if ch.table.clustered && ch.key == nil {
		return native.Void{}, s.removeRange(ctx, ch, r)
	}
	m, err := ch.mutation(r)
	if err != nil {
		return nil, err
	}
	return native.Void{}, s.store.write(ctx, m.withTombstone(), r.Level)
}

// withTombstone turns a delete with USING TIMESTAMP into a row tombstone, which also shadows later
// writes with older timestamps.
func (m mutation) withTombstone() mutation {
	if m.row == nil && m.explicit && !m.table.writesWholeRows() {
		m.row = &cqlpb.Row{Deleted: &m.written}
	}
	return m
}

// removeRange deletes a part of a partition, row by row.
func (s *server) removeRange(ctx context.Context, ch *change, r *request) error {
	partition, err := partitionOf(ch.table, &ch.partition, r)
	if err != nil {
		return err
	}
	in, err := rowRangeOf(ch.table, partition, ch.from, ch.to, r)
	if err != nil {
		return err
	}
	written, chosen, err := ch.writeTime(r)
	if err != nil {
		return err
	}
	level := r.Level
	if level == native.Any {
		level = native.One // for the reads
	}
	for first, more := true, true; more; first = false {
		var rows []storedRow
		if rows, more, err = s.store.rows(ctx, ch.table, in, deleteBatchSize, level); err != nil && !first {
			return partialWriteError(r.Level, err)
		} else if err != nil || len(rows) == 0 {
			return err
		}
		var all []mutation
		for _, at := range rows {
			if chosen && at.row.Deleted != nil && at.row.GetDeleted() >= written {
				continue // else each retry would time out on the same rows
			}
			all = append(all, mutation{table: ch.table, primaryKey: at.primaryKey, written: written, explicit: chosen}.withTombstone())
		}
		if err := s.writeAll(ctx, all, r.Level); !first && !mayHaveApplied(err) {
			return partialWriteError(r.Level, err)
		} else if err != nil {
			return err
		}
		in.from = rows[len(rows)-1].key + "\x00"
	}
	return nil
}

const (
	deleteBatchSize     = 256
	maxConcurrentWrites = 256    // of one request
	maxBatch            = 10_000 // rows; slow disks still write them within requestTimeout
)

// writeAll writes to many rows at once, and returns one of the errors.
func (s *server) writeAll(ctx context.Context, all []mutation, level native.Level) error {
	var wait sync.WaitGroup
	errs := make([]error, len(all))
	room := make(chan struct{}, maxConcurrentWrites)
	for i, m := range all {
		room <- struct{}{}
		wait.Go(func() {
			defer func() { <-room }()
			errs[i] = s.store.write(ctx, m, level)
		})
	}
	wait.Wait()
	err := cmp.Or(errs...)
	if !mayHaveApplied(err) && slices.ContainsFunc(errs, mayHaveApplied) {
		return partialWriteError(level, err)
	}
	return err
}

// partialWriteError reports a statement that has begun only some of its writes. Clients would take
// the original error to mean that nothing was written.
func partialWriteError(level native.Level, others error) error {
	return &native.Error{Code: native.CodeWriteTimeout, Text: "some rows were not written: " + others.Error(), Level: level, Need: 1, WriteType: "SIMPLE"}
}

// mayHaveApplied reports whether a write that returned err may have been applied.
func mayHaveApplied(err error) bool {
	var fault *native.Error
	return !errors.As(err, &fault) || fault.Code != native.CodeOverloaded && fault.Code != native.CodeUnavailable
}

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
	return native.Void{}, s.apply(ctx, b.changes, requests, r.Level, b.unlogged)
}

// apply executes a batch, each change with its own values. It merges changes to one row into one
// write.
func (s *server) apply(ctx context.Context, changes []*change, with []*request, level native.Level, unlogged bool) error {
	var all []mutation
	at := map[string]int{}
	for i, ch := range changes {
		if ch.table.clustered && ch.key == nil {
			return native.Invalidf("the deletion of several rows in a batch is not offered by this server")
		}
		m, err := ch.mutation(with[i])
		if err != nil {
			return err
		}
		id := fmt.Sprintf("%s%q%q", ch.table.id, m.partition, m.key)
		if old, twice := at[id]; twice {
			all[old] = all[old].merge(m)
			continue
		}
		at[id] = len(all)
		all = append(all, m)
	}
	if len(all) > maxBatch {
		return native.Invalidf("Batch too large: it changes %d rows, the limit is %d", len(all), maxBatch)
	}
	for i := range all {
		all[i] = all[i].withTombstone()
	}
	err := s.writeAll(ctx, all, level)
	if fault := (*native.Error)(nil); errors.As(err, &fault) && fault.Code == native.CodeWriteTimeout {
		if fault.WriteType = "BATCH"; unlogged {
			fault.WriteType = "UNLOGGED_BATCH"
		}
	}
	return err
}

// merge combines two mutations of one row.
func (m mutation) merge(o mutation) mutation {
	asRow := func(m mutation) *cqlpb.Row {
		if m.row == nil {
			return &cqlpb.Row{Deleted: &m.written}
		}
		return m.row
	}
	o.row = row.Merge(asRow(m), asRow(o))
	o.written, o.explicit = max(m.written, o.written), m.explicit || o.explicit
	if len(o.row.Cells) == 0 && o.row.Deleted != nil { // else the changes have set nothing
		o.row = nil
	}
	return o
}
