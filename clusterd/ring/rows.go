package ring

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"math"
	"strings"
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
	Partition string    // "" = the key is in none
	Written   time.Time // by the clock of the node that wrote it, or by [Stamp]
	Expires   time.Time // zero = never
	pos       string
}

// Range names rows of one partition. Its zero values mean the whole partition.
type Range struct {
	Partition string
	From      string // the first key
	To        string // exclusive; "" = the end
	Limit     int    // of rows
	Reverse   bool   // the last key first
}

// Rows yields rows of a partition in the order of their keys, and ends with the first error.
// It is not a snapshot: concurrent writes may or may not appear.
func (t TableAt[M]) Rows(ctx context.Context, r Range, level ...Level) iter.Seq2[Row[M], error] {
	for _, end := range []string{r.From, r.To} {
		key := strings.TrimSuffix(end, "\x00") // behind the longest key there may be a range, too
		if err := t.check(key, &options{inPart: true, partition: r.Partition}); err != nil {
			return errorSeq[M](err)
		}
	}
	from, to := replica.PartitionBounds(t.table.name, r.Partition, r.From, r.To)
	return t.rows(ctx, &ringpb.Read{From: []byte(from), To: []byte(to), Reverse: r.Reverse}, r.Limit, level)
}

func errorSeq[M proto.Message](err error) iter.Seq2[Row[M], error] {
	return func(yield func(Row[M], error) bool) { yield(Row[M]{}, err) }
}

// Scan yields the whole table in the order of Cassandra's tokens, and ends with the first
// error. It is not a snapshot: concurrent writes may or may not appear.
func (t TableAt[M]) Scan(ctx context.Context, level ...Level) iter.Seq2[Row[M], error] {
	return t.tokens(ctx, Tokens{}, level)
}

// Tokens selects a token range of a table; see [TokenOf]. The zero value is the whole table.
type Tokens struct {
	After, UpTo int64  // the range (After, UpTo]; equal = all tokens
	Limit       int    // of rows; less than 1 = 1,000
	From        string // the cursor that the previous [TableAt.Page] returned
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
	size := 0
	for row, err := range t.tokens(ctx, q, level) {
		switch {
		case err != nil:
			return nil, "", err
		case len(rows) == q.Limit || size >= pageBytes:
			return rows, row.pos, nil
		}
		rows, size = append(rows, row), size+proto.Size(row.Value)
	}
	return rows, "", nil
}

func (t TableAt[M]) tokens(ctx context.Context, q Tokens, level []Level) iter.Seq2[Row[M], error] {
	if err := t.check("all", &options{}); err != nil {
		return errorSeq[M](err)
	}
	from, to := replica.TokenStart(t.table.name, math.MinInt64), replica.LastPosition
	switch {
	case q.After > q.UpTo:
		to = from
	case q.After < q.UpTo:
		from = replica.TokenStart(t.table.name, q.After+1)
		if q.UpTo < math.MaxInt64 {
			to = replica.TokenStart(t.table.name, q.UpTo+1)
		}
	}
	if q.From != "" {
		if !replica.InTable(q.From, t.table.name) {
			return errorSeq[M](errors.New("ring: Tokens.From is not what Page has returned for this table"))
		}
		from = max(from, q.From)
	}
	maxTotal := 0
	if q.Limit > 0 {
		maxTotal = q.Limit + 1 // the last one tells where to go on
	}
	return t.rows(ctx, &ringpb.Read{From: []byte(from), To: []byte(to)}, maxTotal, level)
}

const (
	maxRows   = 1000    // that a copy is asked for at a time
	pageBytes = 1 << 20 // after which a page ends
)

// rows yields what is in some positions; maxTotal < 1 means all of it.
func (t TableAt[M]) rows(ctx context.Context, list *ringpb.Read, maxTotal int, levels []Level) iter.Seq2[Row[M], error] {
	level := Quorum
	if len(levels) > 0 {
		level = levels[len(levels)-1]
	}
	if err := level.check(false); err != nil {
		return errorSeq[M](err)
	}
	limit := maxRows
	if maxTotal > 0 {
		limit = min(maxTotal, maxRows)
	}
	return func(yield func(Row[M], error) bool) {
		from, to, n, limit := list.From, list.To, 0, limit
		for string(from) < string(to) {
			q := &ringpb.Read{Table: t.table.name, From: from, To: to, Limit: uint32(limit), Reverse: list.Reverse}
			res, err := t.service.call(ctx, replica.Request{Level: replica.Level(level), Read: q})
			if err != nil {
				yield(Row[M]{}, err)
				return
			}
			for _, e := range res.Entries {
				row, err := t.table.row(e)
				if n++; !yield(row, err) || err != nil || n == maxTotal {
					return
				}
			}
			if res.DeletedAt != 0 { // deleted and expired rows have used up a part of the limit
				limit = min(4*limit, maxRows)
			}
			switch {
			case res.Next == "":
				return
			case q.Reverse:
				to = []byte(res.Next)
			default:
				from = []byte(res.Next)
			}
		}
	}
}

func (t Table[M]) row(e *ringpb.Entry) (Row[M], error) {
	value, err := t.decode(e)
	row := Row[M]{
		Key: string(e.Key), Value: value, Partition: string(e.Partition), Written: time.Unix(0, e.Time),
		pos: replica.Position(e.Table, e.Partition, e.Key),
	}
	if e.Expires != 0 {
		row.Expires = time.Unix(0, e.Expires)
	}
	return row, err
}

// check reports a level that a call cannot have.
func (l Level) check(write bool) error {
	if l < One || l > EachQuorum || l == Any && !write {
		return fmt.Errorf("ring: level %d is none for this call", l)
	}
	return nil
}
