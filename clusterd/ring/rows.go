package ring

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"iter"
	"math"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/ring/internal/replica"
	"github.com/pando-go/pando/clusterd/ring/internal/ringpb"
	"github.com/pando-go/pando/clusterd/ring/internal/token"
)

// Row is a key and its value.
type Row[M proto.Message] struct {
	Key       string
	Value     M
	Partition string    // empty if the key is not in a partition
	Written   time.Time // by the clock of the node that wrote it, or by [Timestamp]
	Expires   time.Time // zero if the value does not expire
	pos       string
}

// Range selects rows of one partition. With only Partition set, it selects all of them.
type Range struct {
	Partition string
	From      string // the first key
	To        string // the exclusive upper bound; empty for the end of the partition
	Limit     int    // the maximum number of rows; less than 1 means all
	Reverse   bool   // selects descending order
}

// Rows yields rows of a partition in the order of their keys, and stops at the first error.
// It is not a snapshot: concurrent writes may or may not appear.
func (t TableAt[M]) Rows(ctx context.Context, r Range, level ...Level) iter.Seq2[Row[M], error] {
	if err := cmp.Or(t.table.checkName(), checkBounds(r.Partition, r.From, r.To)); err != nil {
		return errorSeq[M](err)
	}
	from, to := replica.PartitionBounds(t.table.name, r.Partition, r.From, r.To)
	return t.rows(ctx, &ringpb.Read{Table: t.table.name, From: []byte(from), To: []byte(to), Reverse: r.Reverse}, r.Limit, level)
}

// GetMany yields the rows with up to 1,000 keys of a partition, and stops at the first error. The keys
// must be strictly ascending or descending. Unlike calls of Get it sees all of a [Mutation] or nothing,
// if the rows have less than 256 KiB.
func (t TableAt[M]) GetMany(ctx context.Context, partition string, keys []string, level ...Level) iter.Seq2[Row[M], error] {
	if err := t.table.checkName(); err != nil {
		return errorSeq[M](err)
	}
	q := &ringpb.Read{Table: t.table.name, Reverse: len(keys) > 1 && keys[0] > keys[1]}
	for i, key := range keys {
		if err := checkKey(key, &options{inPart: true, partition: partition}); err != nil {
			return errorSeq[M](err)
		}
		if i >= maxRows || i > 0 && (keys[i-1] == key || keys[i-1] > key != q.Reverse) {
			return errorSeq[M](fmt.Errorf("ring: GetMany takes up to %d keys, strictly ascending or descending", maxRows))
		}
		q.Keys = append(q.Keys, []byte(key))
	}
	if len(keys) > 0 {
		from, to := replica.PartitionBounds(t.table.name, partition, slices.Min(keys), slices.Max(keys)+"\x00")
		q.From, q.To = []byte(from), []byte(to)
	}
	return t.rows(ctx, q, 0, level)
}

func errorSeq[M proto.Message](err error) iter.Seq2[Row[M], error] {
	return func(yield func(Row[M], error) bool) { yield(Row[M]{}, err) }
}

// Scan yields the whole table in the order of Cassandra's tokens, and stops at the first
// error. It is not a snapshot: concurrent writes may or may not appear.
func (t TableAt[M]) Scan(ctx context.Context, level ...Level) iter.Seq2[Row[M], error] {
	q, err := t.table.readOfTokens(Tokens{})
	if err != nil {
		return errorSeq[M](err)
	}
	return t.rows(ctx, q, 0, level)
}

// Tokens selects a token range of a table; see [TokenOf]. The zero value is the whole table.
type Tokens struct {
	After, UpTo int64  // the range (After, UpTo]; equal values select all tokens
	Limit       int    // the maximum number of rows; less than 1 means 1,000
	From        string // the cursor that the previous [TableAt.Page] returned

	// EndEarly ends the page, possibly without rows, once half the time until the context's deadline
	// has passed. A slow scan then makes progress instead of timing out.
	EndEarly bool
}

