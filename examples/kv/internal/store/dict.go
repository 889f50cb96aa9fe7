package store

import (
	"iter"
	"math/rand/v2"
	"slices"
	"sort"
)

// dict is a map that keeps insertion order, so that a scan can resume in it. Entries are numbered
// as they are added. A scan goes from newest to oldest, and its cursor is the next entry's number.
// It therefore visits every entry that exists throughout the scan.
//
// That also holds when another replica continues the scan. It has replayed the same changes,
// perhaps on top of a snapshot, whose entries are renumbered from 1. An entry's number there is the
// same or smaller, so unvisited entries are still ahead of the cursor.
//
// A small dict is searched linearly, and a large one through an index.
type dict[V any] struct {
	list       []entry[V]
	index      map[string]int // positions in list; nil while the dict is small
	last       int64          // the newest number
	tombstones int            // deleted entries still in list
}

type entry[V any] struct {
	key    string
	val    V
	number int64 // negative in a tombstone
}

// fewEntries is the size up to which an index is not worth its memory.
const fewEntries = 8

// len is the number of entries; a nil dict has none.
func (d *dict[V]) len() int {
	if d == nil {
		return 0
	}
	return len(d.list) - d.tombstones
}

// all iterates over the entries, oldest first. None may be deleted meanwhile.
func (d *dict[V]) all() iter.Seq2[string, V] {
	return func(yield func(string, V) bool) {
		if d == nil {
			return
		}
		for _, e := range d.list {
			if e.number > 0 && !yield(e.key, e.val) {
				return
			}
		}
	}
}

// find returns the entry's position in list, or -1.
func (d *dict[V]) find(key []byte) int {
	if d.index != nil {
		if i, ok := d.index[string(key)]; ok {
			return i
		}
		return -1
	}
	for i := range d.list {
		if d.list[i].key == string(key) {
			return i
		}
	}
	return -1
}

// has tells whether key is there.
func (d *dict[V]) has(key []byte) bool { return d != nil && d.find(key) >= 0 }

// get returns the value at key.
func (d *dict[V]) get(key []byte) (V, bool) {
	if i := d.find(key); i >= 0 {
		return d.list[i].val, true
	}
	var none V
	return none, false
}

// put sets the value at key and reports whether the key is new.
func (d *dict[V]) put(key []byte, val V) bool {
	if i := d.find(key); i >= 0 {
		d.list[i].val = val
		return false
	}
	d.add(string(key), val)
	return true
}

// add is put for a key that is not there.
func (d *dict[V]) add(key string, val V) {
	d.last++
	d.list = append(d.list, entry[V]{key, val, d.last})
	switch {
	case d.index != nil:
		d.index[key] = len(d.list) - 1
	case len(d.list) > fewEntries:
		d.reindex()
	}
}

func (d *dict[V]) reindex() {
	switch {
	case len(d.list) <= fewEntries:
		d.index = nil
		return
	case d.index == nil:
		d.index = make(map[string]int, len(d.list))
	}
	clear(d.index)
	for i := range d.list {
		d.index[d.list[i].key] = i
	}
}

// drop takes key out and reports whether it was there.
func (d *dict[V]) drop(key []byte) bool {
	i := d.find(key)
	switch {
	case i < 0:
		return false
	case d.index == nil:
		d.list = slices.Delete(d.list, i, i+1)
		return true
	}
	delete(d.index, string(key))
	d.list[i] = entry[V]{number: -d.list[i].number}
	d.tombstones++
	if d.tombstones > len(d.list)/2 {
		d.compact()
	}
	return true
}

// compact removes the tombstones, and shrinks list if most of it is unused.
func (d *dict[V]) compact() {
	d.list, d.tombstones = slices.DeleteFunc(d.list, func(e entry[V]) bool { return e.number < 0 }), 0
	if len(d.list) < cap(d.list)/4 {
		d.list, d.index = slices.Clone(d.list), nil
	}
	d.reindex()
}

// walk visits up to count positions, tombstones included, from entry number from towards the
// oldest. It returns the next entry's number, or 0 at the end.
func (d *dict[V]) walk(from, count int64, visit func(key string, val V)) (next int64) {
	i := sort.Search(len(d.list), func(i int) bool { return max(d.list[i].number, -d.list[i].number) > from })
	for ; i > 0 && count > 0; count-- {
		i--
		if e := &d.list[i]; e.number > 0 {
			visit(e.key, e.val)
		}
	}
	if i == 0 {
		return 0
	}
	return max(d.list[i-1].number, -d.list[i-1].number)
}

// draw returns random positions of entries: up to count distinct ones, or -count with repeats.
func (d *dict[V]) draw(r *rand.Rand, count int) (places []int) {
	switch {
	case d.len() == 0:
		return nil
	case count >= 0:
		return d.sample(r, min(count, d.len()))
	}
	for range -count {
		places = append(places, d.any(r))
	}
	return places
}

// any returns the position of a random entry. The dict must not be empty.
func (d *dict[V]) any(r *rand.Rand) int {
	for { // at most about half of the positions are tombstones
		if i := r.IntN(len(d.list)); d.list[i].number > 0 {
			return i
		}
	}
}

// sample draws distinct positions with a partial Fisher-Yates shuffle.
func (d *dict[V]) sample(r *rand.Rand, count int) []int {
	moved := map[int]int{} // positions that the shuffle has swapped
	at := func(i int) int {
		if v, ok := moved[i]; ok {
			return v
		}
		return i
	}
	places := make([]int, 0, count)
	for i := 0; len(places) < count; i++ {
		j := i + r.IntN(len(d.list)-i)
		if d.list[at(j)].number > 0 {
			places = append(places, at(j))
		}
		moved[j] = at(i)
	}
	return places
}
