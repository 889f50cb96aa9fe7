package main

import (
	"bytes"
	"context"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"
	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/ring"
	"github.com/pando-go/pando/clusterd/ring/wide"
	"github.com/pando-go/pando/examples/cql/cqlpb"
	"github.com/pando-go/pando/examples/cql/internal/native"
	"github.com/pando-go/pando/examples/cql/internal/row"
	"github.com/pando-go/pando/examples/cql/internal/syntax"
	"github.com/pando-go/pando/examples/cql/internal/value"
)

// selection is SELECT.
type selection struct {
	table   *table
	outputs []output
	count   bool // COUNT(*)
	where   conditions
	reverse bool
	limit   *operand
}

// record is a row before projection. A row of a system table has only values.
type record struct {
	primaryKey
	row    *wide.Row
	values [][]byte // by column; of a row in the store only the primary key
}

// output is a column of the result.
type output struct {
	native.Column
	of func(rec *record, r *request) []byte
}

func (c *compiler) selects(q *syntax.Select) (*selection, error) {
	t, err := c.table(q.Table)
	if err != nil {
		return nil, err
	}
	s := &selection{table: t}
	if len(q.Columns) == 0 {
		for i := range t.columns {
			s.outputs = append(s.outputs, output{t.describe(i), valueOf(t, i)})
		}
	}
	for _, col := range q.Columns {
		if col.Function == "count" {
			if len(q.Columns) > 1 {
				return nil, native.Invalidf("count(*) together with other columns is not supported by this server")
			}
			s.count = true
		}
		out, err := outputOf(t, col)
		if err != nil {
			return nil, err
		}
		s.outputs = append(s.outputs, out)
	}
	if t.rows != nil {
		if s.where.filters, err = c.filters(t, q.Where); err != nil {
			return nil, err
		}
	} else if s.where, err = c.where(t, q.Where); err != nil {
		return nil, err
	}
	if err := s.order(q.Order); err != nil {
		return nil, err
	}
	if q.Limit != nil {
		o, err := c.operand(t, "[limit]", value.Int, *q.Limit)
		s.limit = &o
		return s, err
	}
	return s, nil
}

// valueOf returns the value of a column.
func valueOf(t *table, column int) func(*record, *request) []byte {
	return func(rec *record, r *request) []byte {
		if column < len(rec.values) {
			return rec.values[column]
		}
		if c := row.Cell(rec.row, uint32(column)+1, r.now); c != nil {
			return nonNull(c.Value)
		}
		return nil
	}
}

// nonNull turns nil, which would mean null, into an empty value.
func nonNull(b []byte) []byte {
	if b == nil {
		return []byte{}
	}
	return b
}

func outputOf(t *table, col syntax.Selector) (out output, err error) {
	if col.Function == "count" {
		out.Column = native.Column{Keyspace: t.keyspace, Table: t.name, Name: "count", Type: value.Bigint}
		return out.as(col), nil
	}
	if g, ok := generators[col.Function]; ok {
		out.Column = native.Column{Keyspace: t.keyspace, Table: t.name, Name: g.name, Type: g.typ}
		out.of = func(_ *record, r *request) []byte { return g.call(r) }
		return out.as(col), nil
	}
	at, err := t.find(col.Column)
	if err != nil {
		return out, err
	}
	out.Column, out.of = t.describe(at), valueOf(t, at)
	isKey := at < t.keyColumns()
	switch col.Function {
	case "":
		return out.as(col), nil
	case "token":
		if at != 0 {
			return out, native.Invalidf("the argument of token() must be the partition key %s", t.columns[0].name)
		}
		out.Name, out.Type = "system.token("+out.Name+")", value.Bigint
		out.of = func(rec *record, _ *request) []byte { return value.Encode(ring.TokenOf(string(rec.values[0]))) }
		return out.as(col), nil
	}
	if isKey || t.rows != nil {
		return out, native.Invalidf("Cannot use selection function %s on PRIMARY KEY part %s", col.Function, col.Column)
	}
	out.Name = col.Function + "(" + out.Name + ")"
	out.Type = value.Int
	if col.Function == "writetime" {
		out.Type = value.Bigint
	}
	out.of = func(rec *record, r *request) []byte {
		switch c := row.Cell(rec.row, uint32(at)+1, r.now); {
		case c == nil:
			return nil
		case col.Function == "writetime":
			return value.Encode(c.Written)
		case c.Expires == 0:
			return nil
		default:
			return value.Encode(int(c.Expires - r.now.Unix()))
		}
	}
	return out.as(col), nil
}

