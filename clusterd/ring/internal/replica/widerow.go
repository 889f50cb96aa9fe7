package replica

import (
	"math"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/ring/internal/ringpb"
	"github.com/pando-go/pando/clusterd/ring/wide"
)

// An entry of kind ROW holds an encoded wide.Row, which replicas merge cell by cell. Its stamp is
// that of the last write, and serves only anti-entropy and purging.

// expiredGrace is how many seconds an expired cell keeps its row from being purged. Like a
// tombstone, it must hide older writes that arrive late.
const expiredGrace = 600

// RowEntry returns the entry for a row, with the key and the stamp of another entry.
func RowEntry(like *ringpb.Entry, row *wide.Row) *ringpb.Entry {
	value, err := proto.Marshal(row)
	if err != nil {
		panic("ring: encode a wide row: " + err.Error()) // no field of a row can be invalid
	}
	e := &ringpb.Entry{
		Kind: ringpb.Kind_ROW, Table: like.Table, Partition: like.Partition, Key: like.Key,
		Time: writeTime(like), Node: like.Node, Value: value, Deleted: true, Expires: NanosOfSeconds(row.KeepUntil),
	}
	for _, c := range row.Cells {
		e.Deleted = e.Deleted && c.Deleted
		if c.Expires != 0 {
			e.Expires = max(e.Expires, NanosOfSeconds(min(c.Expires, maxSeconds)+expiredGrace), 1)
		} else if !c.Deleted {
			e.Expires = 0
			break
		}
	}
	return e
}

// maxSeconds is the latest time that fits into an int64 as nanoseconds.
const maxSeconds = math.MaxInt64 / int64(time.Second)

// NanosOfSeconds converts a time since 1970, and saturates instead of overflowing.
func NanosOfSeconds(s int64) int64 { return min(max(s, 0), maxSeconds) * int64(time.Second) }

// rowOf decodes a row. It also converts what Put and Delete have stored, so tables need no migration.
func rowOf(e *ringpb.Entry) *wide.Row {
	if e.Kind == ringpb.Kind_ROW {
		return decodeRow(e.Value)
	}
	if e.Deleted {
		return &wide.Row{Deleted: new(time.Unix(0, e.Time).UnixMicro())}
	}
	row := decodeRow(e.Value)
	for _, v := range CurrentVersions(e.Siblings) {
		row = wide.Merge(row, decodeRow(v.Value))
	}
	if row.Deleted != nil && e.Expires == 0 {
		row.KeepUntil = maxSeconds // a tombstone inside a value was never purged
	}
	if at := e.Siblings.GetDeletedAt(); at != 0 {
		// A stale replica may still have cells from before this Delete. The cells here were written
		// after it, whatever their timestamps are.
		deleted := time.Unix(0, at).UnixMicro()
		for _, c := range row.Cells {
			deleted = min(deleted, c.Written-1)
		}
		row = wide.Merge(row, &wide.Row{Deleted: &deleted})
	}
	return row
}

// decodeRow returns an empty row for a value of another type, which a write therefore replaces.
func decodeRow(value []byte) *wide.Row {
	row := &wide.Row{}
	if proto.Unmarshal(value, row) != nil {
		return &wide.Row{}
	}
	return row
}

// joinRows merges two entries of which at least one is a wide row.
func joinRows(a, b *ringpb.Entry) *ringpb.Entry {
	if sumOf(a) == sumOf(b) {
		return a
	}
	return reuse(RowEntry(lastWritten(a, b), wide.Merge(rowOf(a), rowOf(b))), a, b)
}

func lastWritten(a, b *ringpb.Entry) *ringpb.Entry {
	if compareStamps(writeTime(a), a.Node, writeTime(b), b.Node) < 0 {
		return b
	}
	return a
}
