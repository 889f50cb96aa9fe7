package replica

import (
	"bytes"
	"cmp"
	"math"
	"slices"

	"github.com/cespare/xxhash/v2"

	"github.com/pando-go/pando/clusterd/ring/internal/ringpb"
	"github.com/pando-go/pando/clusterd/ring/wide"
)

// The range tombstones of a partition are in one entry, its header, which sorts before its rows.
// Every read returns the header, and the coordinator applies it to the rows.

// newHeader returns the header for the partition of an entry, or nil without tombstones. They must
// be sorted. The header depends on nothing else, so all replicas compute the same one.
func newHeader(like *ringpb.Entry, tombstones []*ringpb.RangeTombstone) *ringpb.Entry {
	if len(tombstones) == 0 {
		return nil
	}
	e := &ringpb.Entry{Kind: ringpb.Kind_HEADER, Table: like.Table, Partition: like.Partition, Deleted: true, Tombstones: tombstones}
	for _, t := range tombstones {
		e.Time, e.Expires = max(e.Time, t.WrittenAt), max(e.Expires, t.KeepUntil)
		e.Node = mix(mix(e.Node, xxhash.Sum64(t.From)), xxhash.Sum64(t.To)) // sumOf needs an ID of the content
		e.Node = mix(mix(mix(e.Node, uint64(t.Timestamp)), uint64(t.WrittenAt)), uint64(t.KeepUntil))
	}
	return e
}

func compareTombstones(a, b *ringpb.RangeTombstone) int {
	return cmp.Or(cmp.Compare(a.WrittenAt, b.WrittenAt), cmp.Compare(a.Timestamp, b.Timestamp),
		bytes.Compare(a.From, b.From), bytes.Compare(a.To, b.To), cmp.Compare(a.KeepUntil, b.KeepUntil))
}

// includes reports whether a deletes everything that b does, for at least as long.
func includes(a, b *ringpb.RangeTombstone) bool {
	return a.WrittenAt >= b.WrittenAt && a.Timestamp >= b.Timestamp && a.KeepUntil >= b.KeepUntil &&
		bytes.Compare(a.From, b.From) <= 0 && (len(a.To) == 0 || len(b.To) > 0 && bytes.Compare(a.To, b.To) >= 0)
}

// addTombstones returns the sorted union of two lists, without the tombstones that others include.
func addTombstones(held, added []*ringpb.RangeTombstone) []*ringpb.RangeTombstone {
	all := slices.Clone(held)
	for _, t := range added {
		if !slices.ContainsFunc(all, func(other *ringpb.RangeTombstone) bool { return includes(other, t) }) {
			all = append(slices.DeleteFunc(all, func(other *ringpb.RangeTombstone) bool { return includes(t, other) }), t)
		}
	}
	slices.SortFunc(all, compareTombstones)
	return all
}

// tombstonesAdded returns the tombstones of a header that old, which may be nil, does not have.
func tombstonesAdded(old, header *ringpb.Entry) []*ringpb.RangeTombstone {
	return slices.DeleteFunc(slices.Clone(header.Tombstones), func(t *ringpb.RangeTombstone) bool {
		_, found := slices.BinarySearchFunc(old.GetTombstones(), t, compareTombstones)
		return found
	})
}

// joinHeaders merges two headers. It drops the tombstones up to the low watermark, because a header
// that keeps changing is never purged as a whole.
func joinHeaders(a, b *ringpb.Entry, watermark int64) *ringpb.Entry {
	if sumOf(a) == sumOf(b) {
		return a
	}
	all := addTombstones(a.Tombstones, tombstonesAdded(a, b))
	if max(a.Time, b.Time) > watermark {
		all = slices.DeleteFunc(all, func(t *ringpb.RangeTombstone) bool { return max(t.WrittenAt, t.KeepUntil) <= watermark })
	}
	return reuse(newHeader(a, all), a, b)
}

// writtenUpTo returns the part of an entry that was written up to a time, or nil. Only headers have parts.
func writtenUpTo(e *ringpb.Entry, upTo int64) *ringpb.Entry {
	if writeTime(e) <= upTo {
		return e
	}
	return newHeader(e, slices.DeleteFunc(slices.Clone(e.Tombstones), func(t *ringpb.RangeTombstone) bool { return t.WrittenAt > upTo }))
}

// headerAt returns the header of the partition that a position is in, or nil.
func (r *keyRange) headerAt(pos string) *ringpb.Entry {
	if r.headers == 0 {
		return nil
	}
	if at, ok := headerPositionOf(pos); ok {
		return r.rows.get(at)
	}
	return nil
}

// applyHeader returns a row without the cells that the header of its partition deletes, or e itself
// if there are none. The row gets a tombstone in their place, so the result wins every join with e.
func applyHeader(header, e *ringpb.Entry) *ringpb.Entry {
	if header == nil || e.Deleted {
		return e
	}
	var newest *ringpb.RangeTombstone
	for _, t := range header.Tombstones {
		covers := bytes.Compare(t.From, e.Key) <= 0 && (len(t.To) == 0 || bytes.Compare(e.Key, t.To) < 0)
		if covers && (newest == nil || t.Timestamp > newest.Timestamp) {
			newest = t
		}
	}
	if newest == nil {
		return e
	}
	row := rowOf(e)
	rest := wide.Merge(row, &wide.Row{Deleted: new(newest.Timestamp)})
	if len(rest.Cells) == len(row.Cells) {
		return e
	}
	out := RowEntry(e, rest)
	if newest.WrittenAt > out.Time {
		out.Time, out.Node = newest.WrittenAt, math.MaxUint64
	}
	return out
}

// headersOf returns the headers among some rows, by partition.
func headersOf(rows []row) map[string]*ringpb.Entry {
	headers := map[string]*ringpb.Entry{}
	for _, at := range rows {
		if at.entry.Kind == ringpb.Kind_HEADER {
			headers[string(at.entry.Partition)] = at.entry
		}
	}
	return headers
}

// sameAfterSweep reports whether a replica that has the header and held, which may be nil, needs no
// repair to get want.
func sameAfterSweep(header, held, want *ringpb.Entry) bool {
	return sumOf(held) == sumOf(want) || held != nil && sumOf(applyHeader(header, held)) == sumOf(want)
}