func (o output) as(col syntax.Selector) output {
	if col.As != "" {
		o.Name = col.As
	}
	return o
}

// order reads ORDER BY.
func (s *selection) order(by []syntax.Order) error {
	for _, o := range by {
		switch t := s.table; {
		case t.rows != nil || !t.clustered || o.Column != t.columns[1].name:
			return native.Invalidf("Order by is currently only supported on the clustered columns of the PRIMARY KEY, got %.48s", o.Column)
		case len(s.where.partitions.terms) != 1:
			return native.Invalidf("ORDER BY is only supported when the partition key is restricted by an EQ.")
		default:
			s.reverse = o.Descending != t.descending
		}
	}
	return nil
}

func (s *selection) describe() (all []native.Column) {
	for _, o := range s.outputs {
		all = append(all, o.Column)
	}
	return all
}

// The limits of a result.
const (
	pageBytes       = 1 << 20 // a page ends at this size or after pageTime
	pageTime        = requestTimeout / 2
	maxUnpagedBytes = 16 << 20 // of a result without pages
	chunkRows       = 1000     // rows per read of the store
)

func (s *selection) run(ctx context.Context, srv *server, r *request) (native.Response, error) {
	if s.table.rows != nil {
		return s.runSystem(srv, r)
	}
	at, err := s.startPosition(r)
	if err != nil {
		return nil, err
	}
	read, err := s.reader(srv, r)
	if err != nil {
		return nil, err
	}
	res := native.Rows{Columns: s.describe(), NoMetadata: r.SkipMetadata}
	count, dead := 0, 0
	for at != nil && !s.pageFull(srv, r, at, len(res.Rows)) {
		found, next, err := read.next(ctx, at, s.fetchSize(r, at, len(res.Rows), dead))
		if err != nil {
			return nil, err
		}
		live := slices.DeleteFunc(found, func(rec record) bool { return !row.Live(rec.row, r.now) })
		dead += len(found) - len(live)
		if at.Left > 0 {
			live = live[:min(uint32(len(live)), at.Left)]
		}
		count += len(live)
		at = applyLimit(at, next, len(live))
		if s.count {
			continue
		}
		if err := s.add(&res, live, r); err != nil {
			return nil, err
		}
	}
	switch {
	case s.count:
		res.Rows = [][][]byte{{value.Encode(int64(count))}}
	case at != nil:
		at.Sorted = true
		res.PagingState, err = proto.Marshal(at)
	}
	return res, err
}

// pageFull reports whether a page has reached a limit. Object mappers read only the first page if LIMIT
// is within the page size, so such a page may be larger while the node has memory to spare.
func (s *selection) pageFull(srv *server, r *request, at *cqlpb.Position, rows int) bool {
	maxBytes := pageBytes
	if at.Left > 0 && rows+int(at.Left) <= r.PageSize && srv.memory.mostlyFree() {
		maxBytes = maxUnpagedBytes
	}
	return r.PageSize > 0 && !s.count && (rows >= r.PageSize || r.resultBytes >= maxBytes || time.Since(r.now) >= pageTime)
}

// fetchSize is how many rows to read next. It exceeds LIMIT by the dead rows seen so far, so a long
// run of them takes few reads.
func (s *selection) fetchSize(r *request, at *cqlpb.Position, have, dead int) int {
	want := chunkRows
	if r.PageSize > 0 && !s.count {
		want = min(want, r.PageSize-have)
	}
	if at.Left > 0 {
		want = min(want, int(at.Left)+dead)
	}
	return want
}

// applyLimit counts n rows against LIMIT and returns the next position, or nil at the end.
func applyLimit(at, next *cqlpb.Position, n int) *cqlpb.Position {
	if next == nil || at.Left == 0 {
		return next
	}
	next.Left = at.Left - uint32(n)
	if next.Left == 0 {
		return nil
	}
	return next
}

// add appends rows to a result.
func (s *selection) add(res *native.Rows, records []record, r *request) error {
	for i := range records {
		values, size := make([][]byte, len(s.outputs)), 0
		for j, o := range s.outputs {
			values[j] = o.of(&records[i], r)
			size += len(values[j]) + 32 // overhead of a value
		}
		if err := r.reserveResult(size); err != nil {
			return err
		}
		res.Rows = append(res.Rows, values)
	}
	if r.resultBytes > maxUnpagedBytes && r.PageSize == 0 {
		return native.Invalidf("the result exceeds %d bytes: use paging", maxUnpagedBytes)
	}
	return nil
}

