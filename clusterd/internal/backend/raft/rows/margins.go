package rows

import (
	"cmp"
	"slices"

	"github.com/pando-go/pando/clusterd/internal/primitives/recent"
)

// marginBytesPerSlot bounds the memory of margins to 16 MiB for all shards together.
const marginBytesPerSlot = 1 << 10

// margins are two spans in which a map has no items: the lowest and the highest that scans have found. A
// scan skips them, because it would otherwise visit the tombstone of every item that a queue has deleted
// since the last compaction. The zero value skips nothing.
type margins struct{ low, high span }

// marginsOf returns the margins around the items that a scan of keys has found. stopped says that the scan
// has ended at the last of them.
func marginsOf(keys, found span, stopped bool) (m margins) {
	if found.empty() {
		return margins{keys, keys}
	}
	if !stopped || !keys.reverse {
		m.low = span{from: keys.from, to: found.from}
	}
	if !stopped || keys.reverse {
		m.high = span{from: found.to, to: keys.to}
	}
	return m
}

// clip returns the part of keys that a scan has to visit.
func (m margins) clip(keys span) span {
	if m.low.from <= keys.from && keys.from < m.low.to {
		keys.from = m.low.to
	}
	if m.high.from < keys.to && keys.to <= m.high.to {
		keys.to = m.high.from
	}
	return keys
}

// without returns what remains of the margins after items were put into a span.
func (m margins) without(put span) margins {
	if m.low.overlaps(put) {
		m.low.to = put.from
	}
	if m.high.overlaps(put) {
		m.high.from = put.to
	}
	return m
}

// with joins the margins that overlap, and otherwise keeps the outer ones.
func (m margins) with(other margins) margins {
	join := func(a, b span, bIsOuter bool) span {
		switch {
		case a.empty() || b.empty() || a.overlaps(b):
			return a.hull(b)
		case bIsOuter:
			return b
		}
		return a
	}
	return margins{join(m.low, other.low, other.low.from < m.low.from), join(m.high, other.high, other.high.to > m.high.to)}
}

// marginTable holds the margins of the maps that were scanned recently. The shard's lock guards it.
type marginTable struct {
	known recent.Map[key, margins] // by the prefix of the map's rows
	scans []*itemScan
}

// itemScan is a scan in progress.
type itemScan struct {
	prefix key
	put    span // covers the items that were put meanwhile, which the scan may miss
}

// notePut records that a map has an item.
func (t *marginTable) notePut(prefix, item key) {
	if m, ok := t.known.Get(prefix); ok {
		t.set(prefix, m.without(only(item)))
	}
	for _, scan := range t.scans {
		if scan.prefix == prefix {
			scan.put = scan.put.hull(only(item))
		}
	}
}

func (t *marginTable) set(prefix key, m margins) {
	t.known.Put(prefix, m, len(prefix)+len(m.low.from)+len(m.low.to)+len(m.high.from)+len(m.high.to))
}

// scanItems scans a span of the map with a prefix. It uses the map's margins, and extends them.
func (s *Shard) scanItems(prefix key, keys span, f rowFunc) error {
	if s.closed.Load() {
		return ErrClosed
	}
	scan := &itemScan{prefix: prefix}
	s.mu.Lock()
	known, _ := s.margins.known.Get(prefix)
	rows := s.overlay.over(s.base)
	s.margins.scans = append(s.margins.scans, scan)
	s.mu.Unlock()

	var first, last key
	err := rows.scan(known.clip(keys), func(k key, value []byte) error {
		first, last = cmp.Or(first, k), k
		return f(k, value)
	})
	var found span
	if first != "" {
		found = only(first).hull(only(last))
	}

	s.mu.Lock()
	defer s.mu.Unlock()
	s.margins.scans = slices.DeleteFunc(s.margins.scans, func(other *itemScan) bool { return other == scan })
	if ignoreStop(err) == nil {
		known, _ = s.margins.known.Get(prefix)
		s.margins.set(prefix, known.with(marginsOf(keys, found, err != nil).without(scan.put)))
	}
	return s.readError(err)
}
