package replica

import (
	"iter"
	"slices"
	"strings"

	"github.com/pando-go/pando/clusterd/ring/internal/ringpb"
)

// Disk reads a machine's stored entries.
type Disk interface {
	// Range calls f for the positions in [from, to), descending if back, until f returns false. A
	// corrupt entry is nil. If the disk cannot be read, Range never returns: see
	// [Machine.ReportUnreadable].
	Range(from, to string, back bool, f func(pos string, e *ringpb.Entry) bool)
}

// onDisk is the rows of all ranges: what a disk has, the changes that are not there yet, and a cache.
type onDisk struct {
	disk    Disk
	pending memoryRows // changes since the last ReportStored; absent means deleted
	recent  cache
	damaged []string // positions of corrupt entries
}

// absent stands for an entry that was deleted.
var absent = &ringpb.Entry{}

func (d *onDisk) get(pos string) *ringpb.Entry {
	switch e := d.pending.get(pos); {
	case e == absent:
		return nil
	case e != nil:
		return e
	}
	if e := d.recent.get(pos); e != nil {
		return e
	}
	for at, e := range d.stored(pos, pos+"\x00", false) {
		d.recent.put(at, e)
		return e
	}
	return nil
}

func (d *onDisk) set(pos string, e *ringpb.Entry) {
	if e == nil {
		d.pending.set(pos, absent)
		d.recent.drop(pos)
		return
	}
	d.pending.set(pos, e)
	d.recent.put(pos, e)
}

// stored yields the entries on the disk and records the corrupt ones.
func (d *onDisk) stored(from, to string, back bool) iter.Seq2[string, *ringpb.Entry] {
	return func(yield func(string, *ringpb.Entry) bool) {
		d.disk.Range(from, to, back, func(pos string, e *ringpb.Entry) bool {
			if e != nil {
				return yield(pos, e)
			}
			if d.pending.get(pos) == nil {
				d.damaged = append(d.damaged, pos)
			}
			return true
		})
	}
}

// pendingRows returns what is not on the disk yet.
func (d *onDisk) pendingRows(from, to string) (rows []row) {
	for pos, e := range d.pending.between(from, to, false) {
		rows = append(rows, row{pos, e})
	}
	return rows
}

// between yields the stored entries, overlaid with the pending changes.
func (d *onDisk) between(from, to string, back bool) iter.Seq2[string, *ringpb.Entry] {
	return func(yield func(string, *ringpb.Entry) bool) {
		changed := d.pendingRows(from, to)
		if back {
			slices.Reverse(changed)
		}
		before := func(pos string) bool { // yields the changes up to a position, that included
			for ; len(changed) > 0 && (changed[0].pos == pos || (changed[0].pos < pos) != back); changed = changed[1:] {
				if at := changed[0]; at.entry != absent && !yield(at.pos, at.entry) {
					return false
				}
			}
			return true
		}
		for pos, e := range d.stored(from, to, back) {
			covered := d.pending.get(pos) != nil
			if !before(pos) || !covered && !yield(pos, e) {
				return
			}
		}
		if back {
			before(from)
		} else {
			before(to)
		}
	}
}

// clearPending forgets the changes, which are on the disk now.
func (d *onDisk) clearPending() { d.pending = memoryRows{} }

// cache has what was used recently, in two halves: when the younger one is full, the older one
// goes.
type cache struct {
	limit      int // bytes
	young, old map[string]*ringpb.Entry
	size       int // of the young ones
}

func (c *cache) get(pos string) *ringpb.Entry {
	if e := c.young[pos]; e != nil {
		return e
	}
	e := c.old[pos]
	if e != nil {
		c.put(pos, e)
	}
	return e
}

// What things take in memory, about, beside their bytes.
const (
	rowBytes     = 300
	versionBytes = 160
	stampBytes   = 80
)

func (c *cache) put(pos string, e *ringpb.Entry) {
	size := 2*len(pos) + len(e.Value) + rowBytes + stampBytes*len(e.History)
	for _, t := range e.Tombstones {
		size += len(t.From) + len(t.To) + versionBytes
	}
	for _, v := range e.Siblings.GetVersions() {
		size += len(v.Value) + 8*len(v.Includes) + versionBytes
		for _, w := range v.Recent {
			size += len(w.Value) + versionBytes
		}
	}
	if size > c.limit/8 {
		c.drop(pos)
		return
	}
	if c.size += size; c.size > c.limit/2 || c.young == nil {
		c.young, c.old, c.size = map[string]*ringpb.Entry{}, c.young, size
	}
	c.young[strings.Clone(pos)] = e
}

func (c *cache) drop(pos string) {
	delete(c.young, pos)
	delete(c.old, pos)
}
