package gossipstore

import (
	"maps"
	"slices"

	"github.com/pando-go/pando/clusterd/internal/primitives/pqueue"
)

// hashTree is a Merkle tree of the entries of all tables, ordered by key hash. Each part has a checksum of
// its entries, so two trees can find their differences by descending into the parts whose sums differ. A
// part that grows too large is split into sixteen, so the depth follows the number of entries.
type hashTree struct {
	root            part
	bytes           int
	tombstones      pqueue.Queue[*Entry] // the oldest first, without those of owned rows
	tombstoneBytes  int                  // their size
	ownedTombstones pqueue.Queue[*Entry]
	owned           map[string]int // the number of owned entries, by table
	unstored        *Unstored      // the changes that are not stored yet; nil without a store
}

// part is the subtree for one prefix of key hashes.
type part struct {
	sum      uint64 // the total of its entries' sums
	n        int
	children *[fanout]part // nil for a leaf, which holds the entries
	entries  []*Entry
}

const (
	fanout     = 16
	digitBits  = 4  // bits per digit of a key hash
	maxDepth   = 16 // digits of a hash
	splitAbove = 32 // entries beyond which a part is divided
	collapseAt = 16 // entries at which its children are merged again
)

// Prefix identifies a part of the tree by the first Depth digits of Path. The remaining digits are zero.
type Prefix struct {
	Path  uint64
	Depth int // 0 = the whole tree
}

// child is the prefix with one more digit.
func (p Prefix) child(i int) Prefix {
	return Prefix{p.Path | uint64(i)<<(64-digitBits*(p.Depth+1)), p.Depth + 1}
}

func (p Prefix) has(keyHash uint64) bool {
	return p.Depth == 0 || (keyHash^p.Path)>>(64-digitBits*p.Depth) == 0
}

// valid reports whether a prefix received from another node is well formed.
func (p Prefix) valid() bool {
	return p.Depth >= 0 && p.Depth <= maxDepth && (p.Depth == maxDepth || p.Path<<(digitBits*p.Depth) == 0)
}

func digitOf(keyHash uint64, depth int) int {
	return int(keyHash >> (64 - digitBits*(depth+1)) & (fanout - 1))
}

// get returns the entry or tombstone of a key, or nil.
func (t *hashTree) get(keyHash uint64, table, key string) *Entry {
	p := &t.root
	for depth := 0; p.children != nil; depth++ {
		p = &p.children[digitOf(keyHash, depth)]
	}
	for _, e := range p.entries {
		if e.keyHash == keyHash && e.Key == key && e.Table == table {
			return e
		}
	}
	return nil
}

// replace replaces an entry with another of the same key; either may be nil.
func (t *hashTree) replace(old, e *Entry) {
	t.unstored.note(old, e)
	keyHash, sum, n := uint64(0), uint64(0), 0
	if old != nil {
		keyHash, sum, n = old.keyHash, -old.sum(), -1
		t.count(old, -1)
	}
	if e != nil {
		keyHash, sum, n = e.keyHash, sum+e.sum(), n+1
		t.count(e, 1)
	}
	p := &t.root
	for depth := 0; ; depth++ {
		p.sum += sum
		p.n += n
		if p.children != nil && p.n <= collapseAt {
			p.entries, p.children = p.appendTo(make([]*Entry, 0, p.n+1)), nil
		}
		if p.children == nil {
			p.replace(old, e)
			p.maybeSplit(depth)
			return
		}
		p = &p.children[digitOf(keyHash, depth)]
	}
}

// count updates the size and the indexes for an added (n = 1) or removed (n = -1) entry.
func (t *hashTree) count(e *Entry, n int) {
	t.bytes += n * e.Size()
	queue := &t.tombstones
	if e.Owned {
		queue = &t.ownedTombstones
	}
	if e.Deleted && n > 0 {
		queue.Set(e)
	} else {
		queue.Remove(e)
	}
	if !e.Owned {
		t.tombstoneBytes += n * e.Size() * boolInt(e.Deleted)
		return
	}
	if t.owned == nil {
		t.owned = map[string]int{}
	}
	t.owned[e.Table] += n
	if t.owned[e.Table] == 0 {
		delete(t.owned, e.Table)
	}
}

func (p *part) replace(old, e *Entry) {
	switch i := slices.Index(p.entries, old); {
	case old == nil:
		p.entries = append(p.entries, e)
	case i < 0:
	case e != nil:
		p.entries[i] = e
	default:
		p.entries = slices.Delete(p.entries, i, i+1)
	}
}

// maybeSplit splits a leaf that has grown too large.
func (p *part) maybeSplit(depth int) {
	if len(p.entries) <= splitAbove || depth == maxDepth {
		return
	}
	p.children = new([fanout]part)
	for _, e := range p.entries {
		q := &p.children[digitOf(e.keyHash, depth)]
		q.sum += e.sum()
		q.n++
		q.entries = append(q.entries, e)
	}
	p.entries = nil
	for i := range p.children {
		p.children[i].maybeSplit(depth + 1)
	}
}

// appendTo appends all entries of the part.
func (p *part) appendTo(list []*Entry) []*Entry {
	p.each(func(e *Entry) { list = append(list, e) })
	return list
}

// at returns the part for a prefix. If the tree is not that deep, it builds one from the matching entries
// of a leaf.
func (t *hashTree) at(prefix Prefix) part {
	p := &t.root
	for depth := range prefix.Depth {
		if p.children == nil {
			break
		}
		p = &p.children[digitOf(prefix.Path, depth)]
	}
	if p.children != nil {
		return *p
	}
	var found part
	for _, e := range p.entries {
		if prefix.has(e.keyHash) {
			found.sum += e.sum()
			found.n++
			found.entries = append(found.entries, e)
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
	for _, e := range p.entries {
		f(e)
	}
	for i := 0; p.children != nil && i < fanout; i++ {
		p.children[i].each(f)
	}
}
