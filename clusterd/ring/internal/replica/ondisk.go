package replica

import (
	"iter"
	"slices"

	"github.com/tidwall/btree"

	"github.com/pando-go/pando/clusterd/ring/internal/ringpb"
)

// onDisk implements rows for all ranges of a store that keeps its entries on a disk. It performs no
// I/O: it combines recent changes, a cache, and what was loaded for the running task.
type onDisk struct {
	// overlay holds the newest change of each position that a disk read may not have seen.
	overlay btree.Map[string, change]
	// history lists the changes in overlay, including replaced ones, oldest first.
	history []changeRef
	// overlayBytes is the sum of the sizes in history.
	overlayBytes int
	// recent holds current entries only.
	recent cache
	// reads belongs to the running task. It is nil between tasks, when nothing may be read.
	reads *readSet
	// damaged lists the positions of corrupt entries whose repair has not begun.
	damaged []string
}

// change is a new entry, or nil for a removed one, and the batch that stores it.
type change struct {
	row
	batch uint64
}

type changeRef struct {
	pos   string
	batch uint64
	size  int
}

// readSet is what one task has loaded from the disk, and what it still lacks.
type readSet struct {
	// lookups holds the results for single positions. A nil entry means that none is stored.
	lookups map[string]*ringpb.Entry
	// pages holds the results of all other queries.
	pages []page
	// storedBefore is the newest batch that was durable when the first of these reads was requested.
	storedBefore uint64
	// missing lists what the latest attempt could not find in memory.
	missing []query
	// newestBatch is the newest batch whose changes the latest attempt has seen.
	newestBatch uint64
}

func (s *readSet) isEmpty() bool { return len(s.lookups)+len(s.pages) == 0 }

// pageFor returns a loaded page that covers the start of a query, or nil.
func (s *readSet) pageFor(q query) *page {
	for i, p := range s.pages {
		covers := p.from <= q.from && q.from < p.to
		if q.back {
			covers = p.from < q.to && q.to <= p.to
		}
		if covers && p.back == q.back && p.table == q.table {
			return &s.pages[i]
		}
	}
	return nil
}

// begin starts an attempt of a task. Whatever the attempt finds in memory stays there until end.
func (d *onDisk) begin(s *readSet) { d.reads, s.missing, s.newestBatch = s, nil, 0 }

func (d *onDisk) end() {
	d.reads = nil
	d.recent.evict()
}

// accept adds the result of a read to a task's set, and notes the corrupt entries.
func (d *onDisk) accept(s *readSet, res DiskResult) {
	for _, p := range res.pages {
		if !p.isLookup() {
			s.pages = append(s.pages, p)
			continue
		}
		if s.lookups == nil {
			s.lookups = map[string]*ringpb.Entry{}
		}
		s.lookups[p.from] = nil
		if len(p.rows) > 0 {
			s.lookups[p.from] = p.rows[0].entry
		}
	}
	for _, pos := range res.damaged {
		if _, replaced := d.overlay.Get(pos); !replaced {
			d.damaged = append(d.damaged, pos)
		}
	}
}

func (d *onDisk) get(pos string) *ringpb.Entry {
	s := d.reads
	if c, ok := d.overlay.Get(pos); ok {
		s.newestBatch = max(s.newestBatch, c.batch)
		return c.entry
	}
	if e := d.recent.get(pos); e != nil {
		return e
	}
	e, loaded := s.lookups[pos]
	if !loaded {
		s.missing = append(s.missing, query{from: pos, to: pos + "\x00"})
	} else if e != nil {
		d.recent.put(pos, e)
	}
	return e
}

func (d *onDisk) put(pos string, e *ringpb.Entry, batch uint64) {
	size := ValueBytes(e) + rowBytes
	d.overlay.Set(pos, change{row{pos, e}, batch})
	d.history, d.overlayBytes = append(d.history, changeRef{pos, batch, size}), d.overlayBytes+size
	if e == nil {
		d.recent.drop(pos)
	} else {
		d.recent.put(pos, e)
	}
}

// forget removes the changes of the batches up to a number from the overlay.
func (d *onDisk) forget(upTo uint64) {
	n := 0
	for ; n < len(d.history) && d.history[n].batch <= upTo; n++ {
		ref := d.history[n]
		if c, _ := d.overlay.Delete(ref.pos); c.batch > upTo {
			d.overlay.Set(ref.pos, c)
		}
		d.overlayBytes -= ref.size
	}
	d.history = slices.Delete(d.history, 0, n)
}

// find yields the current entries as far as they are loaded, and notes the rest as missing if the
// caller gets that far.
func (d *onDisk) find(q query) iter.Seq2[string, *ringpb.Entry] {
	return func(yield func(string, *ringpb.Entry) bool) {
		for rest := q; rest.from < rest.to; {
			p := d.reads.pageFor(rest)
			if p == nil {
				d.reads.missing = append(d.reads.missing, rest)
				return
			}
			part := rest
			part.from, part.to = max(rest.from, p.from), min(rest.to, p.to)
			if !d.yieldMerged(part, p.rows, yield) {
				return
			}
			if q.back {
				rest.to = part.from
			} else {
				rest.from = part.to
			}
			rest.expect.rows = min(2*rest.expect.rows, checkRows) // the estimate was too low
		}
	}
}

// yieldMerged yields the stored rows that match a query, with the overlay applied. It returns false if
// yield does.
func (d *onDisk) yieldMerged(q query, stored []row, yield func(string, *ringpb.Entry) bool) bool {
	for changes := d.changesIn(q); len(stored)+len(changes) > 0; {
		var next row
		switch {
		case len(changes) > 0 && len(stored) > 0 && changes[0].pos == stored[0].pos:
			stored = stored[1:]
		case len(changes) > 0 && (len(stored) == 0 || (changes[0].pos < stored[0].pos) != q.back):
			d.reads.newestBatch = max(d.reads.newestBatch, changes[0].batch)
			next, changes = changes[0].row, changes[1:]
		default:
			next, stored = stored[0], stored[1:]
		}
		if next.entry != nil && q.matches(next.pos) && !yield(next.pos, next.entry) {
			return false
		}
	}
	return true
}

// changesIn returns the changes that match a query, in its order.
func (d *onDisk) changesIn(q query) (changes []change) {
	d.overlay.Ascend(q.from, func(pos string, c change) bool {
		if q.matches(pos) {
			changes = append(changes, c)
		}
		return pos < q.to
	})
	if q.back {
		slices.Reverse(changes)
	}
	return changes
}
