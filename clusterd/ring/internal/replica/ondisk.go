package replica

import (
	"iter"
	"slices"
	"strings"

	"github.com/pando-go/pando/clusterd/ring/internal/ringpb"
)

// Disk is where the entries are that a machine has had stored.
type Disk interface {
	// Range calls f with what is in the places from one up to another, in their order or the last
	// one first, until f returns false. An entry is nil if the disk has changed it. If the disk
	// cannot be read it does not return: see Machine.Unread.
	Range(from, to string, back bool, f func(place string, e *ringpb.Entry) bool)
}

// onDisk is the rows of all ranges: what a disk has, the changes that are not there yet, and a cache.
type onDisk struct {
	disk    Disk
	pending memoryRows // changes since the last Stored; absent means deleted
	recent  cache
	damaged []string // places of corrupt entries
}

// absent stands for an entry that was deleted.
var absent = &ringpb.Entry{}

func (d *onDisk) get(place string) *ringpb.Entry {
	switch e := d.pending.get(place); {
	case e == absent:
		return nil
	case e != nil:
		return e
	}
	if e := d.recent.get(place); e != nil {
		return e
	}
	for at, e := range d.stored(place, place+"\x00", false) {
		d.recent.put(at, e)
		return e
	}
	return nil
}

func (d *onDisk) set(place string, e *ringpb.Entry) {
	if e == nil {
		d.pending.set(place, absent)
		d.recent.drop(place)
		return
	}
	d.pending.set(place, e)
	d.recent.put(place, e)
}

// stored yields the entries on the disk and records the corrupt ones.
func (d *onDisk) stored(from, to string, back bool) iter.Seq2[string, *ringpb.Entry] {
	return func(yield func(string, *ringpb.Entry) bool) {
		d.disk.Range(from, to, back, func(place string, e *ringpb.Entry) bool {
			if e != nil {
				return yield(place, e)
			}
			if d.pending.get(place) == nil {
				d.damaged = append(d.damaged, place)
			}
			return true
		})
	}
}

// pendingRows returns what is not on the disk yet.
func (d *onDisk) pendingRows(from, to string) (rows []row) {
	for place, e := range d.pending.between(from, to, false) {
		rows = append(rows, row{place, e})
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
		before := func(place string) bool { // yields the changes up to a place, that included
			for ; len(changed) > 0 && (changed[0].place == place || (changed[0].place < place) != back); changed = changed[1:] {
				if at := changed[0]; at.entry != absent && !yield(at.place, at.entry) {
					return false
				}
			}
			return true
		}
		for place, e := range d.stored(from, to, back) {
			covered := d.pending.get(place) != nil
			if !before(place) || !covered && !yield(place, e) {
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

func (c *cache) get(place string) *ringpb.Entry {
	if e := c.young[place]; e != nil {
		return e
	}
	e := c.old[place]
	if e != nil {
		c.put(place, e)
	}
	return e
}

// What things take in memory, about, beside their bytes.
const (
	rowBytes     = 300
	versionBytes = 160
	stampBytes   = 80
)

func (c *cache) put(place string, e *ringpb.Entry) {
	size := 2*len(place) + len(e.Value) + rowBytes + stampBytes*len(e.Line)
	for _, v := range e.Merged.GetVersions() {
		size += len(v.Value) + 8*len(v.Includes) + versionBytes
	}
	if size > c.limit/8 {
		c.drop(place)
		return
	}
	if c.size += size; c.size > c.limit/2 || c.young == nil {
		c.young, c.old, c.size = map[string]*ringpb.Entry{}, c.young, size
	}
	c.young[strings.Clone(place)] = e
}

func (c *cache) drop(place string) {
	delete(c.young, place)
	delete(c.old, place)
}
