package spread

import (
	"maps"
	"slices"

	"github.com/pando-go/pando/clusterd/internal/pqueue"
)

// hashTree is a Merkle tree. It holds the entries of all tables in the order of their keys' hashes, with a
// sum of what is in each part. Two trees with one content have equal sums, and from
// unequal ones the way down leads to what differs. A part that grows is divided into
// sixteen, so the tree is as deep as its content asks for.
type hashTree struct {
	root       part
	bytes      int
	tombstones pqueue.Queue[*Entry] // the oldest first
	owned      map[string]int       // by table: entries that belong to a member
	unstored   *Unstored            // nil = there is no store
}

// part is what the tree has below one prefix of hashes.
type part struct {
	sum   uint64 // of the sums of its entries
	n     int
	parts *[fan]part // nil: the entries are here
	held  []*Entry
}

const (
	fan      = 16
	digit    = 4  // bits
	maxDepth = 16 // digits of a hash
	split    = 32 // entries beyond which a part is divided
	unite    = 16 // entries from which on it is one again
)

// Prefix names a part of the tree: the first Depth digits of Path, which has zeros
// behind them.
type Prefix struct {
	Path  uint64
	Depth int // 0 = the whole tree
}

// child is the prefix with one more digit.
func (p Prefix) child(i int) Prefix {
	return Prefix{p.Path | uint64(i)<<(64-digit*(p.Depth+1)), p.Depth + 1}
}

func (p Prefix) has(place uint64) bool {
	return p.Depth == 0 || (place^p.Path)>>(64-digit*p.Depth) == 0
}

// valid reports whether a prefix from another node is one.
func (p Prefix) valid() bool {
	return p.Depth >= 0 && p.Depth <= maxDepth && (p.Depth == maxDepth || p.Path<<(digit*p.Depth) == 0)
}

func digitOf(place uint64, depth int) int { return int(place >> (64 - digit*(depth+1)) & (fan - 1)) }

// get returns what is held of a key, nil if nothing is.
func (t *hashTree) get(place uint64, table, key string) *Entry {
	p := &t.root
	for depth := 0; p.parts != nil; depth++ {
		p = &p.parts[digitOf(place, depth)]
	}
	for _, e := range p.held {
		if e.place == place && e.Key == key && e.Table == table {
			return e
		}
	}
	return nil
}

// replace puts an entry in the place of another of the same key; either may be nil.
func (t *hashTree) replace(old, e *Entry) {
	t.unstored.note(old, e)
	place, sum, n := uint64(0), uint64(0), 0
	if old != nil {
		place, sum, n = old.place, -old.sum(), -1
		t.count(old, -1)
	}
	if e != nil {
		place, sum, n = e.place, sum+e.sum(), n+1
		t.count(e, 1)
	}
	p := &t.root
	for depth := 0; ; depth++ {
		p.sum += sum
		p.n += n
		if p.parts != nil && p.n <= unite {
			p.held, p.parts = p.appendTo(make([]*Entry, 0, p.n+1)), nil
		}
		if p.parts == nil {
			p.exchange(old, e)
			p.divide(depth)
			return
		}
		p = &p.parts[digitOf(place, depth)]
	}
}

// count notes that there are n more of a sort of entries.
func (t *hashTree) count(e *Entry, n int) {
	t.bytes += n * e.Size()
	if e.Deleted && n > 0 {
		t.tombstones.Set(e)
	} else {
		t.tombstones.Remove(e)
	}
	if !e.Owned {
		return
	}
	if t.owned == nil {
		t.owned = map[string]int{}
	}
	if t.owned[e.Table] += n; t.owned[e.Table] == 0 {
		delete(t.owned, e.Table)
	}
}

func (p *part) exchange(old, e *Entry) {
	switch i := slices.Index(p.held, old); {
	case old == nil:
		p.held = append(p.held, e)
	case i < 0:
	case e != nil:
		p.held[i] = e
	default:
		p.held = slices.Delete(p.held, i, i+1)
	}
}

// divide makes sixteen parts of one that has grown too large.
func (p *part) divide(depth int) {
	if len(p.held) <= split || depth == maxDepth {
		return
	}
	p.parts = new([fan]part)
	for _, e := range p.held {
		q := &p.parts[digitOf(e.place, depth)]
		q.sum += e.sum()
		q.n++
		q.held = append(q.held, e)
	}
	p.held = nil
	for i := range p.parts {
		p.parts[i].divide(depth + 1)
	}
}

// appendTo appends all entries of the part.
func (p *part) appendTo(list []*Entry) []*Entry {
	p.each(func(e *Entry) { list = append(list, e) })
	return list
}

// at returns what is below a prefix, also where the tree is not that deep.
func (t *hashTree) at(prefix Prefix) part {
	p := &t.root
	for depth := range prefix.Depth {
		if p.parts == nil {
			break
		}
		p = &p.parts[digitOf(prefix.Path, depth)]
	}
	if p.parts != nil {
		return *p
	}
	var found part
	for _, e := range p.held {
		if prefix.has(e.place) {
			found.sum += e.sum()
			found.n++
			found.held = append(found.held, e)
		}
	}
	return found
}

// all calls f with every entry. f may not change the tree.
func (t *hashTree) all(f func(*Entry)) { t.root.each(f) }

// eachOwned calls f with every entry that belongs to a member. f may not change the tree.
func (t *hashTree) eachOwned(f func(*Entry)) {
	for _, table := range slices.Sorted(maps.Keys(t.owned)) {
		below := t.at(tablePrefix(table))
		below.each(func(e *Entry) {
			if e.Owned && e.Table == table {
				f(e)
			}
		})
	}
}

func (p *part) each(f func(*Entry)) {
	for _, e := range p.held {
		f(e)
	}
	for i := 0; p.parts != nil && i < fan; i++ {
		p.parts[i].each(f)
	}
}