// TokenOf returns the token of a partition, or of a key without one: that of Cassandra's
// Murmur3Partitioner.
func TokenOf(partition string) int64 { return token.Of([]byte(partition)) }

// Page returns rows ordered by token and key, and the cursor of the next page, or "" at the end. A page
// ends after 1 MiB, whatever its limit. It is not a snapshot.
func (t TableAt[M]) Page(ctx context.Context, q Tokens, level ...Level) (rows []Row[M], next string, err error) {
	if q.Limit < 1 {
		q.Limit = maxRows
	}
	read, err := t.table.readOfTokens(q)
	if err != nil {
		return nil, "", err
	}
	sc, err := newScanner(t.service, read, q.Limit+1, level) // the last row tells where to continue
	if err != nil {
		return nil, "", err
	}
	deadline, hasDeadline := ctx.Deadline()
	for begun, size := time.Now(), 0; !sc.done(); {
		if q.EndEarly && hasDeadline && sc.reads > 0 && time.Since(begun) > time.Until(deadline) {
			return rows, replica.TableFrom(string(sc.rest.From), t.table.name), nil
		}
		for row, err := range t.nextRows(ctx, sc) {
			switch {
			case err != nil:
				return nil, "", err
			case len(rows) == q.Limit || size >= pageBytes:
				return rows, row.pos, nil
			}
			rows, size = append(rows, row), size+proto.Size(row.Value)
		}
	}
	return rows, "", nil
}

// readOfTokens returns the positions of a token range.
func (t Table[M]) readOfTokens(q Tokens) (*ringpb.Read, error) {
	if err := t.checkName(); err != nil {
		return nil, err
	}
	from, to := replica.TokenStart(t.name, math.MinInt64), replica.LastPosition
	switch {
	case q.After > q.UpTo:
		to = from
	case q.After < q.UpTo:
		from = replica.TokenStart(t.name, q.After+1)
		if q.UpTo < math.MaxInt64 {
			to = replica.TokenStart(t.name, q.UpTo+1)
		}
	}
	if q.From != "" {
		if !replica.InTable(q.From, t.name) {
			return nil, errors.New("ring: Tokens.From is not a cursor that Page returned for this table")
		}
		from = max(from, q.From)
	}
	return &ringpb.Read{Table: t.name, From: []byte(from), To: []byte(to)}, nil
}

const (
	maxRows   = 1000    // that a replica is asked for at a time
	pageBytes = 1 << 20 // after which a page ends
)

// rows yields what is in some positions; maxTotal < 1 means all of it.
func (t TableAt[M]) rows(ctx context.Context, list *ringpb.Read, maxTotal int, levels []Level) iter.Seq2[Row[M], error] {
	return func(yield func(Row[M], error) bool) {
		sc, err := newScanner(t.service, proto.CloneOf(list), maxTotal, levels)
		for n := 0; err == nil && !sc.done(); {
			for row, err := range t.nextRows(ctx, sc) {
				n++
				if !yield(row, err) || err != nil || n == maxTotal {
					return
				}
			}
		}
		if err != nil {
			yield(Row[M]{}, err)
		}
	}
}

// nextRows yields the rows of a scanner's next read.
func (t TableAt[M]) nextRows(ctx context.Context, sc *scanner) iter.Seq2[Row[M], error] {
	entries, err := sc.next(ctx)
	if err != nil {
		return errorSeq[M](err)
	}
	return func(yield func(Row[M], error) bool) {
		for _, e := range entries {
			value, ok, err := t.table.decode(e)
			row := Row[M]{Key: string(e.Key), Value: value, Partition: string(e.Partition), Written: time.Unix(0, e.Time), pos: replica.PositionOf(e)}
			if e.Expires != 0 {
				row.Expires = time.Unix(0, e.Expires)
			}
			if (ok || err != nil) && !yield(row, err) {
				return
			}
		}
	}
}

// check reports a level that a call cannot have.
func (l Level) check(write bool) error {
	if l < One || l > EachQuorum || l == Any && !write {
		return fmt.Errorf("ring: level %d is not valid for this call", l)
	}
	return nil
}