// startPosition returns where the page of a request begins.
func (s *selection) startPosition(r *request) (*cqlpb.Position, error) {
	at := &cqlpb.Position{}
	if len(r.PagingState) > 0 {
		if err := proto.Unmarshal(r.PagingState, at); err != nil || !at.Sorted {
			return nil, &native.Error{Code: native.CodeProtocol, Text: "Invalid value for the paging state"}
		}
		return at, nil
	}
	n, err := s.rowLimit(r)
	at.Left = uint32(n)
	return at, err
}

// rowLimit returns how many rows LIMIT lets a request read, 0 for all.
func (s *selection) rowLimit(r *request) (int, error) {
	if !s.limit.isSet(r) {
		return 0, nil
	}
	switch n, err := s.limit.number(r, "LIMIT"); {
	case err != nil:
		return 0, err
	case n <= 0:
		return 0, native.Invalidf("LIMIT must be strictly positive")
	case s.count: // its result is one row
		return 0, nil
	default:
		return int(n), nil
	}
}

// reader reads the rows that a request wants, in their order.
type reader struct {
	*selection
	store      store
	request    *request
	partitions []string // in the order of their values
	keys       []string // nil: a range
	span       rowRange
}

func (s *selection) reader(srv *server, r *request) (*reader, error) {
	rd := &reader{selection: s, store: srv.store, request: r}
	var err error
	if rd.partitions, err = s.where.partitions.keysIn(s.table, r, partitionKey); err != nil {
		return nil, err
	}
	typ := s.table.columns[0].typ
	slices.SortFunc(rd.partitions, func(a, b string) int {
		return bytes.Compare(typ.AppendKey(nil, []byte(a)), typ.AppendKey(nil, []byte(b)))
	})
	if rd.keys, err = s.where.keys.keysIn(s.table, r, clusteringKey); err != nil {
		return nil, err
	}
	slices.Sort(rd.keys)
	if s.reverse {
		slices.Reverse(rd.keys)
	}
	if !s.table.clustered {
		rd.keys = []string{""}
	}
	if rd.span, err = rowRangeOf(s.table, "", s.where.from, s.where.to, r); err != nil {
		return nil, err
	}
	rd.span.reverse = s.reverse
	return rd, nil
}

// next returns some rows from a position on, and where to go on: nil after the last one.
func (rd *reader) next(ctx context.Context, at *cqlpb.Position, want int) ([]record, *cqlpb.Position, error) {
	switch {
	case !rd.where.partitions.given():
		return rd.fromTable(ctx, at, want)
	case rd.table.clustered && !rd.where.keys.given():
		return rd.fromPartition(ctx, at, want)
	case len(rd.keys) > 1:
		return rd.byKeysOfPartition(ctx, at, want)
	}
	return rd.byKeys(ctx, at, want)
}

// fromTable reads in the order of the tokens.
func (rd *reader) fromTable(ctx context.Context, at *cqlpb.Position, want int) ([]record, *cqlpb.Position, error) {
	in, ok, err := tokenRangeOf(rd.where.after, rd.where.upTo, rd.request)
	if err != nil || !ok {
		return nil, nil, err
	}
	in.from = string(at.Cursor)
	rows, next, err := rd.store.page(ctx, rd.table, in, want, rd.request.Level)
	if err != nil {
		return nil, nil, err
	}
	all, err := rd.records(rows)
	if next == "" {
		return all, nil, err
	}
	return all, &cqlpb.Position{Cursor: []byte(next)}, err
}

// fromPartition reads ranges of partitions, one partition after the other.
func (rd *reader) fromPartition(ctx context.Context, at *cqlpb.Position, want int) ([]record, *cqlpb.Position, error) {
	if int(at.Source) >= len(rd.partitions) {
		return nil, nil, nil
	}
	in := rd.span
	in.partition = rd.partitions[at.Source]
	if at.Begun && in.reverse {
		in.to = string(at.After)
	} else if at.Begun {
		in.from = max(in.from, string(at.After)+"\x00")
	}
	if at.Begun && in.reverse && in.to == "" {
		return nil, rd.skip(at, 1, len(rd.partitions)), nil // the first row of all was the last one read
	}
	rows, more, err := rd.store.rows(ctx, rd.table, in, want, rd.request.Level)
	if err != nil {
		return nil, nil, err
	}
	all, err := rd.records(rows)
	if !more {
		return all, rd.skip(at, 1, len(rd.partitions)), err
	}
	return all, &cqlpb.Position{Source: at.Source, After: []byte(rows[len(rows)-1].key), Begun: true}, err
}

