package replica

import (
	"bytes"
	"cmp"
	"slices"

	"github.com/cespare/xxhash/v2"

	"github.com/pando-go/pando/clusterd/ring/internal/ringpb"
)

// join merges two entries of a key, commutatively. It returns the newer one, or the siblings of both
// in a merging table. Either may be nil. If one includes the other, that one is returned. Deletions
// up to watermark are ignored, since all replicas have applied them.
func join(a, b *ringpb.Entry, watermark int64) *ringpb.Entry {
	switch {
	case b == nil:
		return a
	case a == nil:
		return b
	case a.Kind == ringpb.Kind_ROW || b.Kind == ringpb.Kind_ROW:
		return joinRows(a, b)
	case a.Kind == ringpb.Kind_HEADER:
		return joinHeaders(a, b, watermark)
	}
	switch c := compareEntries(a, b, watermark); {
	case c > 0:
		return keepLaterWrites(a, b)
	case c < 0:
		return keepLaterWrites(b, a)
	case a.Siblings == nil:
		return a
	}
	return joinVersions(a, b, slices.Concat(a.Siblings.Versions, b.Siblings.Versions), max(a.Siblings.DeletedAt, b.Siblings.DeletedAt))
}

// compareEntries says which entry wins: the one with the newer stamp, of equal ones the
// deletion, then the larger value. Merged values win if they were written by somebody who
// knew of the newest deletion; else values before and after it would be merged.
func compareEntries(a, b *ringpb.Entry, watermark int64) int {
	switch {
	case a.Siblings != nil && b.Siblings != nil:
		return cmp.Compare(max(a.Siblings.DeletedAt, watermark), max(b.Siblings.DeletedAt, watermark))
	case a.Siblings != nil:
		return -compareEntries(b, a, watermark)
	case b.Siblings != nil:
		if a.Time > max(b.Siblings.DeletedAt, watermark) {
			return 1
		}
		return -1
	}
	if c := cmp.Compare(a.Time, b.Time); c != 0 {
		return c
	}
	if a.Deleted != b.Deleted {
		if a.Deleted {
			return 1
		}
		return -1
	}
	return cmp.Or(bytes.Compare(a.Value, b.Value), compareStamps(writeTime(a), a.Node, writeTime(b), b.Node))
}

func compareStamps(aTime int64, aNode uint64, bTime int64, bNode uint64) int {
	return cmp.Or(cmp.Compare(aTime, bTime), cmp.Compare(aNode, bNode))
}

// writeTime returns when an entry was written by the clocks of the ring, whatever stamp the
// program gave it.
func writeTime(e *ringpb.Entry) int64 {
	if e.WrittenAt != 0 {
		return e.WrittenAt
	}
	return e.Time
}

// joinVersions keeps the given versions of two entries, except those that others were made from.
// One that comes back later does no harm: it is merged again.
func joinVersions(a, b *ringpb.Entry, all []*ringpb.Version, deletedAt int64) *ringpb.Entry {
	if compareStamps(a.Time, a.Node, b.Time, b.Node) < 0 {
		a, b = b, a
	}
	included := map[uint64]bool{}
	for _, v := range all {
		for _, id := range v.Includes {
			included[id] = true
		}
	}
	all = slices.DeleteFunc(all, func(v *ringpb.Version) bool { return included[v.Id] })
	slices.SortFunc(all, func(x, y *ringpb.Version) int { return cmp.Compare(x.Id, y.Id) })
	all = slices.CompactFunc(all, func(x, y *ringpb.Version) bool { return x.Id == y.Id })
	out := &ringpb.Entry{
		Table: a.Table, Partition: a.Partition, Key: a.Key, Time: a.Time, Node: a.Node, Expires: LastExpiry(all),
		Siblings: &ringpb.Siblings{DeletedAt: deletedAt, Versions: all},
	}
	if at := max(writeTime(a), writeTime(b)); at != out.Time {
		out.WrittenAt = at
	}
	return reuse(out, a, b)
}

// reuse returns a or b in place of the result of their join, if that adds nothing to it.
func reuse(out, a, b *ringpb.Entry) *ringpb.Entry {
	sum := sumOf(out)
	for _, e := range []*ringpb.Entry{a, b} {
		if sumOf(e) == sum {
			return e
		}
	}
	return out
}

// LastExpiry returns when all of some values have expired, 0 if one of them never does.
func LastExpiry(all []*ringpb.Version) (last int64) {
	for _, v := range all {
		if v.Expires == 0 {
			return 0
		}
		last = max(last, v.Expires)
	}
	return last
}

// purgeTime returns the wall-clock time from which an entry may be purged, 0 for never.
func purgeTime(e *ringpb.Entry) int64 {
	if e.Deleted {
		return max(e.Expires, 1)
	}
	return e.Expires
}

// hashOf names a key in comparisons.
func hashOf(pos string) uint64 { return xxhash.Sum64String(pos) }

// sumOf hashes an entry without its key. Write time and writer identify the value, so the value
// itself is hashed only in a wide row, which has many writers.
func sumOf(e *ringpb.Entry) uint64 {
	if e == nil {
		return 0
	}
	h := mix(mix(0x9e3779b97f4a7c15, uint64(writeTime(e))), e.Node)
	for _, v := range e.Siblings.GetVersions() {
		h = mix(h, v.Id)
		if v.Since != 0 {
			h = mix(h, uint64(e.Siblings.DeletedAt))
		}
	}
	if e.Kind == ringpb.Kind_ROW {
		h = mix(h, xxhash.Sum64(e.Value))
	}
	return h
}

func mix(h, x uint64) uint64 {
	h = (h ^ x) * 0x9e3779b97f4a7c15
	return h ^ h>>32
}