// skip advances by n partitions or keys. It returns nil at the end.
func (rd *reader) skip(at *cqlpb.Position, n, all int) *cqlpb.Position {
	if int(at.Source)+n >= all {
		return nil
	}
	return &cqlpb.Position{Source: at.Source + uint32(n)}
}

// byKeysOfPartition reads the rows of each partition together, so that it sees no part of a batch.
func (rd *reader) byKeysOfPartition(ctx context.Context, at *cqlpb.Position, want int) ([]record, *cqlpb.Position, error) {
	reads := rd.planReads(int(at.Source), want)
	found, more := make([][]storedRow, len(reads)), make([]bool, len(reads))
	var group errgroup.Group
	for i, in := range reads {
		group.Go(func() (err error) {
			found[i], more[i], err = rd.store.rows(ctx, rd.table, in, want, rd.request.Level)
			return err
		})
	}
	if err := group.Wait(); err != nil {
		return nil, nil, err
	}
	var rows []storedRow
	done := 0 // keys
	for i, in := range reads {
		rows = append(rows, found[i]...)
		if more[i] {
			done += slices.Index(in.keys, rows[len(rows)-1].key) + 1
			break
		}
		done += len(in.keys)
	}
	records, err := rd.records(rows)
	return records, rd.skip(at, done, len(rd.partitions)*len(rd.keys)), err
}

// planReads returns concurrent reads for the keys from a position on. It adds partitions until they
// have maxConcurrentReads keys, unless they could then have more than want rows.
func (rd *reader) planReads(from, want int) (reads []rowRange) {
	for n := 0; n < maxConcurrentReads && from+n < len(rd.partitions)*len(rd.keys); {
		keys := rd.keys[(from+n)%len(rd.keys):]
		keys = keys[:min(len(keys), chunkRows)]
		if n > 0 && n+len(keys) > want {
			break
		}
		reads = append(reads, rowRange{partition: rd.partitions[(from+n)/len(rd.keys)], keys: keys})
		n += len(keys)
	}
	return reads
}

// maxConcurrentReads bounds the concurrent reads of one request.
const maxConcurrentReads = 16

// byKeys reads single rows, several at once.
func (rd *reader) byKeys(ctx context.Context, at *cqlpb.Position, want int) ([]record, *cqlpb.Position, error) {
	all := len(rd.partitions) * len(rd.keys)
	from := min(int(at.Source), all)
	rows := make([]storedRow, min(want, maxConcurrentReads, all-from))
	errs := make([]error, len(rows))
	read := func(i int) {
		p := primaryKey{rd.partitions[(from+i)/len(rd.keys)], rd.keys[(from+i)%len(rd.keys)]}
		rows[i].primaryKey = p
		rows[i].row, errs[i] = rd.store.get(ctx, rd.table, p, rd.request.Level)
	}
	var wait sync.WaitGroup
	for i := 1; i < len(rows); i++ {
		wait.Go(func() { read(i) })
	}
	if len(rows) > 0 {
		read(0)
	}
	wait.Wait()
	for _, err := range errs {
		if err != nil {
			return nil, nil, err
		}
	}
	records, err := rd.records(rows)
	return records, rd.skip(at, len(rows), all), err
}

func (rd *reader) records(rows []storedRow) (all []record, err error) {
	for _, s := range rows {
		rec := record{primaryKey: s.primaryKey, row: s.row, values: [][]byte{[]byte(s.partition)}}
		if rd.table.clustered {
			key, err := clusteringValue(rd.table, s.key)
			if err != nil {
				return nil, err
			}
			rec.values = append(rec.values, nonNull(key))
		}
		all = append(all, rec)
	}
	return all, nil
}

func sizeOf(r *wide.Row) (size int) {
	for _, c := range r.GetCells() {
		size += len(c.Value) + 64
	}
	return size
}

func (c restriction) given() bool { return c.terms != nil || c.list != nil }
